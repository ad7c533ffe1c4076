package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.EntryKind;
import java.util.Arrays;
import java.util.Objects;

/**
 * A proposal that a follower forwards to the leader. Its command is sent again, under a new id, only after a refusal.
 * Otherwise the command could be committed twice.
 *
 * @param term the leader's term as the follower knows it; the proposal may be appended only in this term
 * @param id identifies the proposal in the reply
 * @param kind {@link EntryKind#COMMAND} or {@link EntryKind#SESSION}
 * @param command the payload; must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // compared by content
public record ForwardedProposal(long term, NodeId from, NodeId to, ForwardId id, EntryKind kind, byte[] command)
        implements NodeMessage {

    @Override
    public boolean equals(Object other) {
        return other instanceof ForwardedProposal that
                && term == that.term
                && from.equals(that.from)
                && to.equals(that.to)
                && id.equals(that.id)
                && kind == that.kind
                && Arrays.equals(command, that.command);
    }

    @Override
    public int hashCode() {
        return Objects.hash(term, from, to, id, kind, Arrays.hashCode(command));
    }

    @Override
    public String toString() {
        return "ForwardedProposal[term=" + term + ", from=" + from + ", to=" + to + ", id=" + id + ", " + kind + " of "
                + command.length + " bytes]";
    }
}
