package io.balsa.raft.testkit.oracle;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Checks that one server loses no time while it leads: a term's time entries must keep up with its clock (T3). */
public final class TimePace {

    private static final long MILLI_NANOS = 1_000_000;

    private record Proposed(long term, long lastIndex, long elapsedMillis, long cycleNanos, long clockNanos) {}

    private @Nullable Proposed proposed; // by the previous step; the core may have refused it
    private long cycleNanos; // the clock at the start of the duty cycle, which a pause may have outdated
    private long term;
    private long firstNanos; // the clock at the term's first time entry
    private long countedMillis; // the sum of the term's later entries
    private long refusals;

    /** Called before each step of the core, with the time on the server's clock. */
    public void onStep(RaftCore core, Input input, long clockNanos) {
        if (proposed != null) {
            if (core.lastIndex() > proposed.lastIndex) {
                onAppended(proposed);
            } else {
                refusals++;
            }
            proposed = null;
        }
        if (input instanceof Input.TimePassed time) {
            cycleNanos = time.nowNanos();
        } else if (input instanceof Input.Proposed proposal) {
            ByteBuffer payload = ByteBuffer.wrap(proposal.commands().getFirst());
            if (TimeEntries.isTime(proposal.kind(), payload)) {
                proposed = new Proposed(
                        core.currentTerm(),
                        core.lastIndex(),
                        TimeEntries.elapsedMillis(payload),
                        cycleNanos,
                        clockNanos);
            }
        }
    }

    private void onAppended(Proposed entry) {
        if (entry.term != term) {
            term = entry.term;
            firstNanos = entry.clockNanos;
            countedMillis = 0;
            refusals = 0;
            return;
        }
        countedMillis += entry.elapsedMillis;
        long passedMillis = (entry.cycleNanos - firstNanos) / MILLI_NANOS;
        if (countedMillis < passedMillis) {
            throw new Violation(
                    "T3",
                    "the leader of term " + term + " has counted " + countedMillis + " of " + passedMillis
                            + " ms; its core refused " + refusals + " time entries");
        }
    }
}
