package io.balsa.raft.cli;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.remote.admin.AdminClient;
import picocli.CommandLine.Mixin;

/**
 * A picocli mixin that gives a command of a {@link MainCommand} the connection options of the operator commands:
 * {@code --cluster}, {@code --timeout}, {@code --group} and the credentials.
 */
public final class ClientOptions {

    @Mixin
    private final ClusterOptions options = ClusterOptions.withLastingClients();

    /** Creates the options, which picocli sets when it parses the command line. */
    public ClientOptions() {}

    /**
     * Returns a client with the given servers, timeout, group and credentials. Invalid options are a usage error. The client stays open
     * after the command; closing its {@link AdminClient#http() connections} lets the JVM exit sooner.
     */
    public AdminClient client() {
        return options.client();
    }

    /** Returns the value of {@code --group}, or 0. */
    public int group() {
        return options.group();
    }
}
