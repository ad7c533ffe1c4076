package io.balsa.raft.testkit.membership;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.scenario.DiskLosses;
import io.balsa.raft.testkit.scenario.DiskLosses.Origin;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Forms a new cluster, whose log is therefore not compacted, and lets it suffer {@link DiskLosses}. The survivor may be a spare. */
final class LostDisks implements DiskLosses.Servers {

    private static final long TIMEOUT = Template.TIMEOUT;

    private final Cluster cluster;
    private final Clients clients;
    private final Draws draws;
    private final Origin origin;

    LostDisks(Cluster cluster, Clients clients) {
        this.cluster = cluster;
        this.clients = clients;
        draws = cluster.draws("lost disks");
        origin = Origin.draw(draws);
    }

    /** Returns the survivor. */
    Machine strike() {
        form();
        int count = cluster.machines.size();
        Machine survivor = machine(count > cluster.template.initial() ? count : 1 + draws.nextInt(count));
        // While an initial member is down, no time is long enough for a bootstrap.
        long listening = survivor.isInitial() ? 0 : cluster.routes.addressing.reconnectTime.toNanos();
        new DiskLosses(this, draws, origin, count, survivor.number).run(listening + 10 * TIMEOUT);
        return survivor;
    }

    private void form() {
        if (origin == Origin.EXPLICIT) {
            cluster.explicitBootstrap = true;
            cluster.oracle.orElseThrow().expectExplicitBootstrap();
        }
        cluster.runsEarlierRelease = origin == Origin.UPGRADED;
        cluster.machines(Machine::isInitial).forEach(Machine::start);
        cluster.advance(TIMEOUT);
        if (origin == Origin.EXPLICIT) {
            await("the bootstrap", () -> succeeds(machine(1).node().membership().bootstrap()));
        }
        write();
        if (origin == Origin.UPGRADED) {
            await(
                    "the first entries",
                    () -> cluster.machines(Machine::isInitial).stream().allMatch(this::hasAll));
            cluster.runsEarlierRelease = false;
            cluster.machines.forEach(Machine::crash);
            cluster.machines(Machine::isInitial).forEach(Machine::start);
            retry("the activation", leader -> leader.node().features().activate(new Levels(2, 1)));
        }
        cluster.machines.forEach(Machine::start);
        write();
        await(
                "all nodes to catch up",
                () -> cluster.machines.stream()
                        .allMatch(machine -> hasAll(machine)
                                && Faults.hasCommittedStoreIds(machine)
                                && machine.node().historyId().isPresent()));
    }

    private boolean hasAll(Machine machine) {
        return machine.isUp()
                && Math.min(machine.core().durableIndex(), machine.core().commitIndex())
                        >= cluster.oracle.orElseThrow().committed();
    }

    private void write() {
        for (int count = 1 + draws.nextInt(3); count > 0; count--) {
            retry("a write", clients::write);
        }
    }

    private void retry(String what, Function<Machine, CompletableFuture<?>> request) {
        await(what, () -> cluster.leader().map(request).filter(this::succeeds).isPresent());
    }

    private boolean succeeds(CompletableFuture<?> result) {
        await("a result", result::isDone);
        return !result.isCompletedExceptionally();
    }

    private void await(String what, BooleanSupplier condition) {
        long deadline = cluster.world.nowNanos() + cluster.routes.addressing.extraListeningNanos() + 200 * TIMEOUT;
        while (!condition.getAsBoolean()) {
            if (cluster.world.nowNanos() > deadline) {
                throw new Violation("H2", "waited too long for " + what);
            }
            cluster.advance(TIMEOUT / 4);
        }
    }

    private Machine machine(int id) {
        return cluster.machines.get(id - 1);
    }

    @Override
    public void start(int id) {
        machine(id).start();
    }

    @Override
    public void crash(int id) {
        machine(id).crash();
    }

    @Override
    public void wipe(int id) {
        machine(id).wipe();
    }

    @Override
    public Optional<RaftNode> node(int id) {
        return Optional.of(machine(id)).filter(Machine::isUp).map(Machine::node);
    }

    @Override
    public void advance(long nanos) {
        cluster.advance(nanos);
    }

    @Override
    public void onMajorityWiped(boolean duringCopy) {
        cluster.count(Seen.ALL_BUT_ONE_WIPED);
        if (duringCopy) {
            cluster.count(Seen.WIPE_DURING_COPY);
        }
    }
}
