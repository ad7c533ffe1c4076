package io.balsa.raft.internal.host;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.GroupResults;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.host.LeaderPlan.Load;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Balances or drains a host's leaderships: surveys the other hosts, and carries out a {@link LeaderPlan}. Thread-safe. */
final class LeaderBalancer {

    /** The refusals after which another voter may still take the group. */
    private static final Set<ChangeRefusal> ABOUT_THE_TARGET =
            Set.of(ChangeRefusal.LAGS, ChangeRefusal.NO_SUCCESSOR, ChangeRefusal.TRANSFER_TIMED_OUT);

    private final HostResources shared;
    private final GroupRegistry groups;
    private final Liveness liveness;
    private final NodeId self;
    private final LoadSurvey survey;
    private @Nullable CompletableFuture<GroupResults> running; // guarded by this

    LeaderBalancer(HostResources shared, GroupRegistry groups) {
        this.shared = shared;
        this.groups = groups;
        liveness = shared.network().liveness;
        self = shared.parts().self();
        Bundler bundler = shared.network().bundler;
        survey = new LoadSurvey(
                self,
                shared.environment().clock(),
                shared.parts().config().electionTimeout().toNanos(),
                () -> LeaderPlan.load(self, groups.led(), availableHosts()::contains),
                liveness::surveyablePeers,
                (to, record) -> {
                    bundler.sendRecord(to, Bundler.SURVEY, Bundler.GROUP, record.encode());
                    bundler.flush();
                });
        shared.network().onSurveyRecord((from, body) -> survey.onRecord(from, SurveyRecord.decode(body)));
    }

    /** A call during another one shares its result. A drain does not wait for a turn, because the host may be closing. */
    CompletableFuture<GroupResults> balance() {
        if (shared.draining().get()) {
            return new Run(Map.of(), List.of()).start();
        }
        CompletableFuture<Void> unlocked = new CompletableFuture<>();
        CompletableFuture<GroupResults> results;
        synchronized (this) {
            if (running == null) {
                running = unlocked.thenCompose(_ -> survey.begin())
                        .thenCompose(loads -> new Run(loads, liveness.surveyablePeers()).start())
                        .whenComplete((_, _) -> endTurn());
            }
            results = running.copy(); // a caller that cancels its future must not end the run for the others
        }
        unlocked.complete(null);
        failIfStopped();
        return results;
    }

    private synchronized void endTurn() {
        survey.release();
        running = null;
    }

    void tick() {
        survey.tick();
    }

    /** Fails a call that waits for its turn, if the host has stopped. */
    void failIfStopped() {
        groups.refusal().ifPresent(survey::abort);
    }

    private Set<NodeId> availableHosts() {
        Set<NodeId> hosts = new TreeSet<>(shared.network().directory.peers());
        hosts.removeIf(id -> !liveness.acceptsLeadership(id));
        if (!shared.draining().get()) {
            hosts.add(self);
        }
        return hosts;
    }

    /** Counts the leaders that this host's replicas know, which leaves out the groups that it does not share. */
    private Map<NodeId, Load> estimatedLoads() {
        Map<NodeId, Integer> counts = new TreeMap<>();
        shared.network().directory.peers().forEach(peer -> counts.put(peer, 0));
        for (HostedGroup group : groups.opened()) {
            group.node.status().leader().ifPresent(leader -> counts.computeIfPresent(leader.id(), (_, n) -> n + 1));
        }
        Map<NodeId, Load> loads = new TreeMap<>();
        counts.forEach((id, count) -> loads.put(id, new Load(count, Set.of())));
        return loads;
    }

    /** One call's transfers. */
    private final class Run {
        private final CompletableFuture<GroupResults> results = new CompletableFuture<>();
        private final SortedSet<Integer> succeeded = new TreeSet<>();
        private final SortedMap<Integer, String> failed = new TreeMap<>();
        private final LeaderPlan plan;

        /** @param asked the peers whose load is not estimated: if they have not reported it, they get nothing */
        Run(Map<NodeId, Load> reported, List<NodeId> asked) {
            Map<NodeId, Load> loads = estimatedLoads();
            asked.forEach(loads::remove);
            loads.putAll(reported);
            SortedMap<Integer, Membership> led = groups.led();
            Set<NodeId> available = availableHosts();
            plan = new LeaderPlan(self, led, loads, available::contains);
            if (!available.contains(self)) {
                led.keySet().forEach(group -> failed.put(group, "no other voter is live and not draining"));
            }
        }

        CompletableFuture<GroupResults> start() {
            advance();
            return results;
        }

        /** Loops over waves that complete at once, which would otherwise nest. */
        private void advance() {
            for (var steps = nextSteps(); !steps.isEmpty() && !results.isDone(); steps = nextSteps()) {
                CompletableFuture<GroupResults> wave = BulkOperation.run(steps);
                if (!wave.isDone()) {
                    var _ = wave.thenRun(this::advance).exceptionally(this::abort);
                    return;
                }
            }
            results.complete(outcome());
        }

        private @Nullable Void abort(Throwable failure) {
            results.completeExceptionally(failure);
            return null;
        }

        private synchronized Map<Integer, Supplier<CompletableFuture<?>>> nextSteps() {
            Map<Integer, Supplier<CompletableFuture<?>>> steps = new TreeMap<>();
            plan.nextMoves(BulkOperation.MAX_RUNNING)
                    .forEach((group, target) -> steps.put(group, () -> transfer(group, target)));
            return steps;
        }

        private CompletableFuture<?> transfer(int group, NodeId target) {
            return BulkOperation.begin(() -> groups.require(group).node.transferLeadership(target.value()))
                    .whenComplete((leader, failure) -> record(group, target, leader, failure));
        }

        private synchronized void record(int group, NodeId target, NodeId leader, @Nullable Throwable failure) {
            if (failure == null) {
                plan.onMoved(group, leader);
                succeeded.add(group);
                failed.remove(group);
            } else if (failure instanceof ChangeRefusedException e && ABOUT_THE_TARGET.contains(e.reason())) {
                plan.onRefused(group, target);
                failed.put(group, "host " + target.value() + " cannot take over: " + explain(e.reason()));
            } else {
                plan.onFailed(group);
                failed.put(group, String.valueOf(failure.getMessage()));
            }
        }

        private synchronized GroupResults outcome() {
            return new GroupResults(succeeded, failed);
        }
    }

    private static String explain(ChangeRefusal reason) {
        return switch (reason) {
            case LAGS -> "its replica is still catching up, or many commands wait at the leader";
            case NO_SUCCESSOR -> "it is draining or down, or its replica has a health problem or was recently too slow";
            default -> "its replica did not respond in time";
        };
    }
}
