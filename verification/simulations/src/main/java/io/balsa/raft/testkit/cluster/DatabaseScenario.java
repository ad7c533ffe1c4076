package io.balsa.raft.testkit.cluster;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.Ledger;
import io.balsa.raft.testkit.world.MachineAdapter;
import io.balsa.raft.testkit.world.SimulatedDatabase;
import io.balsa.raft.testkit.world.Trace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Tests the database faults that other runs cannot inject, because the oracle would report the faults themselves as violations.
 *
 * <p>A node must refuse a database that does not match its log, and must leave that database unchanged (P3). A replica
 * whose data has diverged must be quarantined, which means that it serves no reads. The quarantine must survive
 * restarts. A rebuild must remove the diverged data, even if the local snapshot contains it (P4).
 */
final class DatabaseScenario {

    private final ScriptedRun cluster;
    private final Draws draws;
    private final Coverage coverage;
    private Runnable beforeCommit = () -> {};

    private record Replica(ScriptedRun.Store store, SimulatedDatabase database) {}

    DatabaseScenario(long seed, Optional<Trace> trace, Coverage coverage) {
        Plan plan = Plan.scripted(seed, config -> config.divergenceInterval(1).snapshots(SnapshotConfig.defaults()));
        cluster = new ScriptedRun(
                plan.withTraits(Set.of(Trait.SCRIPTED)), trace); // the scenario brings its own databases
        cluster.expectOtherHistories();
        draws = Draws.stream(seed, "database scenario");
        this.coverage = coverage;
    }

    void run() {
        checkMismatchesAreRefused();
        cluster.killAll();
        quarantineAndRebuild();
    }

    private void checkMismatchesAreRefused() {
        Replica original = newReplica(cluster.newStore(1, List.of(1)));
        writeAsSingleNode(original, 1);
        Replica unrelated = newReplica(cluster.newStore(1, List.of(1)));
        writeAsSingleNode(unrelated, 1);
        requireRefusal(new Replica(unrelated.store, original.database), "another store");

        Replica backup = newReplica(copyOf(original.store));
        int writes = 2 + draws.nextInt(4);
        writeAsSingleNode(original, writes);
        requireRefusal(new Replica(backup.store, original.database), "ahead of the log");

        writeAsSingleNode(backup, 1);
        writeAsSingleNode(backup, writes); // the same indexes in a later term
        requireRefusal(new Replica(backup.store, original.database), "contradicts the log");
    }

    private void writeAsSingleNode(Replica replica, int writes) {
        start(replica);
        for (int i = 0; i < writes; i++) {
            cluster.write("write " + draws.nextLong(), 1);
        }
        cluster.kill(1);
    }

    private ScriptedRun.Store copyOf(ScriptedRun.Store store) {
        ScriptedRun.Store copy = cluster.newStore(1, List.of(1));
        try {
            for (String name : store.disk().list()) {
                try (DiskFile from = store.disk().open(name);
                        DiskFile to = copy.disk().create(name)) {
                    to.writeAll(from.readAll(ByteBuffer.allocate((int) from.size()), 0), 0);
                    to.force();
                }
            }
            copy.disk().syncDirectory();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return copy;
    }

    private void requireRefusal(Replica mismatched, String reason) {
        int transactions = mismatched.database.size();
        try {
            start(mismatched);
        } catch (StorageException e) {
            if (!e.toString().contains(reason) || mismatched.database.size() != transactions) {
                throw new Violation("P3", "expected an unchanged database and a refusal for '" + reason + "': " + e, e);
            }
            coverage.count(Counter.DATABASES_REFUSED);
            return;
        }
        throw new Violation("P3", "a node started instead of refusing its database: " + reason);
    }

    private void quarantineAndRebuild() {
        List<Replica> replicas = Stream.of(1, 2, 3)
                .map(id -> newReplica(cluster.newStore(id, List.of(1, 2, 3))))
                .toList();
        replicas.forEach(this::start);
        cluster.write("before", 1, 2, 3);
        int id = cluster.awaitLeader(1, 2, 3).store().id() % 3 + 1;
        Replica victim = replicas.get(id - 1);
        cluster.get(id).journal().add("stray row");
        // This command has the same result on every node, so the nodes do not notice the stray row yet.
        cluster.write("hides the row", 1, 2, 3);
        if (draws.nextBoolean()) {
            cluster.awaitDone(cluster.get(id).node().snapshots().trigger()).join();
        }

        cluster.network().endFaults(); // a lost hash report would not be sent again in this scenario
        restartBeforeReport(victim);
        cluster.retryUntilDone(node -> node.propose(Journal.COUNT_COMMAND.getBytes(StandardCharsets.UTF_8)), 1, 2, 3);
        cluster.advance(10 * ScriptedRun.SECOND);
        require(isQuarantined(id), "a restart hid a divergence");

        cluster.killAll();
        start(victim);
        require(isQuarantined(id), "a restart lifted a quarantine");

        replicas.forEach(this::start);
        cluster.server(id).database().contents.requestRebuild();
        start(victim);
        cluster.advance(ScriptedRun.SECOND);
        require(!cluster.get(id).journal().contains("stray row"), "a rebuild kept diverged data");
        cluster.write("after", 1, 2, 3);
        require(!isQuarantined(id), "a rebuilt replica is still quarantined");
        coverage.count(Counter.DATABASES_QUARANTINED);
    }

    /**
     * Restarts the node after its database has committed the wrong result, but before the node has reported its hash of
     * results to the leader. After the restart, the node must read that hash from the database.
     */
    private void restartBeforeReport(Replica victim) {
        List<String> journal = cluster.get(victim.store.id()).journal();
        beforeCommit = () -> {
            if (journal.contains(Journal.COUNT_COMMAND)) {
                beforeCommit = () -> {};
                cluster.world().in(0, () -> start(victim));
            }
        };
    }

    private boolean isQuarantined(int id) {
        return cluster.awaitDone(cluster.get(id).node().read(ReadPolicy.LOCAL, () -> false))
                .exceptionally(failure -> Ledger.raftException(failure).orElseThrow() instanceof StateDivergedException)
                .join();
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new Violation("P4", message);
        }
    }

    private Replica newReplica(ScriptedRun.Store store) {
        return new Replica(store, new SimulatedDatabase(draws));
    }

    private void start(Replica replica) {
        UnaryOperator<StateMachine> durable = journal -> {
            SimulatedDatabase.Connection connection = replica.database.connect(journal, step -> beforeCommit.run());
            return new MachineAdapter(
                            journal,
                            commands -> {},
                            () -> {},
                            Optional.of(connection),
                            Optional.empty(),
                            Optional.empty(),
                            coverage)
                    .batched();
        };
        cluster.server(replica.store.id()).wrapMachines(durable);
        cluster.start(replica.store, SupportedLevels.DEFAULT);
    }
}
