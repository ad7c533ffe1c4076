package io.balsa.raft.internal.runtime.health;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.text.Endpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Compares the stored addresses with those the node was built with, for the log and for health. Thread-safe. */
public final class AddressReport {

    private AddressReport() {}

    public static void warnAtStart(NodeParts parts, RaftStatus status, Optional<Move> move) {
        List<String> warnings = problems(parts, status, move);
        unusableConfigured(parts, UnaryOperator.identity())
                .forEach(problem -> warnings.add(problem + "; correct the configured members"));
        for (NodeId id : parts.options().addressOverrides().keySet()) {
            if (!status.membership().contains(id)) {
                warnings.add("there is an address override for node " + id.value()
                        + ", which is not in the stored membership");
            }
        }
        warnings.forEach(warning -> parts.log().warn("{}", warning));
    }

    /** One line for each configured member whose address, after {@code overrides}, the transport cannot use. */
    public static List<String> unusableConfigured(NodeParts parts, UnaryOperator<Member> overrides) {
        Collection<Member> members = parts.initialMembership().members().values();
        if (members.size() == 1 && parts.initialMembership().contains(parts.self())) {
            return List.of(); // no peer dials a sole member, so a placeholder such as port 0 works
        }
        TransportChecks checks = new TransportChecks(parts.transport(), parts.config());
        List<String> problems = new ArrayList<>();
        for (Member member : members) {
            checks.addressProblem(overrides.apply(member)).ifPresent(problems::add);
        }
        return List.copyOf(problems);
    }

    /**
     * An ignored address counts only while no leader is known, because outdated bootstrap addresses are normal. A {@link Move} always
     * counts, unless it may be only another name.
     */
    static List<String> problems(NodeParts parts, RaftStatus status, Optional<Move> move) {
        List<String> problems = new ArrayList<>();
        TransportChecks checks = new TransportChecks(parts.transport(), parts.config());
        Collection<Member> members = status.membership().members().values();
        for (Member stored : members) {
            String override = parts.options().addressOverrides().get(stored.id());
            String given =
                    parts.initialMembership().member(stored.id()).orElse(stored).address();
            if (override != null) {
                if (!Endpoint.isSame(override, stored.address())
                        || checks.addressProblem(stored).isPresent()) {
                    problems.add("node " + stored.id().value() + " is reached at the override " + override
                            + ", not at its stored address " + stored.address()
                            + "; change its address in the membership, then remove the override");
                }
                continue;
            }
            if (members.size() > 1) {
                checks.addressProblem(stored)
                        .ifPresent(problem ->
                                problems.add(problem + "; change the address, override it, or remove the member"));
            }
            if (stored.id().equals(parts.self())
                    && move.isPresent()
                    && move.get().isMissingFrom(stored)
                    && (!move.get().mayBeAlias() || status.leader().isEmpty())) {
                problems.add("node " + stored.id().value() + " is configured at " + given
                        + ", but the membership lists it at " + stored.address()
                        + "; if it has moved, run 'readdress " + stored.id().value() + " " + given
                        + "' (changeAddress), and otherwise correct the configured address");
            } else if (status.leader().isEmpty() && !Endpoint.isSame(given, stored.address())) {
                problems.add("the configured address " + given + " of node "
                        + stored.id().value()
                        + " is ignored in favor of the stored address " + stored.address()
                        + "; if the node has moved, change its address in the membership or set an address override");
            }
        }
        return problems;
    }
}
