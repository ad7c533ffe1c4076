package io.balsa.raft.runtime.health;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.transport.Transport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rules for an address that enters a membership: it is no wildcard, and no other member has it (ADR 260). They do not apply to a
 * stored address, or to a transport whose addresses are opaque. Thread-safe.
 *
 * @param apply see {@link Transport#hasSocketAddresses}
 */
public record NewAddresses(boolean apply) {

    public static NewAddresses of(Transport transport) {
        return new NewAddresses(transport.hasSocketAddresses());
    }

    /** One line for each violation in a list of new members. */
    public List<String> problems(Collection<Member> members) {
        if (!apply) {
            return List.of();
        }
        List<String> problems = new ArrayList<>();
        Map<String, Member> byAddress = new HashMap<>();
        for (Member member : members) {
            if (Endpoint.tryParse(member.address()).filter(Endpoint::isWildcard).isPresent()) {
                problems.add("the address " + member.address() + " of node "
                        + member.id().value()
                        + " is a wildcard, which is only for listening; use the address at which its peers reach it");
            }
            Member earlier = byAddress.putIfAbsent(Endpoint.canonical(member.address()), member);
            if (earlier != null) {
                problems.add("nodes " + earlier.id().value() + " and "
                        + member.id().value() + " have the same address " + member.address());
            }
        }
        return problems;
    }

    /** Whether a node that states its own address has a member's id at another address, or its address under another id. */
    public boolean contradicts(Member stated, Member member) {
        boolean same = Endpoint.isSame(stated.address(), member.address());
        return stated.id().equals(member.id())
                ? !same
                : same && (apply || stated.address().equals(member.address()));
    }

    /** Gives each address of a change the spelling that it already has in the membership, because the core compares text. */
    public MembershipChange respelled(MembershipChange change, Membership inEffect) {
        if (!apply) {
            return change;
        }
        List<Member> known = new ArrayList<>(inEffect.members().values());
        List<MembershipChange.Step> steps = new ArrayList<>();
        for (MembershipChange.Step step : change.steps()) {
            if (step instanceof MembershipChange.Add add) {
                Member added = add.member();
                Member spelled = added.withAddress(ownSpelling(added, inEffect).orElseGet(() -> claim(added, known)));
                steps.add(new MembershipChange.Add(spelled, add.asVoter()));
            } else if (step instanceof MembershipChange.Alter alter
                    && ownSpelling(alter.member(), inEffect).isEmpty()) {
                steps.add(new MembershipChange.Alter(alter.member().withAddress(claim(alter.member(), known))));
            } else {
                steps.add(step);
            }
        }
        return new MembershipChange(steps, change.expectedIndex());
    }

    /** How the membership spells this member's address; empty if the address is new for the member. */
    static Optional<String> ownSpelling(Member member, Membership inEffect) {
        return inEffect.member(member.id())
                .map(Member::address)
                .filter(stored -> Endpoint.isSame(stored, member.address()));
    }

    /** Adds a member to the known ones, and returns the first spelling of its address among them. */
    private static String claim(Member member, List<Member> known) {
        known.add(member);
        return known.stream()
                .map(Member::address)
                .filter(address -> Endpoint.isSame(address, member.address()))
                .findFirst()
                .orElseThrow();
    }
}
