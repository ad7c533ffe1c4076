package io.balsa.raft.testkit.membership;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import java.time.Duration;
import java.util.stream.IntStream;

/**
 * The configuration that all nodes of a run share. Nodes 1 to {@code initial} are the initial members.
 *
 * @param nodes the number of nodes, including the initial members
 * @param voters the policy's target, which may be below the number of initial members
 * @param ineligible the node that the policy must not promote; 0 if there is none
 * @param timed whether the state machine sets timers
 */
record Template(
        int initial,
        int nodes,
        int voters,
        long replaceAfterNanos,
        long removeAfterNanos,
        int ineligible,
        int driftPpm,
        boolean timed,
        RaftConfig config) {

    static final long MILLISECOND = 1_000_000;
    static final long TIMEOUT = 400 * MILLISECOND;

    static Template draw(Draws draws) {
        int initial = draws.chance(0.7) ? 3 : 5;
        int nodes = initial + draws.nextInt(5);
        long replaceAfter = draws.between(2 * TIMEOUT, 6 * TIMEOUT);
        RaftConfig config = RaftConfig.builder()
                .memoryBudget(Plan.MEMORY_BUDGET)
                .electionTimeout(Duration.ofNanos(TIMEOUT))
                .heartbeatInterval(Duration.ofNanos(TIMEOUT / 4))
                .catchUpTimeout(Duration.ofNanos(10 * TIMEOUT))
                .preVote(draws.chance(0.7))
                .leaseReads(draws.nextBoolean())
                .maxClockDrift(0.05)
                .pipelining(new PipelineConfig(4, 1 + draws.nextInt(8)))
                .snapshots(SnapshotConfig.builder()
                        .everyEntries(draws.nextInt(3) * 12L)
                        .trailingEntries(draws.nextInt(2) * 4L)
                        .build())
                .build();
        return new Template(
                initial,
                nodes,
                draws.chance(0.5) ? initial : 3 + 2 * draws.nextInt(3),
                replaceAfter,
                replaceAfter + draws.between(0, 8 * TIMEOUT),
                draws.chance(0.4) ? 1 + draws.nextInt(nodes) : 0,
                draws.nextInt(2) * 20_000,
                draws.chance(0.2),
                config);
    }

    /** Three voters, and perhaps a spare. */
    static Template drawSmall(Draws draws) {
        Template any = draw(draws);
        return new Template(
                /* initial= */ 3,
                /* nodes= */ draws.chance(0.4) ? 4 : 3,
                /* voters= */ 3,
                any.replaceAfterNanos,
                any.removeAfterNanos,
                /* ineligible= */ 0,
                any.driftPpm,
                /* timed= */ false,
                any.config);
    }

    static Member member(int id) {
        return Member.of(id, SimulatedNetwork.address(id, 0));
    }

    Membership initialMembership() {
        return Membership.ofVoters(
                IntStream.rangeClosed(1, initial).mapToObj(Template::member).toList());
    }

    boolean isEligible(NodeId id) {
        return id.value() != ineligible;
    }

    MembershipPolicy policy() {
        return MembershipPolicy.voters(voters)
                .replaceAfter(Duration.ofNanos(replaceAfterNanos))
                .removeAfter(Duration.ofNanos(removeAfterNanos))
                .eligible(member -> isEligible(member.id()));
    }

    /** The shortest true time in which a node's clock can advance by this much. */
    long shortest(long nanos) {
        return (long) (nanos / (1 + driftPpm / 1e6));
    }

    @Override
    public String toString() {
        return initial + " initial members of " + nodes + " nodes, " + voters + " voters wanted, replace after "
                + replaceAfterNanos / MILLISECOND + " ms, remove after " + removeAfterNanos / MILLISECOND
                + " ms, ineligible " + ineligible + ", PreVote " + config.preVote() + (timed ? ", timed" : "");
    }
}
