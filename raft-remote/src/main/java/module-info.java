/** A client, an endpoint and an admin API for any Balsa service. */
@org.jspecify.annotations.NullMarked
module io.balsa.raft.remote {
    requires static org.jspecify;
    requires transitive io.balsa.raft;
    requires transitive io.balsa.raft.transport.http;
    requires transitive java.net.http;
    requires transitive jdk.httpserver;
    requires transitive tools.jackson.databind;
    requires org.eclipse.jetty.client;
    requires org.eclipse.jetty.server;
    requires org.slf4j;

    exports io.balsa.raft.remote;
    exports io.balsa.raft.remote.admin;
    exports io.balsa.raft.remote.http;
    exports io.balsa.raft.remote.live;
}
