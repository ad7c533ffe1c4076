package io.balsa.raft;

import io.balsa.raft.internal.shared.support.SettingChecks;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits the unacknowledged entries that a leader sends to each follower (section 10.2.2). Set it in
 * {@link RaftConfig}, or at any time with {@link RaftNode#pipelining}. {@link RaftConfig#maxInflightBytes} also
 * applies. Followers never wait for one another.
 *
 * @param maxMessages non-empty AppendEntries in flight; 1 disables pipelining. Default 256, range 1 to 65536
 * @param maxEntries entries in flight; a larger batch is split. Default 1,000,000, at least 1
 */
public record PipelineConfig(int maxMessages, int maxEntries) {

    private static final PipelineConfig DEFAULTS = new PipelineConfig(256, 1_000_000);

    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException listing each invalid setting with its value and allowed range
     */
    public PipelineConfig {
        List<String> problems = new ArrayList<>();
        SettingChecks.range(problems, "maxMessages", maxMessages, 1, 65536);
        SettingChecks.range(problems, "maxEntries", maxEntries, 1, Integer.MAX_VALUE);
        SettingChecks.refuse("invalid pipeline settings", problems);
    }

    /** The defaults. */
    public static PipelineConfig defaults() {
        return DEFAULTS;
    }
}
