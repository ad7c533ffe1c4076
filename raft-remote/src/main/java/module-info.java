/** A client, an endpoint and an admin API for any Balsa service. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the target of the qualified export is compiled after this module
module io.balsa.raft.remote {
    requires static org.jspecify;
    requires transitive io.balsa.raft;
    requires transitive io.balsa.raft.transport.http;
    requires transitive java.net.http;
    requires transitive jdk.httpserver;
    requires transitive tools.jackson.databind;
    requires org.slf4j;

    // The jar contains a relocated Jetty, so only the compiler needs these modules. The rest is what Jetty itself
    // needs.
    requires static org.eclipse.jetty.client;
    requires static org.eclipse.jetty.compression;
    requires static org.eclipse.jetty.server;
    requires static java.management;
    requires java.naming;

    uses org.eclipse.jetty.compression.Compression;
    uses org.eclipse.jetty.http.HttpFieldPreEncoder;
    uses org.eclipse.jetty.util.security.CredentialProvider;

    exports io.balsa.raft.remote;
    exports io.balsa.raft.remote.admin;
    exports io.balsa.raft.remote.http;
    exports io.balsa.raft.remote.live;
    exports io.balsa.raft.remote.setting to
            io.balsa.raft.server,
            io.balsa.raft.spring;
}
