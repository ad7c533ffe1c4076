package io.balsa.raft;

import io.balsa.raft.cluster.NodeId;
import java.util.Objects;

/**
 * Reports that a server's state machine returned different results from the majority for the same commands. Causes
 * include nondeterminism, faulty memory, rolled-back disks and a build that changes results without a new {@link RaftConfig#resultsVersion}.
 *
 * <p>At every multiple of {@link RaftConfig#divergenceInterval}, and when commands pause, each server sends the leader a hash of all commands
 * and results so far. A server whose hash differs from a majority of voters is logged, with the first differing index,
 * and <em>quarantined</em>: it still votes and replicates, but gives up leadership and fails requests to its state
 * machine with {@link StateDivergedException}. See {@link RaftNode#divergences}.
 *
 * <p>If no majority agrees, or if only the writes to tables or RocksDB differ, no server is quarantined, and health reports
 * {@link RaftHealth.Kind#REPLICAS_DIFFER}.
 *
 * @param server the quarantined server
 * @param firstIndex the lower bound for the index of the first differing result
 * @param lastIndex the upper bound; nearly always equal to {@code firstIndex}
 * @param checkpoint the index at which the divergence was detected
 */
public record Divergence(NodeId server, long firstIndex, long lastIndex, long checkpoint) {

    public Divergence {
        Objects.requireNonNull(server, "server");
        if (firstIndex < 1 || lastIndex < firstIndex) {
            throw new IllegalArgumentException("invalid index range: " + firstIndex + " to " + lastIndex);
        }
    }

    /** Whether the index of the first differing result is known exactly. */
    public boolean isExact() {
        return firstIndex == lastIndex;
    }

    @Override
    public String toString() {
        String where =
                isExact() ? "from index " + firstIndex + " on" : "from between " + firstIndex + " and " + lastIndex;
        return "the state machine of node " + server.value() + " diverges from the majority " + where
                + ", found at checkpoint " + checkpoint;
    }
}
