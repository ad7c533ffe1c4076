package io.balsa.raft.cli.replay;

import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.VerdictEntry;
import io.balsa.raft.internal.runtime.state.VerdictEntry.Verdict;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.StoreInspection;
import io.balsa.raft.storage.file.StoreReport;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a {@link Replay} that the old cluster's verdicts have failed, and that the restored node must fail too (ADR 297). No state
 * lists the verdicts before it, so every later log is read.
 */
final class ReplayedVerdicts {
    private static final int SHOWN_INDEXES = 20;

    private final long backupIndex;
    private final long target;
    private final List<Long> failed = new ArrayList<>();
    private final SortedMap<Long, String> failedLater = new TreeMap<>(); // by verdicts beyond the target
    private final List<String> gaps = new ArrayList<>();
    private LogPosition read;

    ReplayedVerdicts(LogPosition backup, @Nullable Long target) {
        this.backupIndex = backup.index();
        this.target = target == null ? Long.MAX_VALUE : target;
        read = backup;
    }

    /** Reads the part of this log that follows the logs before it. */
    void addFrom(StoreInspection store, StoreReport.Log log) {
        if (log.base().index() > read.index()) {
            gaps.add((read.index() + 1) + " to " + log.base().index());
            read = log.base();
        }
        if (log.last().index() > read.index()) {
            store.runs(read.index() + 1, log.last().index(), this::add);
        }
    }

    private void add(EntryRun run) {
        if (run.term() < read.term()) {
            return; // a later leader has replaced this run, so its verdicts never took effect
        }
        read = run.lastPosition();
        if (GroupState.isUnchangedBy(run)) {
            return;
        }
        for (LogEntry entry : run.entries()) {
            if (VerdictEntry.in(entry).orElse(null) instanceof Verdict verdict) {
                verdict.failed().forEach((index, className) -> {
                    if (backupIndex < index && index <= target) {
                        failed.add(index);
                        if (entry.index() > target) {
                            failedLater.put(index, className);
                        }
                    }
                });
            }
        }
    }

    /** What the verdicts beyond the target name, with the exceptions' classes. */
    SortedMap<Long, String> failedLater() {
        return new TreeMap<>(failedLater);
    }

    List<Long> indexes() {
        return failed.stream().sorted().toList();
    }

    List<String> summary() {
        List<Long> shown = indexes().stream().limit(SHOWN_INDEXES).toList();
        String more = failed.size() > shown.size() ? " and " + (failed.size() - shown.size()) + " more" : "";
        return shown.isEmpty()
                ? List.of()
                : List.of("the commands at " + shown + more + " stay failed with any build, as in the old cluster");
    }

    /** Says why a verdict may be missing. */
    List<String> warnings(Replay.Point end) {
        boolean mayLackVerdicts = !gaps.isEmpty()
                && end.last().index() > backupIndex
                && LibraryFeature.VERDICTS.isActiveAt(end.group().levels().library());
        return mayLackVerdicts
                ? List.of("the later entries " + String.join(", ", gaps) + " are missing; if they hold a verdict, a"
                        + " corrected build applies a command that the old cluster failed")
                : List.of();
    }
}
