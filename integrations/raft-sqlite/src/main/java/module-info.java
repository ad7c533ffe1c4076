/** A durable state machine on SQLite. */
@org.jspecify.annotations.NullMarked
module io.balsa.raft.sqlite {
    requires static org.jspecify;
    requires transitive io.balsa.raft;
    requires transitive java.sql;
    requires org.slf4j;
    requires org.xerial.sqlitejdbc;

    exports io.balsa.raft.sqlite;
}
