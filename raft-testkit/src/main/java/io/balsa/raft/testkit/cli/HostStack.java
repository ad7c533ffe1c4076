package io.balsa.raft.testkit.cli;

import io.balsa.raft.testkit.host.HostRun;
import io.balsa.raft.testkit.world.Trace;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * What {@code --hosts} simulates. The tests of {@code raft-remote} supply a stack with remote clients.
 *
 * @param command starts this program with this stack
 * @param runs makes the run of a seed, optionally with a trace
 */
public record HostStack(String command, BiFunction<Long, Optional<Trace>, HostRun> runs) {

    static final HostStack EMBEDDED = new HostStack(VersionInfo.COMMAND, HostRun::new);
}
