package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Applied;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.Outcome;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.testkit.ClientProcess;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.workload.Ledger;
import io.balsa.raft.testkit.world.ServerClock;
import io.balsa.raft.testkit.world.World;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The process of a user's client, with its pauses and its unreliable links to the servers. */
final class UserProcess implements ClientProcess {

    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final long TIMEOUT_NANOS = 5 * SECOND;
    private static final long MAX_FAULT_NANOS = 6 * SECOND;
    private static final long RETRY_NANOS = 50 * MILLISECOND;

    /** As much as a server's clock can drift. Two such clocks differ by less than the default bound of a tenth. */
    private static final int MAX_DRIFT_PPM = 50_000;

    private final ClusterRun run;
    private final UserClients clients;
    private final World world;
    private final String name;
    private final Draws draws;
    private final ServerClock clock;
    private final double messageFaultShare;
    private long pausedUntilNanos;
    private long partitionedUntilNanos;
    private boolean killed;

    UserProcess(ClusterRun run, UserClients clients, String name) {
        this.run = run;
        this.clients = clients;
        this.name = name;
        world = run.world();
        draws = Draws.stream(run.plan().seed(), name);
        clock = new ServerClock(world, draws, -(1L << 40), MAX_DRIFT_PPM);
        messageFaultShare = draws.nextBoolean() ? 0 : draws.logUniform(2, 50) / 1000.0;
        scheduleFault();
    }

    private void scheduleFault() {
        world.in(draws.between(0, 4 * MAX_FAULT_NANOS), () -> {
            if (killed || !clients.injectsFaults()) {
                return;
            }
            long nanos = draws.logUniform(50 * MILLISECOND, MAX_FAULT_NANOS);
            long end = world.nowNanos() + nanos;
            boolean pauses = draws.nextBoolean();
            world.log(name, () -> (pauses ? "pauses for " : "is partitioned for ") + nanos / 1e9 + " s");
            if (pauses) {
                pausedUntilNanos = Math.max(pausedUntilNanos, end);
            } else {
                partitionedUntilNanos = Math.max(partitionedUntilNanos, end);
            }
            clients.onFaultUntil(end);
            scheduleFault();
        });
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        schedule(UserClients.nanosOf(delay), Objects.requireNonNull(task, "task"));
    }

    private void schedule(long nanos, Runnable task) {
        long dueNanos = nanoTime() + nanos;
        world.in(clock.worldNanos(nanos), () -> {
            if (dueNanos - nanoTime() > 0) { // the conversion is not exact
                schedule(dueNanos - nanoTime(), task);
            } else {
                runWhenAwake(task);
            }
        });
    }

    private void runWhenAwake(Runnable task) {
        if (pausedUntilNanos > world.nowNanos()) {
            world.in(pausedUntilNanos - world.nowNanos(), () -> runWhenAwake(task));
        } else if (!killed) {
            clients.execute(task);
        }
    }

    @Override
    public void kill() {
        world.log(name, () -> "is killed");
        killed = true;
    }

    @Override
    public CompletableFuture<Applied> propose(byte[] command) {
        Objects.requireNonNull(command, "command");
        return new Request<>(node -> run.workload().ledger().propose(node, command), /* changesState= */ true)
                .start(TIMEOUT_NANOS);
    }

    @Override
    public CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
        Objects.requireNonNull(policy, "policy");
        Objects.requireNonNull(query, "query");
        return new Request<>(node -> node.query(policy, query.clone()), /* changesState= */ false).start(TIMEOUT_NANOS);
    }

    @Override
    public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        Objects.requireNonNull(query, "query");
        Objects.requireNonNull(known, "known");
        long waitNanos = UserClients.nanosOf(maxWait);
        long endNanos = world.nowNanos() + waitNanos;
        Function<RaftNode, CompletableFuture<byte[]>> call = node -> node.awaitChange(
                        query.clone(), known.clone(), Duration.ofNanos(Math.max(0, endNanos - world.nowNanos())))
                .exceptionallyCompose(failure -> pollIfFull(node, query, known, endNanos, failure));
        return new Request<>(call, /* changesState= */ false).start(waitNanos + TIMEOUT_NANOS);
    }

    /** Like a remote client, polls a node that has no slot for the watch. If there is no change yet, the refusal causes a retry. */
    private CompletableFuture<byte[]> pollIfFull(
            RaftNode node, byte[] query, byte[] known, long endNanos, Throwable failure) {
        if (Ledger.raftException(failure).orElse(null) instanceof ProposalRefusedException refusal
                && refusal.reason() == Reason.OVERLOADED) {
            return node.query(ReadPolicy.LINEARIZABLE, query.clone())
                    .thenCompose(answer -> Arrays.equals(answer, known) && world.nowNanos() < endNanos
                            ? CompletableFuture.failedFuture(failure)
                            : CompletableFuture.completedFuture(answer));
        }
        return CompletableFuture.failedFuture(failure);
    }

    /** Carries a request or a reply, unless it is lost. */
    private void transmit(Runnable onArrival) {
        long nanos = draws.logUniform(50_000, 5 * MILLISECOND);
        if (clients.injectsFaults()) {
            if (partitionedUntilNanos > world.nowNanos() || draws.chance(messageFaultShare)) {
                return;
            }
            if (draws.chance(messageFaultShare)) {
                nanos = draws.logUniform(50 * MILLISECOND, MAX_FAULT_NANOS);
                clients.onFaultUntil(world.nowNanos() + nanos);
            }
        }
        world.in(nanos, onArrival);
    }

    /**
     * Picks a server: usually one that considers itself leader, although it may be deposed. There is none while the
     * built-in clients are stopped, because the run then checks an idle cluster.
     */
    private Optional<RaftNode> pickNode() {
        List<SimulatedServer> servers = run.clients().getFirst().activeTargets();
        List<SimulatedServer> leaders =
                servers.stream().filter(SimulatedServer::leads).toList();
        List<SimulatedServer> choices = leaders.isEmpty() || draws.chance(0.3)
                ? servers.stream()
                        .filter(server -> run.tracker().mayBelong(server.id()))
                        .toList()
                : leaders;
        return choices.isEmpty()
                ? Optional.empty()
                : choices.get(draws.nextInt(choices.size())).node();
    }

    /** A request with its attempts, of which at most one is outstanding. */
    private final class Request<T> {

        private final Function<RaftNode, CompletableFuture<T>> call;
        private final boolean changesState;
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private boolean outstanding;

        Request(Function<RaftNode, CompletableFuture<T>> call, boolean changesState) {
            this.call = call;
            this.changesState = changesState;
        }

        CompletableFuture<T> start(long timeoutNanos) {
            schedule(0, this::send);
            schedule(timeoutNanos, this::timeOut);
            return result;
        }

        private void send() {
            if (!result.isDone()) {
                outstanding = true;
                transmit(this::arrive);
            }
        }

        private void arrive() {
            var _ = attempt()
                    .whenComplete((T value, @Nullable Throwable failure) ->
                            transmit(() -> runWhenAwake(() -> onReply(value, failure))));
        }

        private CompletableFuture<T> attempt() {
            try {
                return pickNode()
                        .map(call)
                        .orElseGet(() -> CompletableFuture.failedFuture(new NotLeaderException(Optional.empty())));
            } catch (IllegalArgumentException | UnsupportedOperationException refusal) {
                return CompletableFuture.failedFuture(refusal);
            }
        }

        private void onReply(T value, @Nullable Throwable failure) {
            outstanding = false;
            if (failure == null) {
                result.complete(value);
            } else if (Ledger.raftException(failure).filter(this::allowsRetry).isPresent()) {
                schedule(RETRY_NANOS, this::send);
            } else {
                result.completeExceptionally(
                        failure instanceof CompletionException && failure.getCause() != null
                                ? failure.getCause()
                                : failure);
            }
        }

        private boolean allowsRetry(RaftException failure) {
            boolean isFinal = failure instanceof ProposalRefusedException refusal
                    && (refusal.reason() == Reason.INVALID || refusal.reason() == Reason.TOO_LARGE);
            return !isFinal && (!changesState || failure.outcome() == Outcome.NOT_APPLIED);
        }

        private void timeOut() {
            if (!result.isDone()) {
                result.completeExceptionally(
                        changesState && outstanding
                                ? new OutcomeUnknownException("no reply arrived in time")
                                : new ProposalRefusedException(
                                        Reason.TIMED_OUT, "no server served the request in time"));
            }
        }
    }
}
