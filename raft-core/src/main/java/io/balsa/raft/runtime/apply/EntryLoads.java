package io.balsa.raft.runtime.apply;

import io.balsa.raft.storage.EntryRun;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The apply agent's one outstanding request for entries from the storage. */
public final class EntryLoads {

    private static final int MAX_LOAD_BYTES = 1 << 20;

    private final ApplyAgent.Loader loader;
    private volatile @Nullable List<EntryRun> loaded;
    private boolean awaited;

    EntryLoads(ApplyAgent.Loader loader) {
        this.loader = loader;
    }

    void request(long from, long to) {
        awaited = true;
        loader.load(from, to, MAX_LOAD_BYTES);
    }

    /** Called by the load agent. */
    void onLoaded(List<EntryRun> runs) {
        loaded = runs;
    }

    /** Keeps taken runs for the next cycle, as if they had just arrived. */
    void putBack(List<EntryRun> runs) {
        awaited = true;
        loaded = runs;
    }

    boolean isAwaited() {
        return awaited;
    }

    boolean hasArrived() {
        return loaded != null;
    }

    /** The loaded runs; empty if there are none yet, or they were compacted meanwhile. */
    List<EntryRun> take() {
        List<EntryRun> runs = loaded;
        if (runs == null) {
            return List.of();
        }
        loaded = null;
        awaited = false;
        return runs;
    }
}
