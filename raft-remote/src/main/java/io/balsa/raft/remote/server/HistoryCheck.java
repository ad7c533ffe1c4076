package io.balsa.raft.remote.server;

import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.remote.RequestRejectedException;
import io.balsa.raft.remote.RequestRejectedException.Reason;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.ResultWithHistory;
import java.util.HexFormat;
import java.util.Optional;

/** Compares the history that an item names with its group's (ADR 81). */
final class HistoryCheck {

    private HistoryCheck() {}

    /** Why this node must not run the item. Only a leader's refusal is final: another node may be behind, or left over. */
    static Optional<RuntimeException> refusal(RaftNode node, Item item) {
        if (item.history() == Item.UNBOUND || item.history() == Item.ASK || item.history() == historyOf(node)) {
            return Optional.empty();
        }
        RaftStatus status = node.status();
        long own = historyOf(node); // after the status: a node knows its id by the time it reports a commit
        if (own == item.history() || (own == Item.UNBOUND && status.commitIndex() > 0)) {
            return Optional.empty(); // below library level 2, some members may lack the id
        }
        if (!status.isLeader() || own == Item.UNBOUND) {
            return Optional.of(new NotLeaderException(status.isLeader() ? Optional.empty() : status.leader()));
        }
        return Optional.of(new RequestRejectedException(
                Reason.OTHER_HISTORY,
                "the request belongs to history " + HexFormat.of().toHexDigits(item.history())
                        + ", but the group has history " + HexFormat.of().toHexDigits(own)
                        + "; it was restored, forced or bootstrapped again, and earlier commands may be lost"));
    }

    /** The payload of the reply to a session request. */
    static byte[] payloadOf(RaftNode node, Item item, byte[] result) {
        return item.history() == Item.ASK ? new ResultWithHistory(historyOf(node), result).encode() : result;
    }

    private static long historyOf(RaftNode node) {
        Optional<String> id = node.historyId();
        return id.isPresent() ? HexFormat.fromHexDigitsToLong(id.get()) : Item.UNBOUND;
    }
}
