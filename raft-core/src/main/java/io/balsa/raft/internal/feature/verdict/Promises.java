package io.balsa.raft.internal.feature.verdict;

import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.ApplyReport;
import io.balsa.raft.internal.runtime.state.Verdicts;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A member's side of a verdict. Asked about an entry, it replies that the entry was shown, or promises to show nothing from there on.
 * Consensus thread only.
 */
final class Promises {

    private final RaftCore core;
    private final Verdicts verdicts;
    private final Testimony testimony;
    private final NavigableMap<Long, Long> given = new TreeMap<>(); // by the entry, the term in which the leader asked
    private @Nullable ApplyReport question; // the leader's latest
    private @Nullable ApplyReport settlement; // the leader's, until this node has committed as much
    private long reportedOpen;
    private long reportedPromise;
    private long reportedCommit;

    Promises(RaftCore core, Verdicts verdicts, Testimony testimony) {
        this.core = core;
        this.verdicts = verdicts;
        this.testimony = testimony;
    }

    /** Takes a report from the current leader. */
    void onReport(ApplyReport report) {
        if (report.openIndex() != 0) {
            question = report;
            reportedPromise = 0; // the leader has missed it
        } else if (settlement == null) {
            settlement = report;
        }
    }

    /** Ends the promises that the log has overtaken. All committed verdicts must have been passed on. */
    void onCommitIndex() {
        // The leader may have shown an entry as failed, by a verdict that only its own commit index covers.
        if (settlement != null && settlement.commitIndex() <= core.commitIndex()) {
            testimony.settle(settlement.shownIndex());
            settlement = null;
        }
        if (!given.isEmpty()) {
            // Once an entry of a later term is committed, the verdict that a promise has allowed is committed too, or
            // never will be.
            long committedTerm = core.termAt(core.commitIndex());
            given.entrySet().removeIf(promise -> isOver(promise.getKey()) || promise.getValue() < committedTerm);
        }
    }

    private boolean isOver(long index) {
        return verdicts.hasFailed(index) || index <= testimony.settled();
    }

    /** The last entry that the promises let this node show. */
    long limit() {
        return given.isEmpty() ? Long.MAX_VALUE : given.firstKey() - 1;
    }

    /** Promises if this node waits anyway, or the leader urges it to. The caller must then apply the {@link #limit}. */
    void consider(boolean trails) {
        ApplyReport asked = question;
        if (asked == null) {
            return;
        }
        long index = asked.openIndex();
        if (asked.term() != core.currentTerm() || verdicts.hasFailed(index)) {
            question = null;
        } else if (index > testimony.shown()
                && (verdicts.isPaused() || trails || testimony.lacksSnapshot() || asked.promisedIndex() == index)) {
            given.put(index, asked.term());
        }
    }

    /**
     * Reports to the leader if there is news, or if a repetition is due and this node waits for something.
     *
     * @param openIndex the first entry that has thrown here and has no verdict, or 0
     * @param trails whether this node applies only what is settled
     */
    void report(long openIndex, boolean trails, boolean repeats) {
        long asked = question == null ? 0 : question.openIndex();
        boolean isKept = asked != 0 && (core.isWitness() || (given.containsKey(asked) && verdicts.respects(asked)));
        boolean hasShown =
                asked != 0 && asked <= testimony.shown(); // second, because the apply thread may show it meanwhile
        long promised = isKept && !hasShown ? asked : 0;
        long unsettled = trails && testimony.settled() < core.commitIndex() ? core.commitIndex() : 0;
        boolean waits = asked != 0 || openIndex != 0 || unsettled != 0 || !given.isEmpty();
        boolean hasNews =
                hasShown || openIndex != reportedOpen || promised != reportedPromise || unsettled != reportedCommit;
        if (waits && (repeats || hasNews) && !testimony.leads()) {
            core.leader().ifPresent(leader -> testimony.send(leader, openIndex, promised));
        }
        question = hasShown ? null : question;
        reportedOpen = openIndex;
        reportedPromise = promised;
        reportedCommit = unsettled;
    }

    boolean isIdle() {
        return given.isEmpty() && question == null && settlement == null && reportedCommit == 0;
    }
}
