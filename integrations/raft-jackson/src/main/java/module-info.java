/** JSON codecs for Balsa, based on Jackson. */
@org.jspecify.annotations.NullMarked
module io.balsa.raft.jackson {
    requires static org.jspecify;
    requires transitive io.balsa.raft;
    requires transitive tools.jackson.databind;
    requires org.slf4j;

    exports io.balsa.raft.jackson;

    opens io.balsa.raft.jackson to
            tools.jackson.databind;
}
