package io.balsa.raft.coordination;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.coordination.Observer.Seen;
import io.balsa.raft.testkit.ClientRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/**
 * The clients of one seed. Three have short leases, and are killed or closed, preferably while they hold a lock, and replaced. One has a lease that outlasts most faults,
 * so a request that it leaves behind is not hidden by an expiry.
 */
final class CoordinationRun {

    private static final int MORTALS = 3;
    private static final Duration LONG_LEASE = Duration.ofSeconds(30);
    private static final Duration CLEANUP = Duration.ofSeconds(50);
    private static final Duration POLL = Duration.ofMillis(250);

    private final ClientRun run;
    private final Observer observer;
    private final List<SimulatedApplication> living = new ArrayList<>();
    private int started;
    private boolean isEnding;

    private CoordinationRun(ClientRun run, Map<Seen, LongAdder> totals) {
        this.run = run;
        observer = new Observer(run, totals);
    }

    static void start(ClientRun run, Map<Seen, LongAdder> totals) {
        CoordinationRun clients = new CoordinationRun(run, totals);
        clients.startApplication(LONG_LEASE);
        clients.living.get(0).beSteady();
        for (int i = 0; i < MORTALS; i++) {
            clients.startMortal();
        }
        clients.replaceOneLater();
        run.afterFaults(clients::finish);
    }

    private void startApplication(Duration timeToLive) {
        SimulatedApplication application = new SimulatedApplication("client" + ++started, timeToLive, run, observer);
        living.add(application);
        application.start();
    }

    private void startMortal() {
        startApplication(Duration.ofMillis(run.random().nextLong(500, 4000)));
    }

    private void replaceOneLater() {
        run.schedule(Duration.ofMillis(run.random().nextLong(8000)), () -> {
            if (isEnding) {
                return;
            }
            SimulatedApplication victim = living.stream()
                    .skip(1)
                    .filter(SimulatedApplication::isHolding)
                    .findFirst()
                    .orElseGet(() -> living.get(1 + run.random().nextInt(MORTALS)));
            living.remove(victim);
            if (run.random().nextInt(4) == 0) {
                victim.close();
            } else {
                victim.kill();
            }
            startMortal();
            replaceOneLater();
        });
    }

    private CompletableFuture<Void> finish() {
        isEnding = true;
        living.remove(1).kill();
        living.forEach(SimulatedApplication::stopWorking);
        CompletableFuture<Void> done = new CompletableFuture<>();
        awaitCleanup(run.trueNanos() + CLEANUP.toNanos(), done);
        return done;
    }

    private void awaitCleanup(long deadlineNanos, CompletableFuture<Void> done) {
        Futures.whenDone(leftovers().thenCompose(this::addUnrecovered), (found, failure) -> {
            if (failure == null && found.isEmpty()) {
                observer.count(Seen.CLEANED_UP);
                run.schedule(Duration.ZERO, () -> {
                    observer.checkHistory();
                    done.complete(null);
                });
            } else if (run.trueNanos() > deadlineNanos) {
                run.fail("C6, C7: " + CLEANUP.toSeconds() + " s after the faults: "
                        + (failure == null ? found : failure));
            } else {
                run.schedule(POLL, () -> awaitCleanup(deadlineNanos, done));
            }
        });
    }

    private CompletableFuture<List<String>> addUnrecovered(List<String> found) {
        List<String> expected =
                living.stream().map(SimulatedApplication::instanceKey).sorted().toList();
        return living.get(0).coordinator().list("instances/").thenApply(instances -> {
            if (!instances.stream().map(KeyValue::key).toList().equals(expected)) {
                found.add("the registry lists " + instances + " instead of " + expected);
            }
            if (living.stream().noneMatch(SimulatedApplication::leads)) {
                found.add("no candidate leads");
            }
            for (SimulatedApplication application : living) {
                RaftHealth health = application.coordinator().health();
                if (!health.ready() || !application.followedInstances().equals(instances)) {
                    found.add(application.instanceKey() + " has " + health + " and sees "
                            + application.followedInstances());
                }
            }
            return found;
        });
    }

    /** What should be gone once every client is dead or idle. */
    private CompletableFuture<List<String>> leftovers() {
        Coordinator reader = living.get(0).coordinator();
        List<CompletableFuture<Optional<Holder>>> holders =
                SimulatedApplication.LOCKS.stream().map(reader::holder).toList();
        return CompletableFuture.allOf(holders.toArray(CompletableFuture<?>[]::new))
                .thenCompose(none -> reader.list("members/"))
                .thenApply(members -> {
                    List<String> found = new ArrayList<>();
                    holders.forEach(lock -> lock.join().ifPresent(holder -> found.add(holder + " still holds a lock")));
                    members.stream()
                            .filter(member -> !observer.hasValidLease(member.key()))
                            .forEach(member -> found.add(member.key() + " outlives its lease"));
                    living.stream()
                            .filter(application -> !application.watchedMembers().equals(members))
                            .forEach(application -> found.add("a watch shows " + application.watchedMembers()));
                    return found;
                });
    }
}
