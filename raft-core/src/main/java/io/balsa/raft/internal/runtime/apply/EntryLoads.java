package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.internal.runtime.agent.LoadPermits;
import io.balsa.raft.internal.runtime.agent.LoadedRuns;
import io.balsa.raft.storage.EntryRun;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The apply agent's one outstanding request for entries from the storage. */
public final class EntryLoads {

    private static final int MAX_LOAD_BYTES = 1 << 20;

    private final ApplyAgent.Loader loader;
    private volatile @Nullable LoadedRuns loaded;
    private Optional<LoadPermits.Permit> permit = Optional.empty(); // of the runs that this cycle has taken
    private boolean awaited;

    EntryLoads(ApplyAgent.Loader loader) {
        this.loader = loader;
    }

    void request(long from, long to) {
        awaited = true;
        loader.load(from, to, MAX_LOAD_BYTES);
    }

    /** Called by the load agent. */
    void onLoaded(LoadedRuns runs) {
        loaded = runs;
    }

    /** Keeps taken runs for the next cycle, as if they had just arrived. */
    void putBack(List<EntryRun> runs) {
        awaited = true;
        loaded = new LoadedRuns(runs, permit);
        permit = Optional.empty();
    }

    /** Drops an oversized entry that cannot be applied yet, because other groups may wait for its permit. */
    void dropOversized() {
        LoadedRuns arrived = loaded;
        if (arrived != null && arrived.permit().isPresent()) {
            var _ = take();
        }
    }

    /** Reports that the taken runs are no longer in use. */
    void release() {
        if (permit.isPresent()) {
            permit.get().release();
            permit = Optional.empty();
        }
    }

    boolean isAwaited() {
        return awaited;
    }

    boolean hasArrived() {
        return loaded != null;
    }

    /** The loaded runs; empty if there are none yet, or they were compacted meanwhile. */
    List<EntryRun> take() {
        LoadedRuns arrived = loaded;
        if (arrived == null) {
            return List.of();
        }
        loaded = null;
        awaited = false;
        release();
        permit = arrived.permit();
        return arrived.runs();
    }
}
