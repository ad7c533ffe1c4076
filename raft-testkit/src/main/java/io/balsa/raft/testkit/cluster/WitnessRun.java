package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.internal.core.message.WitnessFloor;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.testkit.coverage.WitnessCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.CommandWorkload;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The roles, the further faults and the further checks of a run with {@link Trait#WITNESS}. The oracle checks X1 and X3 to X5. */
final class WitnessRun {

    /** A witness with less free space is nearly full. */
    static final long HEADROOM_BYTES = 256 << 20;

    /** Less than a witness's headroom, and more than any run writes. */
    static final long NEARLY_FULL_BYTES = 100 << 20;

    private static final long SECOND = 1_000_000_000L;

    private final ClusterRun run;
    private final Plan plan;
    private final Draws draws;
    private Membership counted; // the committed membership when changes were last counted

    WitnessRun(ClusterRun run) {
        this.run = run;
        plan = run.plan();
        draws = Draws.stream(plan.seed(), "witnesses");
        counted = plan.initialMembership();
    }

    // --- roles and faults ---

    /** Most runs begin with one witness among the voters, and the others with two or none. Must be called before the servers start. */
    void start() {
        count(WitnessCounter.RUNS);
        int voters = plan.initialMembership().voters().size();
        int witnesses = !varies() || plan.hasMildFaults() || draws.chance(0.8) ? 1 : 2 * draws.nextInt(2);
        int first = draws.nextInt(voters);
        for (SimulatedServer server : run.servers()) {
            boolean isVoter = server.number() <= voters;
            assign(server, isVoter ? (first + server.number()) % voters < witnesses : varies() && draws.chance(0.5));
        }
        if (witnesses > 1) {
            count(WitnessCounter.SECOND_WITNESSES_AT_BOOTSTRAP);
        }
        run.nemesis().supervisor().onWipe(this::onWiped);
        if (plan.faults().contains(Fault.DISK_FULL)) {
            run.nemesis().later(draws.between(0, 8 * SECOND), this::nearlyFillDisks);
        }
    }

    /** A user's simulation has exactly one witness. */
    private boolean varies() {
        return !(run.workload() instanceof CommandWorkload);
    }

    /** Sets the role of the server's next store. */
    void assign(SimulatedServer server, boolean isWitness) {
        server.runAsWitness(isWitness);
        run.oracle().expectRole(server.id(), isWitness);
    }

    /** An operator converts a member by restarting it with an empty directory, and may do so although the group has a witness. */
    private void onWiped(SimulatedServer server) {
        if (varies() && draws.chance(0.35)) {
            count(server.isWitness() ? WitnessCounter.CONVERSIONS_TO_FULL : WitnessCounter.CONVERSIONS_TO_WITNESS);
            assign(server, !server.isWitness());
        }
    }

    /** A witness is nearly full at once, or as soon as its own log has grown a little. */
    private void nearlyFillDisks() {
        long nanos = draws.between(SECOND, 8 * SECOND);
        long freeBytes = draws.nextBoolean() ? NEARLY_FULL_BYTES : HEADROOM_BYTES + draws.nextInt(4 << 10);
        for (SimulatedServer server : run.servers()) {
            if (server.isWitness() && !server.isDiskFull()) {
                run.world().log(server, () -> "has " + freeBytes + " bytes free");
                server.disk().capacity(server.disk().usedBytes() + freeBytes);
                run.world().in(nanos, server::restoreDiskSpace);
                count(WitnessCounter.NEARLY_FULL);
            }
        }
        run.nemesis().later(nanos + draws.between(0, 8 * SECOND), this::nearlyFillDisks);
    }

    /** A witness is about to store a marker for a leader's snapshot. */
    void onMarkerBegins(SimulatedServer server) {
        ServerSupervisor supervisor = run.nemesis().supervisor();
        if (plan.faults().contains(Fault.POWER_CUT) && !supervisor.haveFaultsEnded() && draws.chance(0.5)) {
            supervisor.setNextOutage(server, draws.between(0, SECOND));
            server.diskFaults().cutPowerAfter(1 + draws.nextInt(16));
            count(WitnessCounter.CRASHES_IN_MARKERS);
        }
    }

    // --- events ---

    /** Reads a new snapshot from the disk (X2). */
    void onPublished(SimulatedServer server, SnapshotInfo snapshot, WitnessCounter ofMarkers) {
        Markers.Content expected = server.isWitness() ? Markers.Content.MARKER : Markers.Content.STATE;
        Optional<Markers.Content> content = server.bytesOf(snapshot.last()).map(Markers::contentOf);
        if (content.isPresent() && content.get() != expected) {
            throw new Violation("X2", server + " stores a " + snapshot + " whose content is " + content.get());
        }
        if (server.isWitness()) {
            count(ofMarkers);
        }
    }

    void onSent(SimulatedServer sender, Message message) {
        if (!sender.isWitness()) {
            return;
        }
        switch (message) {
            case InstallSnapshot chunk
            when chunk.data().size() > 0 -> { // an empty chunk only asks for an offset
                throw new Violation("X2", "a witness sends " + message);
            }
            case TimeoutNow _ -> count(WitnessCounter.TRANSFERS);
            case AppendEntries request
            when request.runs().stream().anyMatch(entries -> entries.kind() == EntryKind.COMMAND) ->
                count(WitnessCounter.COMMANDS_SUPPLIED);
            default -> {}
        }
    }

    void onDelivered(Message message) {
        if (message instanceof WitnessFloor floor && floor.index() > 0) {
            count(WitnessCounter.FLOORS);
        }
    }

    void onLeader(SimulatedServer leader) {
        if (leader.isWitness()) {
            count(WitnessCounter.ELECTIONS_WON);
        }
    }

    /** Counts the committed changes of voters. */
    void onReady() {
        Membership now = run.tracker().committed();
        if (now.voters().equals(counted.voters())) {
            return;
        }
        List<NodeId> witnesses = run.oracle().witnessesOf(now);
        boolean hadWitness = !run.oracle().witnessesOf(counted).isEmpty();
        for (NodeId id : now.voters()) {
            if (!counted.isVoter(id) && witnesses.contains(id)) {
                count(hadWitness ? WitnessCounter.SWAPS : WitnessCounter.WITNESSES_PROMOTED);
            } else if (!counted.isVoter(id) && !witnesses.isEmpty()) {
                count(WitnessCounter.PROMOTIONS_BESIDE_WITNESSES);
            } else if (!counted.isVoter(id) && hadWitness) {
                count(WitnessCounter.WITNESSES_REPLACED);
            }
        }
        counted = now;
    }

    // --- after the faults ---

    /** Once all members are back, one witness at most has a vote (X4), and each witness drops its log (X6). */
    void checkRecovered() {
        long boundNanos = LivenessPhase.BOUND_IN_TIMEOUTS * plan.electionTimeoutMaxNanos();
        DataIntegrity integrity = run.nemesis().supervisor().integrity();
        if (members().stream().anyMatch(integrity::cannotStart)) {
            return;
        }
        if (!run.advanceUntil(
                () -> run.oracle().witnessesOf(run.tracker().committed()).size() < 2, boundNanos)) {
            throw new Violation(
                    "X4", "two witnesses keep their votes in " + run.tracker().committed());
        }
        members().stream().filter(SimulatedServer::isWitness).forEach(server -> requireRelease(server, boundNanos));
    }

    private List<SimulatedServer> members() {
        return run.servers().stream()
                .filter(server -> run.tracker().committed().contains(server.id()))
                .toList();
    }

    private void requireRelease(SimulatedServer witness, long boundNanos) {
        long index = run.oracle().committed() - plan.config().snapshots().trailingEntries();
        long end = run.world().nowNanos() + boundNanos;
        while (run.oracle().droppedIndex(witness.id()) < index && members().contains(witness)) {
            if (run.world().nowNanos() > end) {
                throw new Violation("X6", "all members are back, but " + witness + " keeps entry " + index);
            }
            witness.node().ifPresent(node -> {
                var _ = node.snapshots().trigger();
            });
            run.advance(plan.config().electionTimeout().toNanos());
        }
        count(WitnessCounter.LOGS_RELEASED);
        witness.node().ifPresent(node -> requireNoExport(node, boundNanos));
    }

    /** The operator seldom asks a witness for an export, so this asks one that certainly has a marker (X2). */
    private void requireNoExport(RaftNode witness, long boundNanos) {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        CompletableFuture<?> export = witness.snapshots().export(backup);
        if (!export.isDone()) {
            run.advanceUntil(export::isDone, boundNanos);
        }
        if (!export.isCompletedExceptionally() || backup.size() > 0) {
            throw new Violation("X2", "a witness exports " + backup.size() + " bytes");
        }
    }

    private void count(WitnessCounter counter) {
        run.coverage().count(counter);
    }
}
