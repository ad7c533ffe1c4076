/** Leases, keys, watches, locks and elections on a Balsa cluster. */
@org.jspecify.annotations.NullMarked
module io.balsa.raft.coordination {
    requires static org.jspecify;
    requires org.slf4j;
    requires transitive io.balsa.raft;

    exports io.balsa.raft.coordination;
}
