package io.balsa.raft.internal.shared.access;

import io.balsa.raft.cluster.NodeId;
import java.util.List;

/**
 * The entry at which a node has been paused for long, because it has thrown there and has no verdict (ADR 297).
 *
 * @param className the exception's class; empty if the skip setting has kept the entry from running
 * @param isStuck whether another node has shown the entry's success, so that no verdict will come
 * @param unvouchedTerms on the leader, the earlier terms whose leaders may have answered the entry. Only an operator can vouch for them
 * @param awaitedMembers on the leader, the members that reply, but have not promised
 */
public record OpenEntry(
        long index, String className, boolean isStuck, List<Long> unvouchedTerms, List<NodeId> awaitedMembers) {

    /** What has happened, and the remedy. */
    public String sentence() {
        String event = className.isEmpty()
                ? "this node is set to skip the entry at index " + index
                : "the state machine threw " + className + " at index " + index;
        if (isStuck) {
            return event + ", but another node has applied it; restart this node "
                    + (className.isEmpty() ? "without that setting" : "with a corrected build");
        }
        if (!unvouchedTerms.isEmpty()) {
            return event + ", and the earlier leader of term " + unvouchedTerms.getFirst()
                    + " may have acknowledged it; 'balsa doctor' says when 'balsa skip " + index + "' is safe";
        }
        return event + ", and its verdict waits for "
                + (awaitedMembers.isEmpty()
                        ? "the leader"
                        : "the members "
                                + awaitedMembers.stream().map(NodeId::value).toList());
    }
}
