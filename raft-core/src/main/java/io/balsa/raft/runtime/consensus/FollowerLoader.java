package io.balsa.raft.runtime.consensus;

import io.balsa.raft.core.Input;
import io.balsa.raft.core.Load;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.message.SnapshotBytes;
import io.balsa.raft.runtime.agent.Hosting;
import io.balsa.raft.runtime.divergence.Quarantine;
import io.balsa.raft.runtime.log.LoadAgent;
import io.balsa.raft.runtime.request.Leadership;
import java.util.Optional;
import java.util.function.Consumer;

/** Fetches the entries and snapshot chunks that a leader needs for its followers, through the load agent. */
public final class FollowerLoader {

    private final LoadAgent agent;
    private final Leadership leadership;
    private final Quarantine quarantine;
    private final Consumer<Input> consensus;
    private final Optional<Hosting> hosting;
    private volatile long baseIndex;

    public FollowerLoader(
            LoadAgent agent,
            Leadership leadership,
            Quarantine quarantine,
            Consumer<Input> consensus,
            Optional<Hosting> hosting) {
        this.hosting = hosting;
        this.agent = agent;
        this.leadership = leadership;
        this.quarantine = quarantine;
        this.consensus = consensus;
    }

    /** The log is compacted, or about to be, up to this index. Called by any thread. */
    public long baseIndex() {
        return baseIndex;
    }

    void compactingTo(long index) {
        baseIndex = index;
    }

    void load(Load wanted, long term) {
        if (wanted instanceof Load.Piece chunk
                && !quarantine.allowsSnapshot(chunk.snapshot().index())) {
            consensus.accept(new Input.PieceLoaded(chunk, Optional.empty())); // diverged state must not spread
        } else if (wanted instanceof Load.Piece chunk
                && hosting.isPresent()
                && !hosting.get().maySend(chunk)) {
            consensus.accept(new Input.PieceLoaded(chunk, Optional.empty())); // the core retries later
        } else if (wanted instanceof Load.Piece chunk) {
            agent.load(chunk, data -> consensus.accept(new Input.PieceLoaded(chunk, data.map(SnapshotBytes::of))));
        } else if (wanted instanceof Load.Entries load) {
            agent.load(
                    load.fromIndex(),
                    load.toIndex(),
                    load.maxBytes(),
                    () -> leadership.isOf(term) && load.fromIndex() > baseIndex,
                    runs -> consensus.accept(new Input.Loaded(load.follower(), runs)));
        }
    }

    void releaseSnapshots(RaftCore core) {
        agent.retainSnapshotsFor(core.followers());
    }
}
