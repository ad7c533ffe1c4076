package io.balsa.raft.testkit.oracle;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Checks the log time that state machines see against the committed log (T1, T4) and against true time (T2). */
public final class TimeRules {

    private static final int LEVEL = 3;
    private static final double RESOLUTION_MILLIS = 10;
    private static final double MILLI_NANOS = 1e6;

    /** A command that was sent at this true time, and applied at this log time. */
    private record Sent(long index, double trueMillis, long time) {

        /** The true time before which the log time must not reach {@code later}. */
        double earliestMillis(long later, double drift) {
            return trueMillis + (later - time) * (1 - drift) - RESOLUTION_MILLIS;
        }
    }

    private final CommittedLog committedLog;
    private final Map<LogPosition, Long> intervals = new HashMap<>(); // of all appended time entries
    private final Map<LogPosition, Integer> levels = new HashMap<>(); // of all entries that set one
    private final NavigableMap<Long, Long> times = new TreeMap<>(Map.of(0L, 0L)); // by index of a committed time entry
    private final List<Long> timeIndexes = new ArrayList<>(); // of the committed time entries

    // By index: the command that limits later times the most. Its limit implies those of all earlier commands.
    private final NavigableMap<Long, Sent> strictest = new TreeMap<>();
    private long activeFrom = Long.MAX_VALUE; // the index of the committed entry that sets the level
    private long scanned; // the committed log up to this index

    TimeRules(CommittedLog committedLog) {
        this.committedLog = committedLog;
    }

    /** Copies another history up to this index, as a restore from a backup does. */
    void copyPrefixOf(TimeRules other, long last) {
        other.intervals.entrySet().stream()
                .filter(entry -> entry.getKey().index() <= last)
                .forEach(entry -> intervals.put(entry.getKey(), entry.getValue()));
        other.levels.entrySet().stream()
                .filter(entry -> entry.getKey().index() <= last)
                .forEach(entry -> levels.put(entry.getKey(), entry.getValue()));
        strictest.putAll(other.strictest.headMap(last, true));
    }

    void onAppended(EntryRun run) {
        if (run.kind() == EntryKind.NO_OP && run.firstIndex() == 1) {
            levels.put(new LogPosition(1, run.term()), GroupStates.libraryLevel(run.payload(1)));
        }
        for (long index = run.firstIndex(); run.kind() == EntryKind.SESSION && index <= run.lastIndex(); index++) {
            if (TimeEntries.isAt(run, index)) {
                intervals.put(new LogPosition(index, run.term()), TimeEntries.elapsedMillis(run.payload(index)));
                scan();
                if (index <= activeFrom) {
                    throw new Violation(
                            "T4", "entry " + index + " holds time, but level " + LEVEL + " is not committed");
                }
            } else if (TimeEntries.isActivation(run, index)) {
                ByteBuffer state = run.payload(index);
                levels.put(new LogPosition(index, run.term()), GroupStates.libraryLevel(state));
            }
        }
    }

    private void scan() {
        while (scanned < committedLog.size()) {
            scanned++;
            LogPosition position = new LogPosition(scanned, committedLog.termAt(scanned));
            if (levels.getOrDefault(position, 0) >= LEVEL) {
                activeFrom = Math.min(activeFrom, scanned);
            }
            Long interval = intervals.get(position);
            if (interval != null) {
                times.put(scanned, TimeEntries.timeAfter(timeAt(scanned), interval));
                timeIndexes.add(scanned);
            }
        }
    }

    private long timeAt(long index) {
        return times.floorEntry(index).getValue();
    }

    /** Whether the level that provides log time is committed. */
    public boolean isActive() {
        scan();
        return activeFrom <= scanned;
    }

    /** The sum of the time entries that the leader of this term has appended, whether or not they are committed. */
    public long appendedMillis(long term) {
        return intervals.entrySet().stream()
                .filter(entry -> entry.getKey().term() == term)
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** Checks the time of a command that a state machine applies. */
    public void onCommand(long index, long time) {
        scan();
        if (time != timeAt(index)) {
            throw new Violation(
                    "T1", "command " + index + " has the time " + time + ", but the log adds up to " + timeAt(index));
        }
    }

    /**
     * Records when an applied command was sent.
     *
     * @param drift how much faster than true time a clock may run
     */
    public void onSent(long index, long trueNanos, double drift) {
        Sent sent = new Sent(index, trueNanos / MILLI_NANOS, timeAt(index));
        Map.Entry<Long, Sent> earlier = strictest.floorEntry(index);
        if (earlier == null || earlier.getValue().earliestMillis(0, drift) < sent.earliestMillis(0, drift)) {
            strictest.put(index, sent);
        }
    }

    /**
     * Checks a call of {@code advance}. The guarantee must hold for every deadline that an earlier command could have
     * set, whether or not it did.
     *
     * @param calls how many earlier calls the state machine's state reflects
     */
    public void onAdvance(int calls, long now, long trueNanos, double drift) {
        scan();
        if (calls >= timeIndexes.size() || now != timeAt(timeIndexes.get(calls))) {
            throw new Violation(
                    "T1",
                    "call " + (calls + 1) + " of advance has the time " + now + ", but the log's time entry gives "
                            + (calls < timeIndexes.size() ? timeAt(timeIndexes.get(calls)) : "none"));
        }
        Map.Entry<Long, Sent> limit = strictest.floorEntry(timeIndexes.get(calls));
        double trueMillis = trueNanos / MILLI_NANOS;
        if (limit != null && trueMillis < limit.getValue().earliestMillis(now, drift)) {
            Sent sent = limit.getValue();
            throw new Violation(
                    "T2",
                    "log time has advanced by " + (now - sent.time) + " ms since command " + sent.index
                            + ", which was sent only " + (long) (trueMillis - sent.trueMillis) + " ms ago");
        }
    }
}
