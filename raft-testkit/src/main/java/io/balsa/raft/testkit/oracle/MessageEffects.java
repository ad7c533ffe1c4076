package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.TimeoutNow;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks which durable state a received message changes (D8), for one server.
 *
 * <ul>
 *   <li>Any message of a later term, except PreVote, may raise the term to its own and clear the vote.
 *   <li>RequestVote may also set the vote, to its sender.
 *   <li>TimeoutNow and a granted PreVoteReply may start an election in the next term.
 *   <li>AppendEntries may change the log, which then ends with the request's last entry.
 * </ul>
 *
 * <p>A message of an earlier term changes nothing. A leader may append its own entries at any time.
 */
final class MessageEffects {

    /** The state that a core has written or will write. By log matching, the last position identifies the log. */
    record Durable(long term, Optional<NodeId> vote, long lastIndex, long lastTerm) {

        static Durable of(RaftCore core) {
            return new Durable(core.currentTerm(), core.votedFor(), core.lastIndex(), core.termAt(core.lastIndex()));
        }

        boolean votedFor(NodeId id) {
            return vote.isPresent() && vote.get().equals(id);
        }
    }

    private record Step(Message message, Durable before) {}

    private @Nullable Step unchecked;

    void clear() {
        unchecked = null;
    }

    /** The core is about to handle this input. */
    void onStep(RaftCore core, Input input) {
        checkLastStep(core);
        if (input instanceof Input.Received received) {
            unchecked = new Step(received.message(), Durable.of(core));
        }
    }

    void checkLastStep(RaftCore core) {
        if (unchecked != null) {
            check(unchecked.message, unchecked.before, Durable.of(core));
            unchecked = null;
        }
    }

    static void check(Message message, Durable before, Durable after) {
        if (!allowsTermAndVote(message, before, after) || !allowsLog(message, before, after)) {
            throw new Violation("D8", message + " changes " + before + " to " + after);
        }
    }

    private static boolean allowsTermAndVote(Message message, Durable before, Durable after) {
        if (after.term == before.term && after.vote.equals(before.vote)) {
            return true;
        }
        if (after.votedFor(message.to())) {
            boolean startsElection = (message instanceof TimeoutNow && message.term() == before.term)
                    || (message instanceof PreVoteReply reply && reply.granted());
            return startsElection && after.term == before.term + 1;
        }
        boolean hasNotVotedInTerm = after.term > before.term || (after.term == before.term && before.vote.isEmpty());
        return hasNotVotedInTerm
                && after.term == message.term()
                && !(message instanceof PreVote)
                && (after.vote.isEmpty() || (message instanceof RequestVote && after.votedFor(message.from())));
    }

    private static boolean allowsLog(Message message, Durable before, Durable after) {
        if (after.lastIndex == before.lastIndex && after.lastTerm == before.lastTerm) {
            return true;
        }
        if (message instanceof AppendEntries request && request.term() == after.term) {
            return !request.runs().isEmpty() && after.lastIndex == request.lastIndex();
        }
        return after.votedFor(message.to()) && after.lastTerm == after.term && after.lastIndex > before.lastIndex;
    }
}
