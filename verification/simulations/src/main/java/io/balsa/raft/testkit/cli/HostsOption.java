package io.balsa.raft.testkit.cli;

import io.balsa.raft.testkit.host.HostRun;
import io.balsa.raft.testkit.host.RemoteClients;
import io.balsa.raft.testkit.world.Trace;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that select multi-group hosts, and their kind of client. A seed gives a different run with each kind. */
final class HostsOption {

    private static final String NAME = "--hosts";
    private static final String EMBEDDED = "--embedded-clients";

    @Option(names = NAME, description = "Simulate multi-group hosts instead of standalone nodes.")
    private boolean hosts;

    @Option(
            names = EMBEDDED,
            description = "With --hosts: the clients use RaftSession directly, as in the tests and the mutants' seeds.")
    private boolean embedded;

    HostsOption() {}

    /** Throws if only the kind of client is given. */
    boolean isSet() {
        if (embedded && !hosts) {
            throw new IllegalArgumentException(EMBEDDED + " needs " + NAME);
        }
        return hosts;
    }

    HostRun runOf(long seed, Optional<Trace> trace) {
        return embedded ? new HostRun(seed, trace) : RemoteClients.runOf(seed, trace);
    }

    /** The text to add to a command that must run the same kind of hosts. */
    String text() {
        return " " + NAME + (embedded ? " " + EMBEDDED : "");
    }
}
