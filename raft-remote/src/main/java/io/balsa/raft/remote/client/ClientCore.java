package io.balsa.raft.remote.client;

import io.balsa.raft.Applied;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.runtime.feature.watch.Watch;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client without threads, clock or I/O. Admits requests from any thread and runs them on the environment's. */
public final class ClientCore {

    private static final Logger LOG = LoggerFactory.getLogger(ClientCore.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CLOSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration MAX_WAIT = Duration.ofHours(1);

    /** Admitted calls. Raised under the lock, but lowered without it, so that the client's thread does not contend with callers. */
    private static final class Pending implements IntConsumer {
        private final String noun;
        private final AtomicInteger calls = new AtomicInteger();
        private final AtomicLong bytes = new AtomicLong();

        Pending(String noun) {
            this.noun = noun;
        }

        /** Releases a call of this size. */
        @Override
        public void accept(int callBytes) {
            bytes.addAndGet(-callBytes);
            calls.decrementAndGet();
        }
    }

    private final ClientSettings settings;
    private final Environment environment;
    private final Directory directory;
    private final Delivery delivery;
    private final Watches watches;
    private final IndexOrigins origins = new IndexOrigins();
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();

    private final Pending pendingRequests = new Pending("requests");
    private final Pending pendingWatches = new Pending("watches");

    // Confined to the client's thread.
    private final Map<Integer, GroupSession> sessions = new LinkedHashMap<>();
    private final Set<GroupSession> active = new LinkedHashSet<>();
    private boolean ticking;

    // Guarded by this.
    private List<Runnable> inbox = new ArrayList<>();
    private boolean closed;

    /** Starts discovering endpoints. */
    public ClientCore(ClientSettings settings, Environment environment) {
        this.settings = settings;
        this.environment = environment;
        directory = new Directory(settings.seeds());
        delivery = new Delivery(settings, environment, this::execute, directory);
        watches = new Watches(environment, delivery);
        execute(this::probe);
    }

    /** Applies a command exactly once. */
    public CompletableFuture<Applied> propose(int group, byte[] command) {
        Call<Applied> call = new Call<>(command, deadlineNanos(), pendingRequests);
        return admit(call, pendingRequests, () -> {
            GroupSession session = sessions.computeIfAbsent(
                    group, id -> new GroupSession(id, settings, environment, delivery, origins));
            active.add(session);
            session.propose(call);
        });
    }

    /** Runs a query, or appends a session request at most once. */
    public CompletableFuture<byte[]> send(Item item) {
        Call<byte[]> call = new Call<>(item.payload(), deadlineNanos(), pendingRequests);
        return admit(
                call,
                pendingRequests,
                () -> delivery.submit(item, call.deadlineNanos, call.future, call::complete, call::fail));
    }

    /** Runs a linearizable query until its answer differs from the known one, or the wait is over. */
    public CompletableFuture<byte[]> awaitChange(int group, byte[] query, byte[] known, Duration maxWait) {
        if (maxWait.isNegative() || maxWait.compareTo(MAX_WAIT) > 0) {
            throw new IllegalArgumentException("maxWait must be 0 to 1 hour, not " + maxWait);
        }
        if (query.length > Watch.MAX_QUERY_BYTES) {
            return CompletableFuture.failedFuture(new ProposalRefusedException(
                    ProposalRefusedException.Reason.TOO_LARGE,
                    "a watched query of " + query.length + " bytes exceeds the limit of " + Watch.MAX_QUERY_BYTES));
        }
        Call<byte[]> call = new Call<>(query, environment.nanoTime() + maxWait.toNanos(), pendingWatches);
        byte[] digest = Watch.digest(known);
        return admit(call, pendingWatches, () -> watches.start(group, call, known, digest));
    }

    private long deadlineNanos() {
        return environment.nanoTime() + settings.timeoutNanos();
    }

    public IndexOrigins origins() {
        return origins;
    }

    public List<URI> endpoints() {
        return directory.links().stream().map(link -> link.address).toList();
    }

    private synchronized <T> CompletableFuture<T> admit(Call<T> call, Pending pending, Runnable start) {
        int bytes = call.payload.length;
        if (closed) {
            return CompletableFuture.failedFuture(closedException());
        }
        if (bytes > settings.maxPendingBytes()) {
            return CompletableFuture.failedFuture(new ProposalRefusedException(
                    ProposalRefusedException.Reason.TOO_LARGE,
                    "a request of " + bytes + " bytes exceeds the client's limit of " + settings.maxPendingBytes()));
        }
        if (pending.calls.get() >= settings.maxPendingRequests()
                || pending.bytes.get() + bytes > settings.maxPendingBytes()) {
            return CompletableFuture.failedFuture(new ProposalRefusedException(
                    ProposalRefusedException.Reason.OVERLOADED,
                    "the client already has " + pending.calls + " " + pending.noun + " of " + pending.bytes
                            + " bytes pending"));
        }
        pending.calls.incrementAndGet();
        pending.bytes.addAndGet(bytes);
        execute(start);
        return call.future;
    }

    private synchronized void execute(Runnable task) {
        inbox.add(task);
        if (inbox.size() == 1) {
            environment.schedule(0, this::drain);
        }
    }

    private synchronized List<Runnable> takeInbox() {
        List<Runnable> tasks = inbox;
        inbox = new ArrayList<>();
        return tasks;
    }

    private void drain() {
        if (terminated.isDone()) {
            return;
        }
        takeInbox().forEach(this::run);
        takeInbox().forEach(this::run); // what the callbacks submitted joins the same batches
        run(delivery::flush);
        if (!ticking && !(active.isEmpty() && delivery.isIdle() && watches.isIdle())) {
            ticking = true;
            environment.schedule(TICK_NANOS, () -> execute(this::tick));
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("The client of cluster {} failed and is closing", settings.cluster(), e);
            var unused = close();
        }
    }

    private void tick() {
        ticking = false;
        long nowNanos = environment.nanoTime();
        delivery.tick(nowNanos);
        watches.tick(nowNanos);
        active.removeIf(session -> !session.tick(nowNanos));
    }

    private void probe() {
        delivery.probe();
        environment.schedule(PROBE_NANOS, () -> execute(this::probe));
    }

    /** Fails pending requests, and completes after a short attempt to end the sessions. */
    public synchronized CompletableFuture<Void> close() {
        if (!closed) {
            closed = true;
            execute(() -> {
                environment.schedule(CLOSE_NANOS, () -> terminated.complete(null));
                sessions.values().forEach(GroupSession::stop);
                watches.stop();
                delivery.failAll();
                var unused = CompletableFuture.allOf(sessions.values().stream()
                                .map(GroupSession::end)
                                .toArray(CompletableFuture<?>[]::new))
                        .whenComplete((done, failure) -> terminated.complete(null));
            });
        }
        return terminated;
    }

    static NodeStoppedException closedException() {
        return new NodeStoppedException("the client is closed");
    }
}
