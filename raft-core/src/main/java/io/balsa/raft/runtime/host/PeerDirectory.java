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

/**
 * Merges the groups' peer lists into the transport's. While groups disagree about an address, as during a move, the address that
 * most of them name is used. Thread-safe.
 */
final class PeerDirectory {

    private final NodeId self;
    private final Transport transport;
    private final SortedMap<NodeId, SortedMap<String, Integer>> uses = new TreeMap<>();
    private List<Member> announced = List.of();
    private boolean closed;
    private volatile List<NodeId> peers = List.of();

    PeerDirectory(NodeId self, Transport transport) {
        this.self = self;
        this.transport = transport;
    }

    /** One group has replaced these members, which may include this host. */
    synchronized void replace(Collection<Member> before, Collection<Member> after) {
        after.forEach(member -> count(member, 1));
        before.forEach(member -> count(member, -1));
        List<Member> chosen = new ArrayList<>();
        uses.forEach((id, addresses) -> chosen.add(new Member(
                id,
                Collections.max(addresses.entrySet(), Map.Entry.comparingByValue())
                        .getKey())));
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
        transport.members(others);
    }

    private void count(Member member, int change) {
        SortedMap<String, Integer> addresses = uses.computeIfAbsent(member.id(), id -> new TreeMap<>());
        if (addresses.merge(member.address(), change, Integer::sum) == 0) {
            addresses.remove(member.address());
        }
        if (addresses.isEmpty()) {
            uses.remove(member.id());
        }
    }

    List<NodeId> peers() {
        return peers;
    }

    /** Throws an {@link IllegalArgumentException} if the host's groups know this member only at other addresses. */
    synchronized void check(Member member) {
        SortedMap<String, Integer> addresses = uses.get(member.id());
        if (addresses != null && !addresses.containsKey(member.address())) {
            throw new IllegalArgumentException("host " + member.id().value() + " has the address "
                    + addresses.firstKey() + " in other groups, not " + member.address());
        }
    }

    /** One sentence for each host with several addresses. */
    synchronized List<String> conflicts() {
        return uses.entrySet().stream()
                .filter(host -> host.getValue().size() > 1)
                .map(host -> "groups disagree about the address of host "
                        + host.getKey().value() + ": " + host.getValue().keySet())
                .toList();
    }

    /** Leaves the transport alone from now on. */
    synchronized void close() {
        closed = true;
        peers = List.of();
    }
}
