package io.balsa.raft.testkit.conformance;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes to a store, and remembers every version of its log and hard state, and the last synced version of each. It
 * does not support snapshots.
 */
final class WriteHistory {

    private final List<List<LogEntry>> logs = new ArrayList<>(List.of(List.of()));
    private final List<HardState> hardStates = new ArrayList<>(List.of(HardState.INITIAL));
    private int syncedLogVersion;
    private int syncedHardStateVersion;

    /** Records the hard state before it is written, because an interrupted write may still take effect. */
    void write(StorageFixture fixture, HardState next) {
        hardStates.add(next);
        fixture.storage().writeHardState(next);
    }

    /** Records the run before appending it. */
    void append(StorageFixture fixture, EntryRun run) {
        List<LogEntry> log = new ArrayList<>(log().subList(0, (int) run.firstIndex() - 1));
        log.addAll(run.entries());
        logs.add(log);
        fixture.storage().append(run);
    }

    /** Records the sync only after it has returned. */
    void sync(StorageFixture fixture) {
        fixture.storage().sync();
        syncedLogVersion = logs.size() - 1;
        syncedHardStateVersion = hardStates.size() - 1;
    }

    /** The current log. */
    List<LogEntry> log() {
        return logs.getLast();
    }

    /** The current hard state. */
    HardState hardState() {
        return hardStates.getLast();
    }

    /** Every state of the log so far. */
    List<List<LogEntry>> logs() {
        return logs;
    }

    /** Every hard state so far. */
    List<HardState> hardStates() {
        return hardStates;
    }

    /** The log as of the last sync, and every one since. */
    List<List<LogEntry>> logsSinceSync() {
        return logs.subList(syncedLogVersion, logs.size());
    }

    /** The hard state as of the last sync, and every one since. */
    List<HardState> hardStatesSinceSync() {
        return hardStates.subList(syncedHardStateVersion, hardStates.size());
    }

    /** The synced entries that no later write has overwritten. */
    List<LogEntry> syncedEntries() {
        List<LogEntry> syncedEntries = logs.get(syncedLogVersion);
        for (List<LogEntry> later : logsSinceSync()) {
            int commonPrefix = 0;
            while (commonPrefix < Math.min(syncedEntries.size(), later.size())
                    && syncedEntries.get(commonPrefix).equals(later.get(commonPrefix))) {
                commonPrefix++;
            }
            syncedEntries = syncedEntries.subList(0, commonPrefix);
        }
        return syncedEntries;
    }
}
