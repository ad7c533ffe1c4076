package io.balsa.raft.testkit.oracle;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Heartbeat;

/** Checks that a running server begins a repair when its leader shows it a rollback, and never without a loss (D11). */
final class LossRules {

    private final ServerView view;
    private long wipedTerm; // the latest term of its lost stores
    private boolean mayBeginRepair;
    private long heartbeatTerm;
    private long acknowledgedIndex; // according to a heartbeat of that term that arrived after a rollback
    private long termVotedBeforeRepair; // 0 unless this incarnation had voted when it began a repair

    LossRules(ServerView view) {
        this.view = view;
    }

    void onWiped(StoreView lost) {
        wipedTerm = Math.max(wipedTerm, lost.term());
    }

    void onStart() {
        mayBeginRepair = hasLostEntriesOf(view.term);
        acknowledgedIndex = 0;
        termVotedBeforeRepair = 0;
    }

    /** Whether it granted its vote in this term before it learned of the loss. The reply may still have been waiting for a sync then. */
    boolean votedBeforeRepair(long term) {
        return term == termVotedBeforeRepair;
    }

    /** Whether this incarnation started without entries that a leader may count on. */
    boolean mayBeginRepair() {
        return mayBeginRepair;
    }

    void onStep(Input input) {
        if (input instanceof Input.Received received
                && received.message() instanceof Heartbeat heartbeat
                && view.store().hasUnnoticedLoss()) {
            heartbeatTerm = heartbeat.term();
            acknowledgedIndex = heartbeat.leaderCommit();
        }
    }

    void onReady(RaftCore core, Ready ready) {
        if (ready.repair().isPresent() && !ready.endsRepair()) {
            if (!hasLostEntriesOf(ready.repair().get().term())) {
                throw new Violation("D11", view.id + " begins a repair, although it has lost nothing");
            }
            termVotedBeforeRepair = core.votedFor().isPresent() ? ready.term() : 0;
        }
        if (ready.term() == heartbeatTerm && ready.lastIndex() < acknowledgedIndex && !core.isUnderRepair()) {
            throw new Violation(
                    "D11", view.id + " may vote, although it knows that it has lost entry " + acknowledgedIndex);
        }
    }

    private boolean hasLostEntriesOf(long leaderTerm) {
        return view.store().hasUnnoticedLoss() || (wipedTerm > 0 && leaderTerm <= wipedTerm);
    }
}
