package io.balsa.raft.internal.runtime.health;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.text.Endpoint;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A sole voter's restart at an address that its membership does not list. No peer dials a sole voter, so nothing else
 * reveals the move until a second voter depends on that address (ADR 47).
 *
 * @param from the node's address in the membership that it started with
 * @param to the node's configured address
 * @param mayBeAlias whether the configuration gives new host names to this node and to another member, as when a team renames its servers
 */
public record Move(String from, String to, boolean mayBeAlias) {

    /**
     * Finds the move of a node that is or was the sole voter at its stored address. A configured address that the node once had is no
     * move: it is normal for that one to be outdated.
     *
     * @param history the memberships that the storage still has, from the initial one to the latest
     */
    public static Optional<Move> find(NodeParts parts, List<Membership> history) {
        Membership stored = history.getLast();
        NodeId self = parts.self();
        Optional<Member> configured = parts.initialMembership().member(self);
        if (configured.isEmpty()
                || !stored.contains(self)
                || parts.options().selfManaged().isPresent() // such a node states its address, and reports a difference
                || parts.options().addressOverrides().containsKey(self)) {
            return Optional.empty();
        }
        String from = stored.member(self).orElseThrow().address();
        String to = configured.get().address();
        List<NodeId> renamed = parts.initialMembership().members().values().stream()
                .filter(given -> differInHost(
                        given.address(), stored.member(given.id()).orElse(given).address()))
                .map(Member::id)
                .toList();
        Move move = new Move(from, to, renamed.contains(self) && renamed.size() > 1);
        boolean wasAlone = history.stream()
                .anyMatch(earlier -> earlier.voters().equals(Set.of(self)) && lists(earlier, self, move.from));
        boolean moved = wasAlone
                && history.stream().noneMatch(earlier -> lists(earlier, self, move.to))
                && new TransportChecks(parts.transport(), parts.config())
                        .addressProblem(configured.get())
                        .isEmpty();
        return moved ? Optional.of(move) : Optional.empty();
    }

    /** Whether the node's entry in a membership still has the old address. Any change of that address ends the move. */
    public boolean isMissingFrom(Member own) {
        return Endpoint.isSame(own.address(), from);
    }

    private static boolean lists(Membership membership, NodeId id, String address) {
        return membership
                .member(id)
                .filter(member -> oneLoopback(member.address()).equals(oneLoopback(address)))
                .isPresent();
    }

    private static boolean differInHost(String one, String other) {
        return !Endpoint.isSame(one, other) && portOf(one).equals(portOf(other));
    }

    private static Optional<Integer> portOf(String address) {
        return Endpoint.tryParse(address).map(Endpoint::port);
    }

    /** Other names are not resolved, because a lookup can block. */
    private static String oneLoopback(String address) {
        return portOf(address)
                .filter(port ->
                        Endpoint.isSame(address, "localhost:" + port) || Endpoint.isSame(address, "[::1]:" + port))
                .map(port -> Endpoint.canonical("127.0.0.1:" + port))
                .orElseGet(() -> Endpoint.canonical(address));
    }
}
