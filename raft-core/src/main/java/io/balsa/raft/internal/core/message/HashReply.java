package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import java.util.Arrays;
import java.util.Objects;

/**
 * The reply to a {@link HashRequest}: the sender's hashes of the entries leading up to a checkpoint.
 *
 * @param incarnation changes whenever the sender restarts or its state is replaced; see {@link HashReport}
 * @param span the encoded hashes; must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // compared by content
public record HashReply(long term, NodeId from, NodeId to, long incarnation, byte[] span) implements NodeMessage {

    @Override
    public boolean equals(Object other) {
        return other instanceof HashReply that
                && term == that.term
                && from.equals(that.from)
                && to.equals(that.to)
                && incarnation == that.incarnation
                && Arrays.equals(span, that.span);
    }

    @Override
    public int hashCode() {
        return Objects.hash(term, from, to, incarnation, Arrays.hashCode(span));
    }

    @Override
    public String toString() {
        return "HashReply[term=" + term + ", from=" + from + ", to=" + to + ", incarnation=" + incarnation + ", "
                + span.length + " bytes]";
    }
}
