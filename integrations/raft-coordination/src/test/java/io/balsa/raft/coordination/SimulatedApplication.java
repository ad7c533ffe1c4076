package io.balsa.raft.coordination;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftException;
import io.balsa.raft.coordination.KeyModel.Call;
import io.balsa.raft.coordination.KeyModel.Kind;
import io.balsa.raft.coordination.Observer.Seen;
import io.balsa.raft.testkit.ClientProcess;
import io.balsa.raft.testkit.ClientRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** A process with a real {@link Coordinator}. It registers itself, competes for locks, reads and writes keys, and watches. */
final class SimulatedApplication {

    static final List<String> LOCKS = List.of("a", "b");

    private static final int KEYS = 4;

    private final String name;
    private final ClientRun run;
    private final Observer observer;
    private final RandomGenerator random;
    private final ClientProcess process;
    private final ErraticChannel channel;
    private final Coordinator coordinator;
    private final Duration timeToLive;
    private final Map<String, KeyValue> lastRead = new HashMap<>();
    private final Map<String, Long> watchedRevisions = new HashMap<>();
    private final List<Hold> holds = new ArrayList<>();
    private List<KeyValue> watchedMembers = List.of();
    private List<KeyValue> followedInstances = List.of();
    private Optional<Hold> leadership = Optional.empty();
    private boolean isWorking = true;
    private boolean isClosed;
    private boolean isSteady;
    private int serial;

    SimulatedApplication(String name, Duration timeToLive, ClientRun run, Observer observer) {
        this.name = name;
        this.timeToLive = timeToLive;
        this.run = run;
        this.observer = observer;
        random = run.random();
        process = run.startProcess();
        channel = new ErraticChannel(process, random, timeToLive, () -> observer.count(Seen.GRANT_BY_FOLLOW_UP));
        coordinator = Coordinator.builder()
                .timeout(Duration.ofSeconds(8))
                .build(channel, new SimulatedEnvironment(process, random));
    }

    void start() {
        after(100, this::register);
        after(100, this::useKey);
        after(100, this::listMembers);
        after(100, this::startRegistrations);
        after(20_000, this::listInABurst);
        watch(() -> coordinator.watch("members/", this::onMembers));
        watch(() -> coordinator.watch("config/", list -> list.forEach(this::onWatchedKey)));
        watch(() -> coordinator.watchHolder("a", holder -> holder.ifPresent(held -> onWatched("a", held.token()))));
    }

    /** Takes no more locks and writes no more keys, but keeps its lease and its watches. */
    void stopWorking() {
        isWorking = false;
        channel.calm();
    }

    /** Spares this client the faults that end a lease, except those of the simulator. */
    void beSteady() {
        isSteady = true;
        channel.calm();
    }

    boolean isHolding() {
        return holds.stream().anyMatch(Hold::isValid);
    }

    void kill() {
        process.kill();
        observer.count(Seen.CLIENT_KILLED);
    }

    void close() {
        after(0, () -> {
            isClosed = true;
            coordinator.beginClose();
            observer.count(Seen.CLIENT_CLOSED);
        });
    }

    Coordinator coordinator() {
        return coordinator;
    }

    List<KeyValue> watchedMembers() {
        return watchedMembers;
    }

    // --- registrations ---

    String instanceKey() {
        return "instances/" + name;
    }

    List<KeyValue> followedInstances() {
        return followedInstances;
    }

    boolean leads() {
        return leadership.filter(Hold::isValid).isPresent();
    }

    private void startRegistrations() {
        coordinator.register(instanceKey(), name, timeToLive);
        coordinator.follow("instances/", this::onInstances);
        coordinator.followHolder("election", holder -> holder.ifPresent(held -> onWatched("election", held.token())));
        coordinator.campaign("election", name, timeToLive, this::onElected);
    }

    private void onInstances(List<KeyValue> instances) {
        followedInstances = instances;
        for (KeyValue instance : instances) {
            if (instance.revision() > watchedRevisions.getOrDefault(instance.key(), Long.MAX_VALUE)) {
                observer.count(Seen.REGISTERED_AGAIN);
            }
            onWatched(instance.key(), instance.revision());
        }
    }

    private void onElected(Hold hold) {
        leadership.ifPresent(earlier -> observer.count(Seen.ELECTED_AGAIN));
        leadership = Optional.of(hold);
        observer.onHold("election", new Observer.Held(unique(), hold, () -> false, hold.lost(), process));
        if (isWorking) {
            after(3000, hold::close);
        }
    }

    // --- leases and locks ---

    private void register() {
        on(coordinator.lease(timeToLive), this::onLease, failure -> after(100, this::register));
    }

    private void onLease(Lease lease) {
        Observer.Registration registration = observer.onLease("members/" + unique(), lease);
        on(coordinator.put(registration.key, name, lease), revision -> registration.isWritten = true, failure -> {});
        on(
                lease.lost(),
                none -> {
                    run.log(name + " loses " + registration.key);
                    observer.count(Seen.LEASE_LOST);
                    after(100, this::register);
                },
                failure -> run.fail("lost() failed"));
        after(100, () -> compete(lease));
        after(100, () -> compete(lease));
        if (!isSteady && random.nextInt(8) == 0) {
            after(5000, lease::close);
        }
    }

    private void compete(Lease lease) {
        if (!isWorking || !lease.isValid()) {
            return;
        }
        String lock = LOCKS.get(random.nextInt(LOCKS.size()));
        String owner = unique();
        CompletableFuture<Hold> request =
                random.nextInt(4) == 0 ? tryLock(lock, lease, owner) : coordinator.lock(lock, lease, owner);
        if (random.nextInt(4) == 0) {
            after(random.nextBoolean() ? 2 : 500, () -> {
                if (request.cancel(false)) {
                    observer.count(Seen.LOCK_CANCELLED);
                }
            });
        }
        on(
                request,
                hold -> {
                    observer.onHold(lock, new Observer.Held(owner, hold, () -> !lease.isValid(), hold.lost(), process));
                    holds.add(hold);
                    boolean holdsLong = !isSteady && random.nextInt(8) == 0;
                    if (holdsLong && random.nextBoolean()) {
                        channel.beginOutage();
                    } else if (holdsLong && random.nextBoolean()) {
                        channel.beginStall();
                    }
                    if (holdsLong && random.nextBoolean()) {
                        revokeAsOperator(lease);
                    }
                    after(holdsLong ? 2 * timeToLive.toMillis() : 100, () -> {
                        holds.remove(hold);
                        hold.close();
                        after(200, () -> compete(lease));
                    });
                },
                failure -> after(200, () -> compete(lease)));
    }

    private CompletableFuture<Hold> tryLock(String lock, Lease lease, String owner) {
        Duration wait = Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(500));
        return Futures.map(
                coordinator.beginTryLock(lock, lease, owner, wait),
                hold -> hold.orElseThrow(() -> {
                    observer.count(Seen.WAIT_PASSED);
                    return new CancellationException();
                }));
    }

    /** Bypasses the coordinator, which goes on trusting the lease. */
    private void revokeAsOperator(Lease lease) {
        on(
                process.propose(new Operation.EndRenewals(lease.id()).encode()),
                applied -> {
                    if (Reply.decode(applied.result()).status() == Status.OK) {
                        observer.count(Seen.REVOKED_WHILE_HOLDING);
                    }
                },
                failure -> {});
    }

    private void listInABurst() {
        observer.count(Seen.LIST_BURST);
        List<Observer.Registration> written = observer.written();
        for (int i = 0; i < 5 * Connection.INITIAL_LISTS; i++) {
            on(coordinator.list(""), keys -> observer.onMembers(written, keys), failure -> {});
        }
    }

    private void listMembers() {
        if (isWorking) {
            List<Observer.Registration> written = observer.written();
            on(coordinator.list("members/"), members -> observer.onMembers(written, members), failure -> {});
            after(2000, this::listMembers);
        }
    }

    // --- keys ---

    private void useKey() {
        if (!isWorking) {
            return;
        }
        String key = "config/" + random.nextInt(KEYS);
        KeyValue known = lastRead.getOrDefault(key, new KeyValue(key, "", 0));
        String value = unique();
        int choice = random.nextInt(12);
        if (choice < 6) {
            record(new Call(Kind.GET, key, "", ""), coordinator.get(key), found -> onRead(key, found));
        } else if (choice < 8) {
            record(
                    new Call(Kind.PUT, key, "", value),
                    coordinator.put(key, value),
                    revision -> onWritten(key, value, OptionalLong.of(revision)));
        } else if (choice < 9) {
            record(new Call(Kind.DELETE, key, "", ""), coordinator.delete(key), String::valueOf);
        } else if (choice < 10 && known.revision() > 0) {
            record(
                    new Call(Kind.COMPARE_AND_WRITE, key, known.value(), ""),
                    coordinator.compareAndDelete(key, known.revision()),
                    String::valueOf);
        } else {
            record(
                    new Call(Kind.COMPARE_AND_WRITE, key, known.value(), value),
                    coordinator.compareAndSet(key, known.revision(), value),
                    revision -> onWritten(key, value, revision));
        }
    }

    /** The request was made in this event, and nothing is sent before the next. */
    private <T> void record(Call call, CompletableFuture<T> request, Function<T, String> output) {
        long id = observer.history.invoke(name, call, run.trueNanos());
        on(
                request,
                result -> {
                    observer.history.complete(id, output.apply(result), run.trueNanos());
                    after(300, this::useKey);
                },
                failure -> {
                    if (call.kind() != Kind.GET
                            && failure instanceof RaftException raft
                            && raft.outcome() == Outcome.UNKNOWN) {
                        observer.history.unknown(id);
                        observer.count(Seen.WRITE_UNKNOWN);
                    } else {
                        observer.history.failed(id);
                    }
                    after(300, this::useKey);
                });
    }

    private String onRead(String key, Optional<KeyValue> found) {
        found.ifPresent(entry -> observer.onRevision(entry.value(), entry.revision()));
        lastRead.put(key, found.orElse(new KeyValue(key, "", 0)));
        return lastRead.get(key).value();
    }

    private String onWritten(String key, String value, OptionalLong revision) {
        if (revision.isPresent()) {
            observer.count(Seen.WRITE);
            onRead(key, Optional.of(new KeyValue(key, value, revision.getAsLong())));
        }
        return String.valueOf(revision.isPresent());
    }

    // --- watches ---

    private void watch(Supplier<CompletableFuture<Void>> subscribe) {
        after(100, () -> on(subscribe.get(), none -> {}, failure -> watch(subscribe)));
    }

    private void onMembers(List<KeyValue> members) {
        observer.count(Seen.WATCH_SIGNAL);
        watchedMembers = members;
    }

    private void onWatchedKey(KeyValue entry) {
        observer.onRevision(entry.value(), entry.revision());
        onWatched(entry.key(), entry.revision());
    }

    private void onWatched(String what, long revision) {
        long latest = watchedRevisions.merge(what, revision, Math::max);
        observer.require(
                revision == latest, "C5: the watch of " + what + " went back from " + latest + " to " + revision);
    }

    // --- plumbing ---

    private String unique() {
        return name + "-" + ++serial;
    }

    private void after(long maxMillis, Runnable task) {
        process.schedule(Duration.ofNanos(random.nextLong(1 + maxMillis * 1_000_000)), () -> {
            if (!isClosed) {
                task.run();
            }
        });
    }

    /** Handles an outcome. A failure that the API does not name fails the seed, and so does an exception of a handler. */
    private <T> void on(CompletableFuture<T> future, Consumer<T> onValue, Consumer<Throwable> onFailure) {
        Futures.whenDone(future, (value, failure) -> {
            try {
                if (failure == null) {
                    onValue.accept(value);
                    return;
                }
                observer.require(isExpected(failure), name + " got " + failure);
                onFailure.accept(failure);
            } catch (RuntimeException e) {
                run.fail(name + " threw " + e);
            }
        });
    }

    private boolean isExpected(Throwable failure) {
        if (failure instanceof CoordinationException refusal) {
            return refusal.reason() == CoordinationException.Reason.LEASE_ENDED
                    || (refusal.reason() == CoordinationException.Reason.CLOSED && isClosed);
        }
        return failure instanceof RaftException || failure instanceof CancellationException;
    }
}
