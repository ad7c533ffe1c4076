package io.balsa.raft.explore;

import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Interns all messages that occur, and numbers them. */
final class Messages {

    private final List<Message> messages = new ArrayList<>();
    private final ItemHashes hashes;
    private final BitSet replies = new BitSet();
    private final Map<Message, Integer> numbers = new HashMap<>();

    Messages(List<Renaming> renamings) {
        hashes = new ItemHashes(renamings);
    }

    int size() {
        return messages.size();
    }

    Message get(int number) {
        return messages.get(number);
    }

    /** The hashes of all messages. */
    ItemHashes hashes() {
        return hashes;
    }

    int numberOf(Message message) {
        Message normalized = withoutRound(message);
        Integer known = numbers.putIfAbsent(normalized, messages.size());
        if (known != null) {
            return known;
        }
        replies.set(
                messages.size(),
                message instanceof RequestVoteReply
                        || message instanceof AppendEntriesAccepted
                        || message instanceof AppendEntriesRejected
                        || message instanceof HeartbeatReply);
        messages.add(normalized);
        hashes.add(renaming -> "message " + CanonicalText.of(normalized, renaming));
        return messages.size() - 1;
    }

    /**
     * Whether the message is a reply, which causes no further reply. Pre-vote replies are excluded, because their term
     * need not be the sender's current term.
     */
    boolean isReply(int number) {
        return replies.get(number);
    }

    static boolean isHeartbeat(Message message) {
        return message instanceof Heartbeat || message instanceof HeartbeatReply;
    }

    /** Heartbeat rounds matter only for reads, which are not explored; dropping them leaves fewer distinct messages. */
    private static Message withoutRound(Message message) {
        if (message instanceof Heartbeat heartbeat) {
            return new Heartbeat(heartbeat.term(), heartbeat.from(), heartbeat.to(), heartbeat.leaderCommit(), 1);
        }
        if (message instanceof HeartbeatReply reply) {
            return new HeartbeatReply(reply.term(), reply.from(), reply.to(), 1);
        }
        return message;
    }
}
