package io.balsa.raft.storage.file.shared;

import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.directory.IdentityFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A group's runs in index order. The first may begin at or before the base; after corruption there may be gaps. */
record ReplayedLog(LogPosition base, List<WalRun> runs) {

    LogPosition last() {
        return runs.isEmpty() ? base : runs.getLast().lastPosition();
    }

    ReplayedLog after(LogPosition position) {
        return new ReplayedLog(
                position,
                runs.stream().filter(run -> run.last() > position.index()).toList());
    }

    /** The log up to the first gap or corrupt run. */
    ReplayedLog intactPrefix() {
        long next = base.index() + 1;
        int count = 0;
        while (count < runs.size()
                && runs.get(count).first() <= next
                && runs.get(count).length() > 0) {
            next = runs.get(count++).last() + 1;
        }
        return new ReplayedLog(base, runs.subList(0, count));
    }

    /** The first run that is corrupt or follows a gap. */
    Optional<WalRun> firstCorruptOrMissing() {
        return runs.stream().skip(intactPrefix().runs.size()).findFirst();
    }

    /** The log without the entries that a snapshot covers; unchanged unless it contains the snapshot's last entry. */
    ReplayedLog compactedBy(Optional<SnapshotInfo> snapshot) {
        return snapshot.map(SnapshotInfo::last)
                .filter(last -> last.index() > base.index() && contains(last))
                .map(this::after)
                .orElse(this);
    }

    private boolean contains(LogPosition entry) {
        return runs.stream()
                .anyMatch(run ->
                        run.first() <= entry.index() && entry.index() <= run.last() && run.term() == entry.term());
    }

    List<LogPosition> termStarts() {
        List<LogPosition> starts = new ArrayList<>();
        for (WalRun run : runs) {
            if (starts.isEmpty() || starts.getLast().term() != run.term()) {
                starts.add(new LogPosition(Math.max(run.first(), base.index() + 1), run.term()));
            }
        }
        return starts;
    }

    /** Reads the membership entries, and reports each corrupt run among them. */
    List<LogEntry> memberships(WalSegments segments, Consumer<WalRun> onCorrupt) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        for (WalRun run : runs) {
            if (run.membership()) {
                segments.read(run)
                        .ifPresentOrElse(
                                whole -> entries.addAll(whole.slice(Math.max(run.first(), base.index() + 1), run.last())
                                        .entries()),
                                () -> onCorrupt.accept(run));
            }
        }
        return entries;
    }

    /**
     * Whether the owner is the only voter in the latest readable membership, so that no peer could supply lost entries.
     */
    boolean isSoleVoter(WalSegments segments, IdentityFile owner, Optional<SnapshotInfo> snapshot) throws IOException {
        return owner.isSoleVoter(memberships(segments, _ -> {}), snapshot);
    }
}
