package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.CoverageWatch;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.ServerEvents;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.CrashModes;
import io.balsa.raft.testkit.world.FailureCauses;
import io.balsa.raft.testkit.world.World;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/** Crashes and restarts servers, corrupts their disks, and restarts those that stopped on a failure. */
final class ServerSupervisor {

    private static final long SECOND = 1_000_000_000L;

    private final World world;
    private final List<SimulatedServer> servers;
    private final CoverageWatch counters;
    private final Coverage coverage;
    private final MembershipTracker tracker;
    private final DataIntegrity integrity;
    private final Draws draws;
    private final BitSet keptDown = new BitSet(); // servers that are not restarted for now
    private final BitSet losesPowerOnStart = new BitSet(); // servers that lose power again soon after they start
    private final long[] downNanos; // by server: the length of its next outage
    private Optional<Violation> violation = Optional.empty();
    private Runnable onCrash = () -> {};
    private Consumer<SimulatedServer> onWipe = _ -> {};
    private IntConsumer onProcessExit = _ -> {};
    private Predicate<SimulatedServer> mayStop = _ -> false;
    private int crashes;
    private boolean faultsEnded;

    ServerSupervisor(
            World world,
            Plan plan,
            List<SimulatedServer> servers,
            CoverageWatch counters,
            MembershipTracker tracker,
            ServerEvents oracle) {
        this.world = world;
        this.servers = servers;
        this.counters = counters;
        this.tracker = tracker;
        coverage = counters.coverage();
        integrity = new DataIntegrity(tracker, plan.initialMembership(), servers, oracle);
        // A stream's name is only a salt. Renaming it would change every recorded seed.
        draws = Draws.stream(plan.seed(), "caretaker");
        for (int number = 1; number <= plan.size(); number++) {
            losesPowerOnStart.set(number, plan.faults().contains(Fault.POWER_CUT) && draws.chance(0.5));
        }
        downNanos = new long[plan.size() + 1];
    }

    /** Tracks which servers still have all their durable data. */
    DataIntegrity integrity() {
        return integrity;
    }

    CoverageWatch counters() {
        return counters;
    }

    /** Registers a listener for servers that have just got an empty disk. */
    void onWipe(Consumer<SimulatedServer> listener) {
        onWipe = listener;
    }

    /** Registers a listener for crashes. */
    void onCrash(Runnable listener) {
        onCrash = listener;
    }

    /**
     * Registers a listener that receives the number of each server whose process ends while its machine keeps running.
     */
    void onProcessExit(IntConsumer listener) {
        onProcessExit = listener;
    }

    /** Allows the nodes of these servers to stop, or to refuse their databases, without an injected fault. Such a server is not restarted. */
    void expectStops(Predicate<SimulatedServer> expected) {
        mayStop = expected;
    }

    /** The number of process and machine crashes so far. */
    int crashes() {
        return crashes;
    }

    /** The violation found when a node stopped. It is stored because a future swallows what its callbacks throw. */
    Optional<Violation> violation() {
        return violation;
    }

    boolean haveFaultsEnded() {
        return faultsEnded;
    }

    /** Stops injecting crashes. */
    void endFaults() {
        faultsEnded = true;
        for (SimulatedServer server : servers) {
            server.diskFaults().endFaults();
            server.diskFaults().failSnapshotReceipt(false);
            server.restoreDiskSpace();
            server.resume();
        }
    }

    // --- stopping servers ---

    /** Sets the length of this server's next outage, whatever causes it. */
    void setNextOutage(SimulatedServer victim, long nanos) {
        downNanos[victim.number()] = nanos;
    }

    void crash(SimulatedServer victim, SimulatedDisk.Crash mode) {
        crashes++;
        world.log(victim, () -> "crashes, " + mode);
        victim.crash(mode);
        if (mode == SimulatedDisk.Crash.PROCESS_ONLY) {
            onProcessExit.accept(victim.number());
        }
        scheduleRestart(victim);
        onCrash.run();
    }

    void close(SimulatedServer victim) {
        world.log(victim, () -> "is closed by its operator");
        victim.close();
        onProcessExit.accept(victim.number());
        scheduleRestart(victim);
    }

    /** Takes a server down until {@link #restart} is called. */
    void stopIndefinitely(SimulatedServer server) {
        keepDown(server);
        server.crash(SimulatedDisk.Crash.PROCESS_ONLY);
        onProcessExit.accept(server.number());
    }

    /** Cancels the restart of a server that is down, until {@link #restart} is called. */
    void keepDown(SimulatedServer server) {
        keptDown.set(server.number());
    }

    /** Starts all servers that are down. */
    void restartAll() {
        keptDown.clear();
        servers.forEach(this::start);
    }

    void restart(SimulatedServer server) {
        keptDown.clear(server.number());
        start(server);
    }

    private void scheduleRestart(SimulatedServer victim) {
        world.in(downNanos[victim.number()], () -> {
            if (!keptDown.get(victim.number())) {
                start(victim);
            }
        });
    }

    /** Handles a power cut in the middle of a disk operation. */
    void onPowerCut() {
        for (SimulatedServer server : servers) {
            if (server.diskFaults().hasLostPower()) {
                boolean isCountedByCrash = counters.isBetweenWrites(server.id());
                boolean betweenWrites = server.diskFaults().lostPowerBetweenWrites() && !isCountedByCrash;
                coverage.count(Counter.CRASHES_BETWEEN_WRITES, betweenWrites ? 1 : 0);
                losesPowerOnStart.set(server.number(), draws.chance(0.4));
                crash(server, CrashModes.torn(draws));
            }
        }
    }

    /** Handles a node that stopped on a failure. It is restarted if an injected fault explains the failure. */
    void onFailed(SimulatedServer victim, Throwable cause) {
        if (!FailureCauses.isStorageFailure(cause) || !victim.diskFaults().hasInjectedError()) {
            if (FailureCauses.violationIn(cause).isPresent() || !mayStop.test(victim)) {
                violation = Optional.of(FailureCauses.violationIn(cause)
                        .orElseGet(() -> new Violation("A1", victim + " stopped unexpectedly: " + cause, cause)));
            }
            return;
        }
        world.log(victim, () -> "stops: " + cause.getMessage());
        if (victim.diskFaults().hasFailedSync()) {
            coverage.count(Counter.SYNC_FAILURES);
        }
        coverage.count(Counter.RECEPTION_SYNC_FAILURES, victim.diskFaults().hasFailedSnapshotReceipt() ? 1 : 0);
        world.in(SECOND / 10, () -> {
            if (victim.hasFailed()) {
                victim.diskFaults().endFaults();
                victim.restoreDiskSpace();
                crash(victim, CrashModes.any(draws));
            }
        });
    }

    // --- corruption ---

    /**
     * Flips a bit on the disk. The store must be closed cleanly first: otherwise a corrupt vote, or a corrupt last batch that
     * the commit record does not cover yet, looks like a torn write, and discarding it could lose committed entries.
     */
    void flipBit(SimulatedServer victim, Draws faultDraws) {
        victim.diskFaults().endFaults();
        victim.restoreDiskSpace();
        close(victim);
        integrity.onDataLost(victim);
        victim.flipBit(faultDraws);
    }

    /**
     * Replaces a server's disk with an empty one. The server restarts with its original configuration, or as a joining
     * node.
     *
     * @param joins whether it restarts as a joining node; a server outside the initial membership always does
     */
    void wipe(SimulatedServer victim, boolean joins) {
        if (victim.isUp()) {
            crash(victim, SimulatedDisk.Crash.PROCESS_ONLY);
        } else if (integrity.cannotStart(victim)) {
            scheduleRestart(victim);
        }
        world.log(victim, () -> "gets an empty disk" + (joins ? ", and starts in join mode" : ""));
        Membership joinContacts = tracker.committed();
        victim.wipe(joins, joinContacts);
        integrity.onWiped(victim);
        tracker.onWiped(victim.id());
        onWipe.accept(victim);
    }

    // --- starting servers ---

    /**
     * Starts a server. A start may fail only because of an injected disk fault, or because the node reports a corrupt
     * term or vote.
     */
    void start(SimulatedServer server) {
        if (server.isUp() || integrity.cannotStart(server)) {
            return;
        }
        if (!faultsEnded && losesPowerOnStart.get(server.number())) {
            losesPowerOnStart.clear(server.number());
            server.diskFaults().cutPowerAfter(1 + draws.nextInt(30)); // possibly during recovery
        }
        if (!faultsEnded) {
            server.database().injectFaults();
        }
        // A failed start closes the database, which may then lose its unsynced transactions.
        boolean hasDatabase = server.database().contents.size() > 0;
        Optional<SimulatedServer.StartFailure> failure = server.start();
        if (failure.isPresent() && failure.get().hasDiskFault()) {
            world.log(server, () -> "cannot start: " + failure.get().reason());
            server.diskFaults().endFaults();
            server.restoreDiskSpace();
            crash(server, CrashModes.any(draws));
            return;
        }
        if (failure.isEmpty()) {
            integrity.onStarted(server);
            return;
        }
        if (mayStop.test(server) && hasDatabase) {
            world.log(server, () -> "refuses its database: " + failure.get().reason());
            return;
        }
        if (!integrity.isCorrupted(server)) {
            throw new Violation(
                    "D7",
                    server + " cannot start: " + failure.get().reason(),
                    failure.get().cause());
        }
        world.log(server, () -> "refuses to start: " + failure.get().reason());
        coverage.count(Counter.BIT_ROT_DETECTED);
        coverage.count(Counter.CRC_FAILURES_REFUSED, failure.get().isLogCorruption() ? 1 : 0);
        integrity.onStartRefused(server);
    }

    /** The servers that are still able to start. */
    List<SimulatedServer> startable() {
        List<SimulatedServer> startable = new ArrayList<>(servers);
        startable.removeIf(integrity::cannotStart);
        return startable;
    }
}
