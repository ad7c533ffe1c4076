package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.identity.StoreOrigin;
import io.balsa.raft.storage.StoredState;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The encoding of a {@link StoreOrigin} in the node's own member of the stored initial membership (ADR 25). Every storage keeps that
 * membership, and earlier releases read it without harm. The member's store id field holds one of these values:
 *
 * <ul>
 *   <li>0, if an earlier release created the store;
 *   <li>the store's own id, which marks it as created empty;
 *   <li>the id of a history that the store has heard of while it was empty, which marks it too.
 * </ul>
 *
 * <p>A store that was created to join is absent from its initial membership, and is marked by that. That membership only lists
 * contacts, so the store keeps the id of the history that it has met or copies in the field of the first contact.
 */
public final class StoreMark {

    private StoreMark() {}

    public static StoreOrigin read(StoredState stored) {
        NodeId self = stored.identity().node();
        Membership initial = stored.initialMembership();
        long value = initial.storeOf(holder(initial, self));
        return new StoreOrigin(
                !initial.contains(self) || value != 0,
                value == stored.identity().storeId() ? 0 : value);
    }

    /** The initial membership to store for this origin. */
    public static Membership write(Membership initial, NodeIdentity self, StoreOrigin origin) {
        long mark = origin.marked() ? self.storeId() : 0;
        return with(initial, self.node(), origin.heardOf() != 0 ? origin.heardOf() : mark);
    }

    /** A stored initial membership without the origin. */
    public static Membership strip(Membership stored, NodeId self) {
        return with(stored, self, 0);
    }

    private static Membership with(Membership initial, NodeId self, long value) {
        NodeId holder = holder(initial, self);
        if (initial.storeOf(holder) == value) {
            return initial;
        }
        SortedMap<NodeId, Member> members = new TreeMap<>(initial.members());
        members.computeIfPresent(holder, (_, member) -> member.withStore(value));
        return new Membership(members, initial.voters(), initial.outgoingVoters(), initial.learners());
    }

    private static NodeId holder(Membership initial, NodeId self) {
        return initial.contains(self) ? self : initial.members().firstKey();
    }
}
