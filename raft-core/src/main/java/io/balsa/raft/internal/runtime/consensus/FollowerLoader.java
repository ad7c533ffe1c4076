package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Load;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.internal.core.message.TermStarts;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.runtime.agent.LoadedRuns;
import io.balsa.raft.internal.runtime.log.LoadAgent;
import io.balsa.raft.internal.runtime.read.Leadership;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.shared.support.SmallSet;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Uses the load agent to fetch the entries and snapshot chunks that a leader needs for its followers. */
public final class FollowerLoader {

    private final LoadAgent agent;
    private final OversizedSends oversized;
    private final Leadership leadership;
    private final Quarantine quarantine;
    private final Supplier<TermStarts> terms;
    private final SnapshotPublisher publisher;
    private final Consumer<Input> consensus;
    private final Optional<Hosting> hosting;
    /** The followers for which a slot for a snapshot transfer was requested from the host. */
    private final Set<NodeId> transfers = new SmallSet<>();

    private volatile long baseIndex;

    public FollowerLoader(
            LoadAgent agent,
            OversizedSends oversized,
            Leadership leadership,
            Quarantine quarantine,
            Supplier<TermStarts> terms,
            SnapshotPublisher publisher,
            Consumer<Input> consensus,
            Optional<Hosting> hosting) {
        this.hosting = hosting;
        this.agent = agent;
        this.oversized = oversized;
        this.leadership = leadership;
        this.quarantine = quarantine;
        this.terms = terms;
        this.publisher = publisher;
        this.consensus = consensus;
    }

    /** The log is compacted, or about to be, up to this index. Called by any thread. */
    public long baseIndex() {
        return baseIndex;
    }

    public FeatureTask oversizedSends() {
        return oversized;
    }

    void compactingTo(long index) {
        baseIndex = index;
    }

    void load(Load wanted, long term) {
        switch (wanted) {
            case Load.Chunk chunk
            when hosting.isPresent() -> {
                transfers.add(chunk.follower());
                hosting.get().whenMaySend(chunk, () -> read(chunk));
            }
            case Load.Chunk chunk -> read(chunk);
            case Load.Entries load -> {
                oversized.beforeLoad(load.follower());
                agent.loadForFollower(
                        load,
                        () -> leadership.isOf(term) && load.fromIndex() > baseIndex,
                        loaded -> onLoaded(load.follower(), loaded));
            }
            default -> {}
        }
    }

    private void onLoaded(NodeId follower, LoadedRuns loaded) {
        loaded.permit()
                .ifPresent(permit -> oversized.onLoaded(follower, loaded.runs().getFirst(), permit));
        consensus.accept(new Input.Loaded(follower, loaded.runs()));
    }

    /** Called by any thread. */
    private void read(Load.Chunk chunk) {
        read(chunk, data -> consensus.accept(new Input.ChunkLoaded(chunk, data, terms.get())));
    }

    /**
     * Passes the chunk to the reader, on this thread or the load thread. The reader gets an empty value if the chunk is
     * unreadable or must not be sent.
     */
    public void read(Load.Chunk chunk, Consumer<Optional<SnapshotBytes>> reader) {
        if (maySend(chunk.snapshot())) {
            agent.load(chunk, data -> reader.accept(data.map(SnapshotBytes::of)));
        } else {
            reader.accept(Optional.empty());
        }
    }

    /** Whether the snapshot may be sent to a peer. Diverged or corrupt state must not spread, and neither must a witness's marker. */
    public boolean maySend(SnapshotInfo snapshot) {
        return quarantine.allowsSnapshot(snapshot.index())
                && !publisher.holdsMarkers()
                && publisher.distrust().isEmpty();
    }

    /**
     * Gives the host back the slots of acknowledged chunks and of finished transfers. A transfer also ends when its
     * follower is gone, or when this node loses the leadership.
     */
    public void releaseSlots(RaftCore core) {
        if (transfers.isEmpty()) {
            return;
        }
        transfers.forEach(follower -> hosting.orElseThrow().retainChunks(follower, core.pendingChunks(follower)));
        transfers.removeIf(follower -> core.pendingChunks(follower) == 0);
    }

    public boolean holdsSlots() {
        return !transfers.isEmpty();
    }

    void releaseSnapshots(RaftCore core) {
        agent.retainSnapshotsFor(core::followers, core.baseIndex());
    }
}
