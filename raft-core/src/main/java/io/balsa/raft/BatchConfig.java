package io.balsa.raft;

import io.balsa.raft.internal.shared.support.SettingChecks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Controls how a leader batches commands for disk writes and replication. Set it in {@link RaftConfig}, or at any time
 * with {@link RaftNode#batching}. Each command still has its own entry and result, and is applied separately.
 *
 * <p>By default an idle leader appends a command at once. A command that arrives while others are in flight waits for
 * them to complete and joins the next batch, but waits at most two disk writes or 20 ms, whichever is less. Once a
 * batch of eight or more commands has committed, the leader waits up to 2 ms for their callers to propose again.
 * If the round trip to the followers exceeds 1 ms and half a disk write, as between zones, neither wait applies. Batches are then
 * a sixth of the commit time apart, and at most 2 ms. Setting {@code maxCommands} to 1 disables all these waits.
 *
 * <p>Only a leader holds commands, forwarded ones included; other nodes reject or forward them at once. A leader that
 * steps down rejects the commands it holds, or {@linkplain RaftConfig#forwardProposals forwards} them after a transfer.
 *
 * @param maxCommands the command count that releases a batch. Default 1000, at least 1
 * @param maxBytes the size that releases a batch. Default 256 KiB, at least 1
 * @param maxDelay how long a smaller batch waits, even with nothing in flight. Default 0, range 0 to 1 s, and at most
 *     the node's {@link RaftConfig#electionTimeout}
 */
public record BatchConfig(int maxCommands, int maxBytes, Duration maxDelay) {

    private static final Duration LONGEST = Duration.ofSeconds(1);
    private static final BatchConfig DEFAULTS = new BatchConfig(1000, 256 << 10, Duration.ZERO);

    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException listing each invalid setting with its value and allowed range
     */
    public BatchConfig {
        List<String> problems = new ArrayList<>();
        SettingChecks.range(problems, "maxCommands", maxCommands, 1, Integer.MAX_VALUE);
        SettingChecks.range(problems, "maxBytes", maxBytes, 1, Integer.MAX_VALUE);
        SettingChecks.range(problems, "maxDelay", maxDelay, Duration.ZERO, LONGEST);
        SettingChecks.refuse("invalid batch settings", problems);
    }

    /** The defaults. */
    public static BatchConfig defaults() {
        return DEFAULTS;
    }
}
