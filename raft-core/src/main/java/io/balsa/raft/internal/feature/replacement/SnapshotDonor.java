package io.balsa.raft.internal.feature.replacement;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Load;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.ChunkRequest;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.ReplacementRequest;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.internal.core.message.SnapshotChunk;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.FollowerLoader;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.internal.shared.support.SmallSet;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Serves a peer's {@link SnapshotFetcher}, whatever this node's role. Runs on the consensus thread. */
public final class SnapshotDonor implements FeatureTask, MessageFilter {

    private final RaftCore core;
    private final SnapshotPublisher publisher;
    private final FollowerLoader loader;
    private final Sender sender;
    private final Supplier<CompletableFuture<SnapshotInfo>> takeSnapshot;
    private final int chunkBytes;
    private final Runnable wake;
    /** The peers for which a chunk is being loaded; at most one chunk per peer. */
    private final Set<NodeId> loading = new SmallSet<>();

    private final Inbox<Runnable> loaded = new Inbox<>();
    /** The last snapshot that was taken for a peer. */
    private Optional<CompletableFuture<SnapshotInfo>> fresh = Optional.empty();

    /** @param wake requests a full cycle */
    public SnapshotDonor(
            RaftCore core,
            SnapshotPublisher publisher,
            FollowerLoader loader,
            Sender sender,
            Supplier<CompletableFuture<SnapshotInfo>> takeSnapshot,
            int chunkBytes,
            Runnable wake) {
        this.wake = wake;
        this.core = core;
        this.publisher = publisher;
        this.loader = loader;
        this.sender = sender;
        this.takeSnapshot = takeSnapshot;
        this.chunkBytes = chunkBytes;
    }

    @Override
    public boolean admits(Message message, MessageHeader header, FeatureContext context) {
        if (message instanceof ReplacementRequest request) {
            onRequest(request);
        } else if (message instanceof ChunkRequest request) {
            onRequest(request);
        } else {
            return true;
        }
        return false;
    }

    /**
     * Offers the newest snapshot to the peer, or first takes a new snapshot. If the peer has rejected this node's
     * newest snapshot, the fault may be on this node. Taking a new snapshot makes the state machine check its data.
     */
    private void onRequest(ReplacementRequest request) {
        SnapshotInfo corrupt = request.corrupt();
        Optional<SnapshotInfo> newest = publisher
                .newest()
                .filter(own -> own.index() >= corrupt.index() && (!own.equals(corrupt) || isFresh(own)));
        if (newest.isPresent()) {
            if (loader.maySend(newest.get())) {
                send(request.from(), newest.get(), 0, SnapshotBytes.NONE);
            }
        } else if (fresh.map(CompletableFuture::isDone).orElse(true)) {
            publisher.wantReplacement();
            fresh = Optional.of(takeSnapshot.get()); // a refusal is harmless, because the peer asks again
        }
    }

    private boolean isFresh(SnapshotInfo snapshot) {
        return fresh.filter(taken -> taken.isDone()
                        && !taken.isCompletedExceptionally()
                        && taken.join().equals(snapshot))
                .isPresent();
    }

    private void onRequest(ChunkRequest request) {
        NodeId peer = request.from();
        SnapshotInfo snapshot = request.snapshot();
        if (!loading.add(peer)) {
            return;
        }
        int length = (int) Math.min(chunkBytes, snapshot.sizeBytes() - request.offset());
        loader.read(new Load.Chunk(peer, snapshot, request.offset(), length), data -> {
            loaded.put(() -> {
                loading.remove(peer);
                data.ifPresent(bytes -> send(peer, snapshot, request.offset(), bytes));
            });
            wake.run();
        });
    }

    /** Sends the chunks that were loaded. */
    @Override
    public void poll(FeatureContext context) {
        if (!loaded.isEmpty()) {
            loaded.takeAll().forEach(Runnable::run);
        }
    }

    /** Always true, because a request or a loaded chunk triggers a full cycle anyway. */
    @Override
    public boolean isSteady() {
        return true;
    }

    @Override
    public boolean hasWork() {
        return !loaded.isEmpty();
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        return deadlineNanos;
    }

    private void send(NodeId peer, SnapshotInfo snapshot, long offset, SnapshotBytes data) {
        sender.sendNodeMessage(new SnapshotChunk(core.currentTerm(), core.self(), peer, snapshot, offset, data));
    }
}
