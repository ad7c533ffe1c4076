package io.balsa.raft.testkit.load;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.load.LoadedGroup.Replica;
import io.balsa.raft.testkit.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * Clients that do not wait for each other or for replies. They write to the leader at a given rate. Twice per election timeout they also
 * read from every replica and poll its health.
 */
final class Arrivals {

    /** A request is useful only if it succeeds within this many election timeouts. */
    static final int DEADLINE_TIMEOUTS = 3;

    /** Counts the requests of one period. */
    static final class Tally {
        int sent;
        int inTime;

        @Override
        public String toString() {
            return inTime + " of " + sent;
        }
    }

    /** The requests sent in one period. Their results are counted also after its end. */
    record Period(Tally writes, Tally reads) {}

    private final LoadedGroup group;
    private final World world;
    private final RaftConfig config;
    private final Draws draws;
    private final Coverage coverage;
    private final long timeoutNanos;
    private final Map<Replica, HealthRules> rules = new HashMap<>();
    private Period period = new Period(new Tally(), new Tally());
    private boolean stopped;

    Arrivals(LoadedGroup group, World world, RaftConfig config, Draws draws, Coverage coverage) {
        this.group = group;
        this.world = world;
        this.config = config;
        this.draws = draws;
        this.coverage = coverage;
        timeoutNanos = config.electionTimeout().toNanos();
    }

    void start(long meanGapNanos) {
        write(meanGapNanos);
        poll();
    }

    void stop() {
        stopped = true;
    }

    /** Advances time, and returns the requests that were sent meanwhile. */
    Period measure(int timeouts) {
        Period measured = new Period(new Tally(), new Tally());
        Period unmeasured = period;
        period = measured;
        group.advance(timeouts * timeoutNanos);
        period = unmeasured;
        return measured;
    }

    private void write(long meanGapNanos) {
        if (stopped) {
            return;
        }
        world.in(draws.between(1, 2 * meanGapNanos), () -> write(meanGapNanos));
        period.writes.sent++;
        group.leader()
                .ifPresent(leader -> track(group.write(leader.node()), period.writes, rulesOf(leader)::onWritten));
    }

    private void poll() {
        if (stopped) {
            return;
        }
        world.in(timeoutNanos / 2, this::poll);
        for (Replica replica : group.replicas()) {
            if (replica.process().pausedUntilNanos() <= world.nowNanos()) { // a paused process answers no poll
                HealthRules own = rulesOf(replica);
                world.log(replica.process(), () -> "is polled: " + own);
                own.poll(world.nowNanos());
                period.reads.sent++;
                track(read(replica), period.reads, own::onRead);
            }
        }
    }

    private CompletableFuture<?> read(Replica replica) {
        CompletableFuture<?> result = replica.node().read(ReadPolicy.LINEARIZABLE, () -> true);
        if (world.isTraced()) {
            String poll = "the read of the poll at " + world.nowNanos() / 1e9 + " s ";
            var _ = result.whenComplete((_, failure) -> world.log(
                    replica.process(), () -> poll + (failure == null ? "succeeds" : "fails: " + failure.getMessage())));
        }
        return result;
    }

    private HealthRules rulesOf(Replica replica) {
        return rules.computeIfAbsent(
                replica, added -> new HealthRules(added, config, timeoutNanos / 2, world.nowNanos(), coverage));
    }

    private void track(CompletableFuture<?> request, Tally tally, LongConsumer onSuccess) {
        long sentNanos = world.nowNanos();
        var _ = request.handle((_, failure) -> {
            if (failure == null) {
                tally.inTime += world.nowNanos() - sentNanos <= DEADLINE_TIMEOUTS * timeoutNanos ? 1 : 0;
                onSuccess.accept(sentNanos);
            }
            return failure == null;
        });
    }
}
