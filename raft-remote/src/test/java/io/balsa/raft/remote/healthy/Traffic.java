package io.balsa.raft.remote.healthy;

import static io.balsa.raft.remote.healthy.Cluster.MAIN_GROUP;
import static io.balsa.raft.remote.healthy.Workload.MAX_COMMANDS;
import static io.balsa.raft.remote.healthy.Workload.MILLI;
import static io.balsa.raft.remote.healthy.Workload.SECOND;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.remote.client.ClientCore;
import io.balsa.raft.remote.client.ClientSettings;
import io.balsa.raft.remote.server.SimulatedEndpoints;
import io.balsa.raft.testkit.draws.Draws;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Makes a workload's calls, and records each as a {@link Request}. Local callers follow the leadership, and repeat nothing. */
final class Traffic {

    /** The default of a {@code RaftClient}. */
    static final long REMOTE_TIMEOUT_NANOS = 30 * SECOND;

    private static final int MAX_WAITING_CALLERS = 1000;
    private static final long PAUSE_AFTER_FAILURE_NANOS = 50 * MILLI;

    private final Cluster cluster;
    private final Workload workload;
    private final Draws draws;
    private final List<ClientCore> clients = new ArrayList<>();
    private final Exception timeout = new TimeoutException();
    private final int callers;
    private final long meanGapNanos;
    private final int expectedCommands;
    private int commands;
    private int open;
    private long waitingNanos;
    private long slowestCheapReadNanos;
    private Request administration;
    private RaftSession session;

    Traffic(Cluster cluster) {
        this.cluster = cluster;
        workload = cluster.workload;
        draws = Draws.stream(workload.seed(), "traffic");
        int most = workload.maxOutstanding();
        callers = switch (workload.callers()) {
            case BULK_LOAD ->
                workload.slowCommits().map(SlowCommits::importedCommands).orElseGet(() ->
                        (int) draws.between(1 + most / 10, most));
            case WAITING ->
                (int)
                        (draws.nextBoolean()
                                ? draws.logUniform(1, Math.min(most, MAX_WAITING_CALLERS))
                                : draws.between(1, Math.min(most, MAX_WAITING_CALLERS)));
            case WITH_DEADLINES, STEADY -> (int) draws.between(5, 40);
            case INDEPENDENT -> (int) draws.logUniform(1, Math.min(most, 20));
        };
        meanGapNanos = switch (workload.callers()) {
            case WITH_DEADLINES -> workload.commandNanos() / 2;
            case STEADY -> workload.slowCommits().orElseThrow().gapNanos();
            case BULK_LOAD, WAITING, INDEPENDENT ->
                Math.max(
                        workload.nanosPerCommand() * 100 / draws.between(20, 80),
                        workload.durationNanos() / MAX_COMMANDS);
        };
        expectedCommands = (int)
                switch (workload.callers()) {
                    case BULK_LOAD -> callers;
                    case WAITING -> Math.min(MAX_COMMANDS, workload.durationNanos() / workload.nanosPerCommand());
                    case INDEPENDENT, WITH_DEADLINES, STEADY -> workload.durationNanos() / meanGapNanos;
                };
    }

    /** Starts the remote clients, if any, and opens the sessions. */
    void connect() {
        if (workload.callers() == Workload.Callers.WITH_DEADLINES) {
            openSharedSession();
        }
        if (!workload.route().isRemote()) {
            return;
        }
        SimulatedEndpoints endpoints = new SimulatedEndpoints(
                cluster.world,
                draws,
                cluster.voters().stream().map(Cluster.Server::groups).toList(),
                cluster.servers.get(Cluster.SPARE - 1).groups());
        ClientSettings defaults = new ClientSettings(
                Cluster.NAME, endpoints.seeds(), REMOTE_TIMEOUT_NANOS, 3 * SECOND, 16_384, 32 << 20, 1 << 24);
        int count = workload.callers() == Workload.Callers.BULK_LOAD ? 1 : Math.min(callers, workload.clients());
        List<CompletableFuture<?>> opened = new ArrayList<>();
        while (clients.size() < count) {
            clients.add(new ClientCore(defaults, endpoints.newClient()));
            opened.add(proposeRemotely(clients.size() - 1, new byte[0]));
        }
        CompletableFuture<?> all = CompletableFuture.allOf(opened.toArray(CompletableFuture[]::new));
        if (!cluster.advanceUntil(REMOTE_TIMEOUT_NANOS, all::isDone) || all.isCompletedExceptionally()) {
            throw new AssertionError("the clients could not connect: " + all);
        }
    }

    private void openSharedSession() {
        RaftNode node =
                (workload.route().forwards() ? cluster.follower() : cluster.leader(MAIN_GROUP)).node(MAIN_GROUP);
        SessionRetry retry = SessionRetry.backoff(Duration.ofSeconds(30), delay -> after(delay.toNanos()));
        CompletableFuture<RaftSession> opened = RaftSession.open(node.sessions(), 1_000_000, retry);
        if (!cluster.advanceUntil(SECOND, opened::isDone)) {
            throw new AssertionError("the session did not open");
        }
        session = opened.join();
    }

    private CompletableFuture<Void> after(long nanos) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        cluster.world.in(nanos, () -> elapsed.complete(null));
        return elapsed;
    }

    void start() {
        if (workload.hasGrowingCommits() || workload.slowCommits().isPresent()) {
            repeat(this::cheapRead);
        }
        for (int group = MAIN_GROUP + 1; group <= MAIN_GROUP + workload.slowGroups(); group++) {
            int slow = group;
            cluster.world.in(draws.between(0, workload.slowNanos()), () -> repeat(() -> slowCommand(slow)));
        }
        for (int reader = 0; workload.queryNanos() > 0 && reader < 2; reader++) {
            repeat(this::query);
        }
        switch (workload.callers()) {
            case BULK_LOAD -> cluster.world.in(SECOND, this::commandOfEachCaller);
            case WAITING -> {
                for (int i = 0; i < callers; i++) {
                    int caller = i;
                    repeat(() -> commands < MAX_COMMANDS ? command(caller) : new CompletableFuture<>());
                }
            }
            case INDEPENDENT, WITH_DEADLINES, STEADY -> arrive();
        }
        if (workload.administration() != Workload.Administration.NONE) {
            cluster.world.in(SECOND + draws.logUniform(MILLI, workload.durationNanos() / 2), this::administer);
        }
    }

    boolean hasEnded() {
        return open == 0 && cluster.nowNanos() >= workload.durationNanos();
    }

    /** The longest time of a read that costs nothing. The plain queue does not get these reads. */
    long slowestCheapReadNanos() {
        return slowestCheapReadNanos;
    }

    private CompletableFuture<?> cheapRead() {
        long sinceNanos = cluster.nowNanos();
        return cluster.leader(MAIN_GROUP).node(MAIN_GROUP).barrier().thenCompose(done -> {
            slowestCheapReadNanos = Math.max(slowestCheapReadNanos, cluster.nowNanos() - sinceNanos);
            return after(100 * MILLI);
        });
    }

    /** Null if there is none. */
    Request administration() {
        return administration;
    }

    private void repeat(Supplier<CompletableFuture<?>> call) {
        if (cluster.nowNanos() < workload.durationNanos()) {
            var _ = call.get()
                    .whenComplete((result, failure) ->
                            cluster.world.in(failure == null ? 0 : PAUSE_AFTER_FAILURE_NANOS, () -> repeat(call)));
        }
    }

    /** The callers arrive together, at random times. */
    private void arrive() {
        if (cluster.nowNanos() < workload.durationNanos()) {
            commandOfEachCaller();
            cluster.world.in(draws.between(0, 2 * meanGapNanos * callers), this::arrive);
        }
    }

    private void commandOfEachCaller() {
        for (int caller = 0; caller < callers; caller++) {
            var _ = command(caller);
        }
    }

    private CompletableFuture<?> command(int caller) {
        long costNanos = workload.nanosOf(commands++, expectedCommands) * workload.leaderFactor();
        return call(Request.Kind.COMMAND, MAIN_GROUP, costNanos, request -> {
            byte[] command = CostlyMachine.commandOf(request);
            if (session != null) {
                CompletableFuture<?> result = session.propose(command);
                cluster.world.in(Workload.DEADLINE_NANOS, () -> result.completeExceptionally(timeout));
                return result;
            }
            return switch (workload.route()) {
                case LOCAL -> cluster.leader(MAIN_GROUP).node(MAIN_GROUP).propose(command);
                case FORWARDED -> cluster.follower().node(MAIN_GROUP).propose(command);
                case REMOTE, REMOTE_FORWARDED -> proposeRemotely(caller, command);
            };
        });
    }

    private CompletableFuture<?> proposeRemotely(int caller, byte[] command) {
        return clients.get(caller % clients.size())
                .propose(workload.hosted() ? MAIN_GROUP : 0, command, Completion.ON_EXECUTOR);
    }

    private CompletableFuture<?> slowCommand(int group) {
        return call(
                Request.Kind.COMMAND,
                group,
                workload.slowNanos(),
                request -> cluster.leader(group).node(group).propose(CostlyMachine.commandOf(request)));
    }

    private CompletableFuture<?> query() {
        Cluster.Server server = cluster.leader(MAIN_GROUP);
        ReadPolicy policy = workload.seed() % 2 == 0 ? ReadPolicy.LOCAL : ReadPolicy.LINEARIZABLE;
        return call(
                Request.Kind.QUERY,
                MAIN_GROUP,
                workload.queryNanos(),
                request -> server.node(MAIN_GROUP).read(policy, () -> {
                    server.scheduler.sleep(request.costNanos);
                    return true;
                }));
    }

    private void administer() {
        Cluster.Server leader = cluster.leader(MAIN_GROUP);
        RaftNode node = leader.node(MAIN_GROUP);
        String spare = Cluster.member(Cluster.SPARE).address();
        var _ = call(Request.Kind.ADMINISTRATION, MAIN_GROUP, 0, request -> {
            administration = request;
            return switch (workload.administration()) {
                case NONE, SNAPSHOT -> node.snapshots().trigger();
                case ACTIVATION -> node.features().activate(new Levels(Levels.LATEST_LIBRARY, 2));
                case ADD_VOTER -> node.membership().addVoter(Cluster.SPARE, spare);
                case REPLACE_FOLLOWER -> node.membership().replace(idleFollower(leader), Cluster.SPARE, spare);
                case REMOVE_LEADER -> node.membership().remove(leader.number);
            };
        });
    }

    /** The follower that does not forward the callers' commands. */
    private int idleFollower(Cluster.Server leader) {
        return 1 + 2 + 3 - leader.number - cluster.follower().number;
    }

    private CompletableFuture<?> call(
            Request.Kind kind, int group, long costNanos, Function<Request, CompletableFuture<?>> send) {
        Request request = new Request(cluster.requests.size(), kind, group, cluster.nowNanos(), costNanos);
        request.firstTerm = cluster.settledTerm(group);
        cluster.requests.add(request);
        open++;
        boolean waits =
                kind == Request.Kind.COMMAND && group == MAIN_GROUP && workload.callers() == Workload.Callers.WAITING;
        request.aheadNanos = group == MAIN_GROUP ? waitingNanos : 0;
        waitingNanos += waits ? costNanos : 0;
        return send.apply(request).whenComplete((result, failure) -> {
            open--;
            waitingNanos -= waits ? costNanos : 0;
            request.endedNanos = cluster.nowNanos();
            request.failure = failure instanceof CompletionException ? failure.getCause() : failure;
        });
    }

    @Override
    public String toString() {
        return callers + " callers, " + commands + " commands";
    }
}
