package io.balsa.raft.runtime;

import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.core.CoreOptions;
import io.balsa.raft.core.CoreSettings;
import io.balsa.raft.core.SendWindow;
import io.balsa.raft.runtime.agent.Hosting;

/** Derives the core's settings from {@link RaftConfig}. */
final class CoreTuning {

    private CoreTuning() {}

    static CoreSettings of(RaftConfig config, boolean hosted) {
        return new CoreSettings(
                config.electionTimeout().toNanos(),
                config.heartbeatInterval().toNanos(),
                config.preVote(),
                config.checkQuorum(),
                config.maxBatchBytes(),
                window(config.pipelining(), config, hosted),
                config.maxPendingBytes(),
                share(config.logCacheBytes(), config, hosted),
                options(config, hosted));
    }

    /** The in-flight limits per follower. */
    static SendWindow window(PipelineConfig pipelining, RaftConfig config, boolean hosted) {
        return new SendWindow(
                pipelining.maxMessages(), pipelining.maxEntries(), share(config.maxInflightBytes(), config, hosted));
    }

    private static long share(long bytes, RaftConfig config, boolean hosted) {
        return hosted ? Math.max(config.maxBatchBytes(), bytes / Hosting.GROUP_SHARE) : bytes;
    }

    private static CoreOptions options(RaftConfig config, boolean hosted) {
        SnapshotConfig snapshots = config.snapshots();
        long timeout = config.electionTimeout().toNanos();
        return new CoreOptions(
                config.leaseReads() ? (long) (timeout * (1 - config.maxClockDrift())) : 0,
                config.maxSyncDelay().toNanos(),
                config.silenceThreshold().toNanos(),
                config.catchUpTimeout().toNanos(),
                snapshots.trailingEntries(),
                snapshots.chunkBytes(),
                snapshots.bytesPerSecond(),
                hosted);
    }
}
