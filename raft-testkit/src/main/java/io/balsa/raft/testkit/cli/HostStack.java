package io.balsa.raft.testkit.cli;

import io.balsa.raft.testkit.host.HostRun;
import io.balsa.raft.testkit.world.Trace;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The kind of run that {@code --hosts} starts. By default the clients are embedded in the hosts; the tests of
 * {@code raft-remote} substitute remote clients.
 *
 * @param command the shell command that starts the program with these runs, printed in failure reports
 * @param runs creates the run for a seed and an optional trace
 */
public record HostStack(String command, BiFunction<Long, Optional<Trace>, HostRun> runs) {

    static final HostStack EMBEDDED = new HostStack(VersionInfo.COMMAND, HostRun::new);
}
