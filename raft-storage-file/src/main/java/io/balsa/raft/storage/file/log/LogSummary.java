package io.balsa.raft.storage.file.log;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;

/** The positions, term starts and memberships that a node needs at startup, collected while the log is replayed. */
final class LogSummary {

    private final List<LogPosition> termStarts = new ArrayList<>();
    private final List<LogEntry> memberships = new ArrayList<>();
    private LogPosition base = LogPosition.ZERO;
    private LogPosition last = LogPosition.ZERO;

    /** Empties the summary; the log now begins after this position. */
    void restartAfter(LogPosition position) {
        termStarts.clear();
        memberships.clear();
        base = position;
        last = position;
    }

    /** Adds a run, which replaces all entries from its first index on. */
    void add(EntryRun run) {
        while (!termStarts.isEmpty() && termStarts.getLast().index() >= run.firstIndex()) {
            termStarts.removeLast();
        }
        while (!memberships.isEmpty() && memberships.getLast().index() >= run.firstIndex()) {
            memberships.removeLast();
        }
        if (run.firstIndex() <= base.index()) {
            // This run replaced the base entry, whose term is now unknown, so the run's first entry becomes the base.
            base = new LogPosition(run.firstIndex(), run.term());
        }
        long first = Math.max(run.firstIndex(), base.index() + 1);
        if (first <= run.lastIndex() && (termStarts.isEmpty() || lastTerm() != run.term())) {
            termStarts.add(new LogPosition(first, run.term()));
        }
        if (run.kind() == EntryKind.MEMBERSHIP) {
            run.entries().stream().filter(entry -> entry.index() >= first).forEach(memberships::add);
        }
        last = run.lastPosition();
    }

    private long lastTerm() {
        return termStarts.getLast().term();
    }

    /** The position before the first entry. */
    LogPosition base() {
        return base;
    }

    LogPosition last() {
        return last;
    }

    List<LogPosition> termStarts() {
        return List.copyOf(termStarts);
    }

    List<LogEntry> memberships() {
        return List.copyOf(memberships);
    }
}
