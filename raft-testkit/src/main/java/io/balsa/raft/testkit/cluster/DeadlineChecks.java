package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Checks that deadlines pass without client traffic in a recovered cluster, even if its leader keeps changing (T3). */
final class DeadlineChecks {

    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1_000 * MILLISECOND;

    /** Longer than any timer of the {@link TimerClient}, so that the check's own deadline is the last. */
    private static final long MIN_DELAY_MILLIS = 8_500;

    private static final long MIN_TENURE_NANOS = 2_500 * MILLISECOND;

    /** A new leader may have to commit an entry before it counts time. */
    private static final long UNCOUNTED_MILLIS = 500;

    private final ClusterRun run;
    private final TimerClient client;
    private final Draws draws;
    private final long boundNanos;

    DeadlineChecks(ClusterRun run, TimerClient client) {
        this.run = run;
        this.client = client;
        draws = Draws.stream(run.plan().seed(), "deadlines");
        boundNanos = LivenessPhase.BOUND_IN_TIMEOUTS * run.plan().electionTimeoutMaxNanos();
    }

    void run(TimeRollout rollout) {
        if (!rollout.finish(boundNanos)) {
            if (run.nemesis().supervisor().startable().size() < run.servers().size()) {
                return; // an activation needs every member
            }
            throw new Violation("T3", "the level of log time cannot be activated");
        }
        run.clients().forEach(SimulatedClient::stop);
        run.advanceUntil(() -> run.servers().stream().noneMatch(SimulatedServer::isStalled), boundNanos);
        long delayMillis = MIN_DELAY_MILLIS + draws.nextInt(2_000);
        long index = setTimers(delayMillis);
        BooleanSupplier passed = () -> run.servers().stream()
                .anyMatch(server ->
                        server.timers().filter(own -> own.isIdleAfter(index)).isPresent());
        if (draws.nextBoolean()) {
            requireOnTime(delayMillis, passed);
        } else {
            requireDespiteElections(delayMillis, passed);
        }
        run.clients().forEach(SimulatedClient::start);
    }

    /** Returns the index of the command. */
    private long setTimers(long delayMillis) {
        for (long end = run.world().nowNanos() + boundNanos; run.world().nowNanos() < end; run.advance(SECOND / 5)) {
            CompletableFuture<Applied> result = client.setTimers(awaitLeader(), delayMillis, client.randomCount());
            if (run.advanceUntil(result::isDone, boundNanos) && !result.isCompletedExceptionally()) {
                return result.join().index();
            }
        }
        throw new Violation("L2", "the recovered cluster sets no timer");
    }

    private RaftNode awaitLeader() {
        run.advanceUntil(() -> run.nemesis().leader().isPresent(), boundNanos);
        return run.nemesis()
                .leader()
                .flatMap(SimulatedServer::node)
                .orElseThrow(() -> new Violation("L1", "the recovered cluster elects no leader"));
    }

    /** Under one leader, only a slow clock and the commits of a few entries may delay the deadline. */
    private void requireOnTime(long delayMillis, BooleanSupplier passed) {
        int leaders = run.oracle().leaders();
        long nanos = delayMillis * MILLISECOND * 11 / 10 + 2 * SECOND;
        if (run.advanceUntil(passed, nanos)) {
            run.coverage().count(Counter.IDLE_DEADLINES);
        } else if (leaders == run.oracle().leaders() || !run.advanceUntil(passed, boundNanos)) {
            throw new Violation("T3", "a deadline in " + delayMillis + " ms has not passed in an idle cluster");
        }
    }

    /** Each leader stays for less than the delay, but for long enough to count at least a second. */
    private void requireDespiteElections(long delayMillis, BooleanSupplier passed) {
        int leaders = run.oracle().leaders();
        for (long round = 0; round < delayMillis / 1000 + 4; round++) {
            long term = awaitLeader().status().term();
            long beforeMillis = appendedMillis(term);
            long tenureNanos = draws.between(MIN_TENURE_NANOS, 4 * SECOND);
            if (run.advanceUntil(passed, tenureNanos)) {
                run.coverage()
                        .count(Counter.DEADLINES_ACROSS_ELECTIONS, run.oracle().leaders() > leaders ? 1 : 0);
                return;
            }
            RaftNode leader = awaitLeader();
            boolean stayed = leader.status().term() == term;
            // An election that is not planned would leave only the idle entries.
            if (stayed && appendedMillis(term) == 0) {
                throw new Violation("T3", "the idle leader of term " + term + " records no time before the deadline");
            }
            if (transferLeadership(leader) && stayed && !passed.getAsBoolean()) {
                requireRecorded(appendedMillis(term) - beforeMillis, tenureNanos / MILLISECOND);
            }
        }
        throw new Violation("T3", "a deadline in " + delayMillis + " ms does not pass while leaders change");
    }

    private long appendedMillis(long term) {
        return run.oracle().time().appendedMillis(term);
    }

    /** The leader's clock may be a tenth slower than true time. */
    private static void requireRecorded(long recordedMillis, long ledMillis) {
        if (recordedMillis < ledMillis * 9 / 10 - UNCOUNTED_MILLIS) {
            throw new Violation(
                    "T3", "a leader has recorded " + recordedMillis + " of " + ledMillis + " ms before its transfer");
        }
    }

    /** Returns whether the transfer has succeeded. */
    private boolean transferLeadership(RaftNode leader) {
        List<NodeId> voters = List.copyOf(leader.status().membership().voters());
        CompletableFuture<?> transfer = leader.transferLeadership(
                voters.get(draws.nextInt(voters.size())).value());
        return run.advanceUntil(transfer::isDone, boundNanos) && !transfer.isCompletedExceptionally();
    }
}
