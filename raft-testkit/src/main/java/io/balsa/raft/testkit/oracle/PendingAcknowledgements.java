package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.AfterSync;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks the entries that each unsent acknowledgement refers to: those in the log when the core produced the reply. If
 * a later write of the same sync has replaced them, the reply must not be sent (D3), even where it would be harmless.
 */
final class PendingAcknowledgements {

    private record Acknowledgement(NodeId leader, long term, long index, long hash) {

        boolean matches(AppendEntriesAccepted reply) {
            return index == reply.matchIndex() && term == reply.term() && leader.equals(reply.to());
        }
    }

    private static final int MAX_PENDING = 1 << 8; // bounded, because dropped replies are not reported

    private final Deque<Acknowledgement> pending = new ArrayDeque<>();

    void clear() {
        pending.clear();
    }

    /** Records the replies of a Ready. The log already includes its entries. */
    void onReady(Ready ready, LogMirror log) {
        for (AfterSync message : ready.messagesAfterSync()) {
            if (message instanceof AppendEntriesAccepted reply && reply.matchIndex() <= log.last()) {
                pending.addLast(new Acknowledgement(
                        reply.to(), reply.term(), reply.matchIndex(), log.hashAt(reply.matchIndex())));
            }
        }
        while (pending.size() > MAX_PENDING) {
            pending.removeFirst();
        }
    }

    /** Checks a reply as it is sent. */
    void requireOnDisk(AppendEntriesAccepted reply, StoreView store) {
        for (Acknowledgement acknowledgement : pending) {
            if (acknowledgement.matches(reply)) {
                if (!store.isWritten(acknowledgement.index, acknowledgement.hash)) {
                    throw new Violation("D3", reply + " but different entries are on disk");
                }
                Acknowledgement dropped;
                do {
                    dropped = pending.removeFirst();
                } while (!dropped.matches(reply));
                return;
            }
        }
    }
}
