package io.balsa.raft.runtime.host;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.Transport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Merges the groups' peer lists into the transport's. While groups disagree about an address, as during a move, the address that
 * most of them name is used. An address that no group has a voter at may be mistyped: it yields to a voter's and, while the host
 * cannot be reached, to a newer one. Thread-safe.
 */
final class PeerDirectory {

    /** How many groups name each address of one host. */
    private static final class Addresses {
        private final SortedMap<String, Integer> all = new TreeMap<>();
        private final SortedMap<String, Integer> proven = new TreeMap<>(); // by a member whose store is known
        private String correction = "";

        void count(Member member, int change) {
            add(all, member.address(), change);
            add(proven, member.address(), member.storeId() == 0 ? 0 : change);
        }

        private static void add(Map<String, Integer> counts, String address, int change) {
            if (counts.merge(address, change, Integer::sum) == 0) {
                counts.remove(address);
            }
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

    PeerDirectory(NodeId self, Transport transport, Predicate<NodeId> isLive) {
        this.self = self;
        this.transport = transport;
        this.isLive = isLive;
    }

    /** One group has replaced these members, which may include this host. */
    void replace(Collection<Member> before, Collection<Member> after) {
        List<Member> unreached = new ArrayList<>();
        for (Member member : after) {
            if (!isLive.test(member.id())) {
                unreached.add(member);
            }
        }
        replace(before, after, unreached);
    }

    private synchronized void replace(Collection<Member> before, Collection<Member> after, List<Member> unreached) {
        for (Member member : unreached) {
            Addresses known = uses.get(member.id());
            if (known != null && !known.all.containsKey(member.address())) {
                known.correction = member.address();
            }
        }
        boolean mayChange = false;
        for (Member member : after) {
            mayChange |= count(member, 1);
        }
        for (Member member : before) {
            mayChange |= count(member, -1);
        }
        if (mayChange) {
            announce();
        }
    }

    private void announce() {
        List<Member> chosen = new ArrayList<>();
        uses.forEach((id, addresses) -> chosen.add(new Member(id, addresses.choose())));
        if (closed || chosen.equals(announced)) {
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
        transport.members(others);
    }

    /** Returns whether the host's address may have changed. It has not if all groups agree on it, before and after. */
    private boolean count(Member member, int change) {
        Addresses addresses = uses.computeIfAbsent(member.id(), id -> new Addresses());
        int before = addresses.all.size();
        addresses.count(member, change);
        if (addresses.all.isEmpty()) {
            uses.remove(member.id());
        }
        return before != 1 || addresses.all.size() != 1;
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

    /** Throws an {@link IllegalArgumentException} if the host's groups know this member only at other addresses. */
    synchronized void check(Member member) {
        Addresses addresses = uses.get(member.id());
        if (addresses != null && !addresses.all.containsKey(member.address())) {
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
                .filter(host -> host.getValue().all.size() > 1)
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
    }
}
