package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.storage.EntryRun;
import java.util.List;
import java.util.Optional;

/**
 * The result of a load.
 *
 * @param permit present if the runs are one oversized entry. The recipient releases it once it no longer holds the entry
 */
public record LoadedRuns(List<EntryRun> runs, Optional<LoadPermits.Permit> permit) {

    /** Runs of which none is oversized. */
    public static LoadedRuns ordinary(List<EntryRun> runs) {
        return new LoadedRuns(runs, Optional.empty());
    }
}
