package io.balsa.raft.internal.host;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.transport.Transport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Merges the groups' peer lists into the transport's. While groups disagree about an address, as during a move, the address that
 * most of them name is used. An address that no group has a voter at may be mistyped: it yields to a voter's and, while the host
 * cannot be reached, to a newer one. A host has a standing link if any group needs one. Thread-safe.
 */
final class PeerDirectory {

    /** One group's members, and those of them to which the group needs no standing link. */
    record Listing(Collection<Member> members, Set<NodeId> onDemand) {}

    /** How many groups name each address of one host. */
    private static final class Addresses {
        private final SortedMap<String, Integer> all = new TreeMap<>();
        private final SortedMap<String, Integer> proven = new TreeMap<>(); // by a member whose store is known
        private String correction = "";
        private int standing; // the groups that need a standing link

        void count(Member member, int change) {
            add(all, member.address(), change);
            add(proven, member.address(), member.storeId() == 0 ? 0 : change);
        }

        private static void add(Map<String, Integer> counts, String address, int change) {
            if (counts.merge(address, change, Integer::sum) == 0) {
                counts.remove(address);
            }
        }

        boolean has(String address) {
            return all.containsKey(address) || all.keySet().stream().anyMatch(known -> Endpoint.isSame(known, address));
        }

        boolean disagree() {
            return all.keySet().stream().anyMatch(known -> !Endpoint.isSame(known, all.firstKey()));
        }

        String choose() {
            if (proven.isEmpty() && all.containsKey(correction)) {
                return correction;
            }
            return Collections.max((proven.isEmpty() ? all : proven).entrySet(), Map.Entry.comparingByValue())
                    .getKey();
        }
    }

    private final NodeId self;
    private final Transport transport;
    private final Predicate<NodeId> isLive;
    private final SortedMap<NodeId, Addresses> uses = new TreeMap<>();
    private List<Member> announced = List.of();
    private boolean closed;
    private volatile List<NodeId> peers = List.of();
    private volatile List<NodeId> hosts = List.of();
    private volatile List<NodeId> linked = List.of();
    private volatile Set<NodeId> onDemand = Set.of();

    PeerDirectory(NodeId self, Transport transport, Predicate<NodeId> isLive) {
        this.self = self;
        this.transport = transport;
        this.isLive = isLive;
    }

    /** One group has replaced these members, which may include this host. */
    void replace(Collection<Member> before, Collection<Member> after) {
        replace(new Listing(before, Set.of()), new Listing(after, Set.of()));
    }

    void replace(Listing before, Listing after) {
        List<Member> unreached = new ArrayList<>();
        for (Member member : after.members()) {
            if (!isLive.test(member.id())) {
                unreached.add(member);
            }
        }
        replace(before, after, unreached);
    }

    private synchronized void replace(Listing before, Listing after, List<Member> unreached) {
        for (Member member : unreached) {
            Addresses known = uses.get(member.id());
            if (known != null && !known.has(member.address())) {
                known.correction = member.address();
            }
        }
        boolean mayChange = false;
        for (Member member : after.members()) {
            mayChange |= count(member, after, 1);
        }
        for (Member member : before.members()) {
            mayChange |= count(member, before, -1);
        }
        if (mayChange) {
            announce();
        }
    }

    private void announce() {
        List<Member> chosen = new ArrayList<>();
        uses.forEach((id, addresses) -> chosen.add(new Member(id, addresses.choose())));
        Set<NodeId> unneeded = uses.entrySet().stream()
                .filter(host -> host.getValue().standing == 0)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
        if (closed || (chosen.equals(announced) && unneeded.equals(onDemand))) {
            return;
        }
        chosen.stream()
                .filter(member -> member.id().equals(self) && !announced.contains(member))
                .forEach(own -> transport.advertise(own.address()));
        announced = chosen;
        List<Member> others =
                chosen.stream().filter(member -> !member.id().equals(self)).toList();
        peers = others.stream().map(Member::id).toList();
        hosts = List.copyOf(uses.keySet());
        linked = peers.stream().filter(peer -> !unneeded.contains(peer)).toList();
        onDemand = unneeded;
        transport.connectOnDemand(unneeded);
        transport.members(others);
    }

    /** Returns whether the host's link may have changed. Its address has not if all groups agree on it, before and after. */
    private boolean count(Member member, Listing listing, int change) {
        Addresses addresses = uses.computeIfAbsent(member.id(), _ -> new Addresses());
        int before = addresses.all.size();
        boolean wasStanding = addresses.standing > 0;
        addresses.count(member, change);
        addresses.standing += listing.onDemand().contains(member.id()) ? 0 : change;
        if (addresses.all.isEmpty()) {
            uses.remove(member.id());
        }
        return before != 1 || addresses.all.size() != 1 || wasStanding != (addresses.standing > 0);
    }

    /** Whether a running group names each of these hosts. */
    synchronized boolean knowsAll(Collection<NodeId> ids) {
        return uses.keySet().containsAll(ids);
    }

    List<NodeId> peers() {
        return peers;
    }

    /** The hosts that a running group names, including this one. */
    List<NodeId> hosts() {
        return hosts;
    }

    /** The peers to which some group needs a standing link. */
    List<NodeId> linked() {
        return linked;
    }

    /** The other peers, in no particular order. */
    Set<NodeId> onDemand() {
        return onDemand;
    }

    /** Throws an {@link IllegalArgumentException} if the host's groups know this member only at other addresses. */
    synchronized void check(Member member) {
        Addresses addresses = uses.get(member.id());
        if (addresses != null && !addresses.has(member.address())) {
            throw new IllegalArgumentException("host " + member.id().value() + " has the address " + addresses.choose()
                    + " in other groups, not " + member.address());
        }
    }

    /**
     * Like {@link #check}, but accepts a new address for a host that is not a known voter and cannot be reached at its
     * present address.
     */
    void checkCorrectable(Member member) {
        if (isLive.test(member.id()) || isProven(member.id())) {
            check(member);
        }
    }

    private synchronized boolean isProven(NodeId host) {
        Addresses addresses = uses.get(host);
        return addresses != null && !addresses.proven.isEmpty();
    }

    /** One sentence for each host with several addresses. */
    synchronized List<String> conflicts() {
        return uses.entrySet().stream()
                .filter(host -> host.getValue().disagree())
                .map(host -> "groups disagree about the address of host "
                        + host.getKey().value() + ": " + host.getValue().all.keySet())
                .toList();
    }

    /** See {@link Transport#duplicateIds}. */
    List<String> duplicateIds() {
        return transport.duplicateIds();
    }

    /** Leaves the transport alone from now on. */
    synchronized void close() {
        closed = true;
        peers = List.of();
        hosts = List.of();
        linked = List.of();
    }
}
