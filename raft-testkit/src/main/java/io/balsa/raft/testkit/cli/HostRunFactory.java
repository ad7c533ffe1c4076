package io.balsa.raft.testkit.cli;

import io.balsa.raft.testkit.host.HostRun;
import io.balsa.raft.testkit.world.Trace;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Creates the runs of multi-group hosts for {@code --hosts}. By default the clients are embedded in the hosts; the
 * tests of {@code raft-remote} substitute remote clients.
 *
 * @param command the shell command that starts this variant of the program; failure reports print it
 * @param newRun creates the run for a seed and an optional trace
 */
public record HostRunFactory(String command, BiFunction<Long, Optional<Trace>, HostRun> newRun) {

    static final HostRunFactory EMBEDDED = new HostRunFactory(VersionInfo.COMMAND, HostRun::new);
}
