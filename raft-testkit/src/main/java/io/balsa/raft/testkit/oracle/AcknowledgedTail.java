package io.balsa.raft.testkit.oracle;

import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;

/**
 * Checks that a follower keeps the entries that it acknowledged to a leader for as long as it stays in that term (D9).
 */
final class AcknowledgedTail {

    private final ServerView view;
    private long term;
    private long index;
    private long hash;

    AcknowledgedTail(ServerView view) {
        this.view = view;
    }

    /**
     * Stops checking if the restart lost the acknowledged entry: {@link StartRules} has already judged that loss. If
     * the entry survived, the follower must still keep it.
     */
    void onStart() {
        if (!view.log.has(index, hash)) {
            index = 0;
        }
    }

    void onSent(AppendEntriesAccepted reply) {
        if (reply.term() == view.term && (reply.term() != term || reply.matchIndex() > index)) {
            term = reply.term();
            index = reply.matchIndex();
            hash = view.log.hashAt(Math.min(index, view.log.last()));
        }
    }

    /** Checks a Ready, whose entries have already been appended to the view's log. */
    void onReady(Ready ready) {
        if (index > 0 && ready.term() == term && (ready.lastIndex() < index || !view.log.has(index, hash))) {
            throw new Violation(
                    "D9",
                    view.id + " acknowledged entries up to " + index + " in term " + term
                            + " and no longer has them; its log ends at " + ready.lastIndex());
        }
    }
}
