/** Durable log and hard state in plain files. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the target of the qualified export is compiled after this module
module io.balsa.raft.storage.file {
    requires org.slf4j;
    requires static org.jspecify;
    requires transitive io.balsa.raft;

    exports io.balsa.raft.storage.file;
    exports io.balsa.raft.storage.file.io to
            io.balsa.raft.testkit;
}
