package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;
import java.util.Arrays;
import java.util.Objects;

/**
 * The leader's reply to a {@link ForwardedProposal}, once it has committed and applied the proposal.
 *
 * @param id the proposal's id
 * @param entry the proposal's position in the log
 * @param result the state machine's result; must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // compared by content
public record ForwardedResult(long term, NodeId from, NodeId to, ForwardId id, LogPosition entry, byte[] result)
        implements NodeMessage {

    @Override
    public boolean equals(Object other) {
        return other instanceof ForwardedResult that
                && term == that.term
                && from.equals(that.from)
                && to.equals(that.to)
                && id.equals(that.id)
                && entry.equals(that.entry)
                && Arrays.equals(result, that.result);
    }

    @Override
    public int hashCode() {
        return Objects.hash(term, from, to, id, entry, Arrays.hashCode(result));
    }

    @Override
    public String toString() {
        return "ForwardedResult[term=" + term + ", from=" + from + ", to=" + to + ", id=" + id + ", entry=" + entry
                + ", " + result.length + " bytes]";
    }
}
