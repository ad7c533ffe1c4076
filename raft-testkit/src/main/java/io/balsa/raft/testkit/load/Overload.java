package io.balsa.raft.testkit.load;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.load.Arrivals.Period;
import io.balsa.raft.testkit.load.LoadedGroup.Replica;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.SimulatedProcess;
import io.balsa.raft.testkit.world.World;

/**
 * Gives state machines a time per command, and offers more commands than one or all of them can apply. Commands are expensive, so that a
 * few hundred of them make an overload. The {@link HealthRules} hold throughout.
 */
public final class Overload {

    // In election timeouts.
    private static final int WARM_UP = 3;
    private static final int EQUAL_LOAD = 8;
    private static final int HAND_OVER = 15;
    private static final int FULL_SERVICE = 3;

    /** Three whole periods of the leader's own count, which may begin at any time, and after a backlog. */
    private static final int PROMPT_SERVICE = 5;

    /** A voter that was slow backs off for up to 480, and the leader then waits for up to 480 more (ADR 159). */
    private static final int LONGEST_PREFERRED_WAIT = 1000;

    private static final double USEFUL_SHARE = 0.8;

    private final LoadedGroup group;
    private final World world;
    private final RaftConfig config;
    private final Coverage coverage;
    private final Draws draws;
    private final long timeoutNanos;

    public Overload(LoadedGroup group, World world, Plan plan, Coverage coverage) {
        this.group = group;
        this.world = world;
        this.coverage = coverage;
        config = plan.config();
        draws = Draws.stream(plan.seed(), "overload");
        timeoutNanos = config.electionTimeout().toNanos();
    }

    /** Runs these faults under load. Service is not required meanwhile. */
    public void during(Runnable faults) {
        coverage.count(Counter.LOADS_WITH_FAULTS);
        if (draws.nextBoolean()) {
            slowDownAll(draws.logUniform(timeoutNanos / 50, timeoutNanos / 5));
        } else {
            SimulatedProcess any =
                    group.processes().get(draws.nextInt(group.processes().size()));
            group.leader().map(Replica::process).orElse(any).commandCost(drawSlowCostNanos());
        }
        Arrivals clients = startClients(draws.logUniform(timeoutNanos / 20, timeoutNanos / 4));
        faults.run();
        end(clients);
    }

    /** Checks the service of a group that has converged under this leader, and has neither faults nor other clients. */
    public void checkService(Replica current) {
        Replica leader = awaitPreferredLeader(current);
        if (draws.nextBoolean() && hasSuccessor(leader)) {
            checkSlowLeader(leader);
        } else {
            checkEqualLoad(leader);
        }
    }

    /** A leader that yields to a voter of higher priority during the load would look deposed by that load. */
    private Replica awaitPreferredLeader(Replica current) {
        Replica leader = current;
        for (int waited = 0; isOutranked(leader); waited++) {
            if (waited == LONGEST_PREFERRED_WAIT) {
                throw new Violation(
                        "O3",
                        "the load cannot start, because the leader on " + leader.process()
                                + " has not yielded to a voter of higher priority within " + waited
                                + " election timeouts");
            }
            group.advance(timeoutNanos);
            leader = group.leader().orElse(leader);
        }
        return leader;
    }

    private boolean isOutranked(Replica leader) {
        Membership membership = leader.node().status().membership();
        int priority = membership.priorityOf(leader.node().identity().node());
        return config.transferToPreferred()
                && group.replicas().stream()
                        .map(other -> other.node().identity().node())
                        .anyMatch(id -> membership.isVoter(id) && membership.priorityOf(id) > priority);
    }

    private boolean hasSuccessor(Replica leader) {
        return group.replicas().stream()
                .anyMatch(other -> !other.equals(leader)
                        && leader.node()
                                .status()
                                .membership()
                                .isVoter(other.node().identity().node()));
    }

    /** The leader first serves promptly. A leader that is slow as soon as it has replaced a slow leader rightly stays (ADR 123). */
    private void checkSlowLeader(Replica leader) {
        slowDownAll(draws.nextInt(2) * timeoutNanos / 200);
        long costNanos = drawSlowCostNanos();
        Arrivals clients = startClients(costNanos / draws.between(3, 6));
        group.advance(PROMPT_SERVICE * timeoutNanos);
        if (!leader.node().status().isLeader()) {
            throw new Violation("O2", "the leader on " + leader.process() + " was deposed before it became slow");
        }
        leader.process().commandCost(costNanos);
        group.advance(HAND_OVER * timeoutNanos);
        Period period = clients.measure(FULL_SERVICE);
        group.advance(Arrivals.DEADLINE_TIMEOUTS * timeoutNanos);
        if (period.writes().inTime < period.writes().sent) {
            throw new Violation(
                    "O2",
                    "only " + period.writes() + " writes meet their deadline, " + HAND_OVER
                            + " election timeouts after the leader on " + leader.process() + " became slow");
        }
        coverage.count(Counter.SLOW_LEADERS_REPLACED);
        end(clients);
    }

    private void checkEqualLoad(Replica leader) {
        long term = leader.node().status().term();
        long costNanos = draws.logUniform(timeoutNanos / 25, timeoutNanos / 8);
        slowDownAll(costNanos);
        Arrivals clients = startClients(costNanos / draws.logUniform(2, 6));
        group.advance(WARM_UP * timeoutNanos);
        Period period = clients.measure(EQUAL_LOAD);
        group.advance(Arrivals.DEADLINE_TIMEOUTS * timeoutNanos);
        RaftStatus status = leader.node().status();
        if (!status.isLeader() || status.term() != term) {
            throw new Violation("O3", "equal load on all nodes deposed the leader on " + leader.process());
        }
        if (period.reads().inTime < period.reads().sent) {
            throw new Violation("O3", "only " + period.reads() + " reads meet their deadline under equal load");
        }
        coverage.count(Counter.EQUAL_LOADS);
        if (!config.maxQueueDelay().isZero()) {
            requireUsefulWrites(period, EQUAL_LOAD * timeoutNanos / costNanos);
        }
        end(clients);
    }

    private void requireUsefulWrites(Period period, long capacity) {
        if (period.writes().inTime < USEFUL_SHARE * capacity) {
            throw new Violation(
                    "O4", "only " + period.writes() + " writes meet their deadline, but the capacity is " + capacity);
        }
        coverage.count(Counter.LOADS_SHED);
    }

    private long drawSlowCostNanos() {
        return draws.logUniform(timeoutNanos / 5, timeoutNanos / 2);
    }

    private void slowDownAll(long costNanos) {
        group.processes().forEach(process -> process.commandCost(costNanos));
    }

    private Arrivals startClients(long meanGapNanos) {
        world.log("clients", () -> "write every " + meanGapNanos / 1e6 + " ms");
        Arrivals clients = new Arrivals(group, world, config, draws, coverage);
        clients.start(meanGapNanos);
        return clients;
    }

    private void end(Arrivals clients) {
        clients.stop();
        slowDownAll(0);
    }
}
