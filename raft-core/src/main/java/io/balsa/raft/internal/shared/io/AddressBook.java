package io.balsa.raft.internal.shared.io;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the address at which a transport dials each peer.
 *
 * <p>A peer has up to two addresses: the one in this node's membership and the one it advertises
 * ({@code Transport.advertise}). Either can be stale, because either node can have missed a membership change. The membership's address is
 * tried first, and each failure switches to the other one.
 *
 * <p>Thread-safe and deterministic. Holds all members and the {@value #MAX_NON_MEMBERS} non-members that were heard
 * from most recently.
 */
public final class AddressBook {

    /** How many peers outside the membership are remembered. */
    public static final int MAX_NON_MEMBERS = 64;

    private final Map<NodeId, String> membershipAddresses = new HashMap<>();
    private final Map<NodeId, String> advertised = new LinkedHashMap<>(); // least recently heard first
    private final Set<NodeId> membershipAddressFailed = new HashSet<>();

    /** Creates an empty address book. */
    public AddressBook() {}

    /** Replaces the addresses from the membership, as given to {@code Transport.members}. */
    public synchronized void members(Collection<Member> peers) {
        Map<NodeId, String> before = new HashMap<>(membershipAddresses);
        membershipAddresses.clear();
        peers.forEach(peer -> membershipAddresses.put(peer.id(), peer.address()));
        membershipAddressFailed.removeIf(peer -> !Objects.equals(before.get(peer), membershipAddresses.get(peer)));
        evictNonMembers();
    }

    /** Records the address that a peer advertises for itself. The caller must have authenticated the peer. */
    public synchronized void learn(NodeId peer, String address) {
        if (!address.equals(advertised.remove(peer))) {
            membershipAddressFailed.remove(peer); // the membership's address may work again, so try it first
        }
        advertised.put(peer, address);
        evictNonMembers();
    }

    /** Returns the address to dial next, or empty if the peer is unknown. */
    public synchronized Optional<String> addressOf(NodeId peer) {
        String address = membershipAddresses.get(peer);
        if (address == null || membershipAddressFailed.contains(peer)) {
            return Optional.ofNullable(advertised.getOrDefault(peer, address));
        }
        return Optional.of(address);
    }

    /** Records that the peer could not be reached at this address. */
    public synchronized void failed(NodeId peer, String address) {
        if (address.equals(membershipAddresses.get(peer))) {
            membershipAddressFailed.add(peer);
        } else if (address.equals(advertised.get(peer))) {
            membershipAddressFailed.remove(peer);
        }
    }

    /** Whether the last call of {@link #members} named this peer. */
    public synchronized boolean isMember(NodeId peer) {
        return membershipAddresses.containsKey(peer);
    }

    private void evictNonMembers() {
        if (advertised.size() > MAX_NON_MEMBERS) {
            List<NodeId> nonMembers =
                    advertised.keySet().stream().filter(peer -> !isMember(peer)).toList();
            nonMembers
                    .subList(0, Math.max(0, nonMembers.size() - MAX_NON_MEMBERS))
                    .forEach(advertised::remove);
        }
    }
}
