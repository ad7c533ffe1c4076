package io.balsa.raft.internal.node;

import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.core.CoreSettings;
import io.balsa.raft.internal.core.SendWindow;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Derives the core's settings from {@link RaftConfig}. */
final class CoreTuning {

    /** The replicas of a host have equal settings, and so share one copy. */
    private static final AtomicReference<@Nullable CoreSettings> LAST_HOSTED = new AtomicReference<>();

    private CoreTuning() {}

    static CoreSettings of(RaftConfig config, ReplicaKind kind, boolean hosted, Transport transport) {
        CoreSettings settings = new CoreSettings(
                config.electionTimeout().toNanos(),
                config.heartbeatInterval().toNanos(),
                config.preVote(),
                config.checkQuorum(),
                config.maxBatchBytes(),
                window(config.pipelining(), config, hosted),
                config.maxPendingBytes(),
                share(config.logCacheBytes(), config, hosted),
                options(config, kind, hosted, transport));
        return hosted
                ? Objects.requireNonNull(LAST_HOSTED.updateAndGet(last -> settings.equals(last) ? last : settings))
                : settings;
    }

    /** The in-flight limits per follower. */
    static SendWindow window(PipelineConfig pipelining, RaftConfig config, boolean hosted) {
        return new SendWindow(
                pipelining.maxMessages(), pipelining.maxEntries(), share(config.maxInflightBytes(), config, hosted));
    }

    private static long share(long bytes, RaftConfig config, boolean hosted) {
        return hosted ? Math.max(config.maxBatchBytes(), bytes / Hosting.GROUP_SHARE) : bytes;
    }

    private static CoreOptions options(RaftConfig config, ReplicaKind kind, boolean hosted, Transport transport) {
        SnapshotConfig snapshots = config.snapshots();
        long timeout = config.electionTimeout().toNanos();
        return new CoreOptions(
                config.leaseReads() ? (long) (timeout * (1 - config.maxClockDrift())) : 0,
                config.maxSyncDelay().toNanos(),
                config.silenceThreshold().toNanos(),
                config.catchUpTimeout().toNanos(),
                snapshots.explicitSettings().contains("trailingEntries")
                        ? snapshots.trailingEntries()
                        : kind.trailingEntriesAtStart(),
                snapshots.chunkBytes(),
                snapshots.bytesPerSecond(),
                hosted,
                snapshotWindowBytes(config, hosted, transport),
                Oversize.threshold(config));
    }

    /**
     * Chunks use the memory of a window of entries, because a follower is sent only one or the other. They must also fit the
     * receiver's inbox and the transport's queue, which holds at least its largest frame.
     */
    private static int snapshotWindowBytes(RaftConfig config, boolean hosted, Transport transport) {
        long inboxBytes = config.maxInboxBytes() / (hosted ? Hosting.GROUP_SHARE : 2);
        long queueBytes = Math.min(inboxBytes, transport.maxFrameBytes(Lane.BULK));
        long memoryBytes =
                Math.max(config.maxInflightBytes(), config.snapshots().chunkBytes());
        return (int) Math.min(memoryBytes, queueBytes - queueBytes / 64); // the rest is for headers
    }
}
