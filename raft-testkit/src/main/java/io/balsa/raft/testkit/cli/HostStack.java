package io.balsa.raft.testkit.cli;

import io.balsa.raft.testkit.host.HostRun;
import io.balsa.raft.testkit.world.Trace;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The hosts and clients that {@code --hosts} simulates. By default the clients are embedded in the hosts; the tests of
 * {@code raft-remote} substitute remote clients.
 *
 * @param command the shell command that starts this variant of the program; failure reports print it
 * @param runs creates the run for a seed and an optional trace
 */
public record HostStack(String command, BiFunction<Long, Optional<Trace>, HostRun> runs) {

    static final HostStack EMBEDDED = new HostStack(VersionInfo.COMMAND, HostRun::new);
}
