package io.balsa.raft.internal.runtime.health;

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
import java.util.stream.Stream;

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
            Member earlier = byAddress.putIfAbsent(socketOf(member), member);
            if (earlier != null) {
                problems.add("nodes " + earlier.id().value() + " and "
                        + member.id().value() + " have the same address " + member.address());
            }
        }
        return List.copyOf(problems);
    }

    /** Whether a member's host is neither {@code localhost} nor a loopback IP. No name is resolved. */
    public boolean leaveLoopback(Collection<Member> members) {
        return apply
                && members.stream()
                        .filter(member -> Endpoint.tryParse(member.address()).isPresent())
                        .anyMatch(member -> !socketOf(member).matches("(127(\\.\\d+){3}|(0:){7}1):\\d+"));
    }

    /** Whether a node that states its own address has a member's id at another address, or its address under another id. */
    public boolean contradicts(Member stated, Member member) {
        if (stated.id().equals(member.id())) {
            return !Endpoint.isSame(stated.address(), member.address());
        }
        return apply
                ? socketOf(stated).equals(socketOf(member))
                : stated.address().equals(member.address());
    }

    /** Gives each address of a change the spelling that it already has in the membership, because the core compares text. */
    public MembershipChange respelled(MembershipChange change, Membership inEffect) {
        if (!apply) {
            return change;
        }
        List<Member> known = new ArrayList<>(inEffect.members().values());
        List<Member> staying = new ArrayList<>(known);
        staying.removeIf(member -> change.steps().stream().anyMatch(step -> vacates(step, member)));
        List<MembershipChange.Step> steps = new ArrayList<>();
        for (MembershipChange.Step step : change.steps()) {
            if (step instanceof MembershipChange.Add add) {
                Member added = add.member();
                Member spelled =
                        added.withAddress(ownSpelling(added, inEffect).orElseGet(() -> claim(added, known, staying)));
                steps.add(new MembershipChange.Add(spelled, add.asVoter()));
            } else if (step instanceof MembershipChange.Alter alter
                    && ownSpelling(alter.member(), inEffect).isEmpty()) {
                steps.add(
                        new MembershipChange.Alter(alter.member().withAddress(claim(alter.member(), known, staying))));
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

    private static boolean vacates(MembershipChange.Step step, Member member) {
        return step.equals(new MembershipChange.Remove(member.id()))
                || (step instanceof MembershipChange.Alter alter
                        && alter.member().id().equals(member.id())
                        && !Endpoint.isSame(alter.member().address(), member.address()));
    }

    /**
     * Adds a member to both lists, and returns the first spelling of its address among the known ones. It takes another host name
     * only from a member that stays at that socket, so the core refuses the change and never stores that name.
     */
    private static String claim(Member member, List<Member> known, List<Member> staying) {
        known.add(member);
        Member first = Stream.concat(
                        staying.stream()
                                .filter(other -> !other.id().equals(member.id())
                                        && socketOf(other).equals(socketOf(member))),
                        known.stream().filter(other -> Endpoint.isSame(other.address(), member.address())))
                .findFirst()
                .orElseThrow();
        staying.add(member.withAddress(first.address()));
        return first.address();
    }

    /** The canonical address, with {@code localhost} as 127.0.0.1. Another process can listen at that port of {@code [::1]}. */
    private static String socketOf(Member member) {
        String canonical = Endpoint.canonical(member.address());
        return canonical.startsWith("localhost:") ? "127.0.0.1" + canonical.substring("localhost".length()) : canonical;
    }
}
