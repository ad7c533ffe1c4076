package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.ClientStep;
import io.balsa.raft.testkit.plan.Decisions;
import io.balsa.raft.testkit.workload.ClientOperation;
import io.balsa.raft.testkit.workload.Workload;
import io.balsa.raft.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A client that sends one request at a time, each to a random server. A <i>step</i> is a pause followed by one request.
 */
final class SimulatedClient {

    private static final long TIMEOUT_NANOS = 3_000_000_000L;
    // Flood requests are numbered from here, so that they do not collide with regular steps.
    private static final long FIRST_FLOOD_STEP = 1_000_000_000L;

    private record PendingRequest(SimulatedServer server, RaftNode node) {

        boolean isNodeRunning() {
            return server.node().map(node::equals).orElse(false);
        }
    }

    private final World world;
    private final Decisions decisions;
    private final Workload workload;
    private final List<SimulatedServer> servers;
    private final int number;
    private List<SimulatedServer> targets; // the servers that it sends to
    private final List<PendingRequest> pending = new ArrayList<>();
    private long lastStep;
    private long floods;
    private long lastFinishedStep;
    private boolean busy;
    private boolean stopped = true;

    SimulatedClient(World world, Decisions decisions, Workload workload, List<SimulatedServer> servers, int number) {
        this.world = world;
        this.decisions = decisions;
        this.workload = workload;
        this.servers = servers;
        targets = servers;
        this.number = number;
    }

    /** Starts or resumes sending requests. */
    void start() {
        stopped = false;
        scheduleNextStep();
    }

    /** Stops sending new requests. */
    void stop() {
        stopped = true;
    }

    /** Renumbers the steps for the liveness phase; see {@link Decisions#FIRST_LIVENESS_STEP}. */
    void beginLivenessPhase() {
        lastStep = Decisions.FIRST_LIVENESS_STEP - 1;
    }

    /** Sends only to these servers from now on. A permanently partitioned server would never reply. */
    void directTo(List<SimulatedServer> subset) {
        targets = List.copyOf(subset);
    }

    /** Sends to any server from now on. */
    void directToAll() {
        targets = servers;
    }

    /** The servers that it sends to; none while it is stopped. */
    List<SimulatedServer> activeTargets() {
        return stopped ? List.of() : targets;
    }

    /** Whether a request is pending on the current incarnation of one of these servers. */
    boolean hasPendingRequestOn(List<SimulatedServer> subset) {
        return pending.stream().anyMatch(request -> request.isNodeRunning() && subset.contains(request.server));
    }

    /** Floods this server with requests, in addition to the regular steps. */
    void flood(SimulatedServer server, Draws draws) {
        Optional<RaftNode> node = server.node();
        Optional<StateMachine> machine = server.machine();
        if (!stopped && node.isPresent() && machine.isPresent()) {
            long stepNumber = FIRST_FLOOD_STEP + ++floods;
            workload.flood(new ClientOperation(
                    number, stepNumber, draws, node.get(), machine.get(), world::nowNanos, () -> {}));
        }
    }

    private void scheduleNextStep() {
        if (stopped || busy) {
            return;
        }
        busy = true;
        long stepNumber = ++lastStep;
        ClientStep step = decisions.step(number, stepNumber);
        world.in(step.pauseNanos(), () -> runStep(stepNumber, step));
    }

    private void runStep(long stepNumber, ClientStep step) {
        if (stopped || step.server() < 1) {
            finishStep(stepNumber);
            return;
        }
        Draws draws = new Draws(step.seed());
        SimulatedServer server = serverFor(step, draws);
        Optional<RaftNode> node = server.node();
        Optional<StateMachine> machine = server.machine();
        if (node.isEmpty() || machine.isEmpty()) {
            finishStep(stepNumber);
            return;
        }
        // The server may crash and never reply, so continue after a timeout.
        world.in(TIMEOUT_NANOS, () -> finishStep(stepNumber));
        PendingRequest request = new PendingRequest(server, node.get());
        pending.removeIf(earlier -> !earlier.isNodeRunning());
        pending.add(request);
        workload.operate(
                new ClientOperation(number, stepNumber, draws, node.get(), machine.get(), world::nowNanos, () -> {
                    pending.remove(request);
                    finishStep(stepNumber);
                }));
    }

    /** Picks the server for a step: often one that considers itself leader, although it may be deposed. */
    private SimulatedServer serverFor(ClientStep step, Draws draws) {
        int drawn = step.server() - 1;
        if (draws.nextBoolean()) {
            for (int i = 0; i < targets.size(); i++) {
                SimulatedServer server = targets.get((drawn + i) % targets.size());
                if (server.leads()) {
                    return server;
                }
            }
        }
        return targets.get(drawn % targets.size());
    }

    private void finishStep(long stepNumber) {
        if (lastFinishedStep < stepNumber) {
            lastFinishedStep = stepNumber;
            busy = false;
            scheduleNextStep();
        }
    }
}
