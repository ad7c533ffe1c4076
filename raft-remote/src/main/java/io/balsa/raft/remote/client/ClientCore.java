package io.balsa.raft.remote.client;

import io.balsa.raft.Applied;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.access.WatchDigest;
import io.balsa.raft.internal.shared.support.FutureOwner;
import io.balsa.raft.remote.client.Quota.Traffic;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.LargeCommands;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.typed.FollowUp;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client without threads, clock or I/O. Admits requests from any thread and runs them as {@link Tasks}. */
public final class ClientCore {

    private static final Logger LOG = LoggerFactory.getLogger(ClientCore.class);
    static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CLOSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration MAX_WAIT = Duration.ofHours(1);

    // The most that a thread other than the environment's handles in one round.
    private static final int MAX_DIRECT_REPLIES = 8;
    private static final int MAX_DIRECT_BYTES = 4 << 10;

    /** Up to this many sessions are kept without asking whether their groups still exist. */
    static final int UNCHECKED_SESSIONS = 256;

    private enum SessionUse {
        ORDINARY,
        /** The renewals that would have to wait in the ordinary session. */
        SPARE,
        /** Large commands, whose numbers would hold back the ordinary session's window during their upload. */
        LARGE
    }

    private record SessionKey(int group, SessionUse use) {}

    private final ClientSettings settings;
    private final Environment environment;
    private final Tasks tasks;
    private final Directory directory;
    private final Delivery delivery;
    private final Watches watches;
    private final IndexOrigins origins = new IndexOrigins();
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();
    private final CompletableFuture<Void> callbacksEnded = new CompletableFuture<>();
    private final Executor applicationCallbacks = this::runCallback;
    private @Nullable Thread callbackThread; // during a callback; each thread only looks for itself
    private final FutureOwner callbackOwner = _ -> Thread.currentThread().equals(callbackThread);

    /** Whether there have been direct requests, such as a coordinator's renewals. */
    private volatile boolean servesDirect;

    // Confined to the client's thread.
    private final Map<SessionKey, GroupSession> sessions = new LinkedHashMap<>(); // in the order of their checks
    private final Set<GroupSession> active = new LinkedHashSet<>();
    private long tickDelayNanos; // of the scheduled tick; 0 if there is none
    private long lastTick;

    // Guarded by this.
    private final Quota applicationQuota;
    private final Quota directQuota;
    private boolean closed;

    /** Starts discovering endpoints. */
    public ClientCore(ClientSettings settings, Environment environment) {
        this.settings = settings;
        this.environment = environment;
        tasks = new Tasks(environment, this::run, this::flush);
        directory = new Directory(settings.seeds());
        delivery = new Delivery(settings, environment, this::onResponse, directory);
        watches = new Watches(environment, delivery);
        applicationQuota = new Quota(settings);
        directQuota = new Quota(settings);
        var _ = terminated.thenRun(() -> runCallback(() -> callbacksEnded.complete(null)));
        tasks.execute(this::probe);
    }

    /** Applies a command exactly once. */
    public CompletableFuture<Applied> propose(int group, byte[] command, Completion completion) {
        return propose(group, Traffic.COMMANDS, command, null, completion);
    }

    /** Applies a command exactly once. Its first attempt carries the follow-up. */
    public CompletableFuture<Applied> proposeAndFollow(int group, byte[] command, FollowUp followUp) {
        CompletableFuture<Applied> result = propose(group, Traffic.COMMANDS, command, followUp, Completion.DIRECT);
        var _ = result.whenComplete((_, failure) -> {
            if (failure != null) {
                followUp.end();
            }
        });
        return result;
    }

    /** Applies a command exactly once, ahead of those that wait in this client. */
    public CompletableFuture<Applied> proposeRenewal(int group, byte[] command, Completion completion) {
        return propose(group, Traffic.RENEWALS, command, null, completion);
    }

    private CompletableFuture<Applied> propose(
            int group, Traffic traffic, byte[] command, @Nullable FollowUp followUp, Completion completion) {
        return admit(group, traffic, command, deadlineNanos(), completion, call -> {
            call.followUp = followUp;
            call.isUrgent = traffic == Traffic.RENEWALS;
            boolean isLarge = command.length > LargeCommands.ORDINARY_BYTES;
            GroupSession session = sessionOf(new SessionKey(group, isLarge ? SessionUse.LARGE : SessionUse.ORDINARY));
            if (call.isUrgent && session.isBacklogged()) {
                session = sessionOf(new SessionKey(group, SessionUse.SPARE));
            }
            active.add(session);
            session.propose(call);
        });
    }

    private GroupSession sessionOf(SessionKey key) {
        GroupSession session = sessions.get(key);
        if (session == null) {
            // Two checks for each new session keep the table within twice the groups that exist (ADR 165).
            for (int i = 0; i < 2 && sessions.size() >= UNCHECKED_SESSIONS; i++) {
                checkOldestSession();
            }
            session = new GroupSession(key.group, settings, environment, delivery, origins);
            sessions.put(key, session);
        }
        return session;
    }

    private void checkOldestSession() {
        SessionKey key = sessions.keySet().iterator().next();
        GroupSession session = Objects.requireNonNull(sessions.remove(key));
        if (active.contains(session)) {
            sessions.put(key, session);
        } else if (session.isOpen()) {
            sessions.put(key, session);
            session.ifGroupIsDeleted(() -> {
                if (!active.contains(session) && sessions.remove(key, session)) {
                    origins.forget(key.group);
                    delivery.forget(key.group);
                }
            });
        }
    }

    /** Runs a query, or appends a session request at most once. */
    public CompletableFuture<byte[]> send(Item item, Completion completion) {
        return admit(
                item.group(),
                item.isRead() ? Traffic.READS : Traffic.COMMANDS,
                item.payload(),
                deadlineNanos(),
                completion,
                call -> delivery.submit(item, call, call::complete, call::fail));
    }

    /** Runs a linearizable query until its answer differs from the known one, or the wait is over. */
    public CompletableFuture<byte[]> awaitChange(
            int group, byte[] query, byte[] known, Duration maxWait, Completion completion) {
        if (maxWait.isNegative() || maxWait.compareTo(MAX_WAIT) > 0) {
            throw new IllegalArgumentException("maxWait must be 0 to 1 hour, not " + maxWait);
        }
        if (query.length > WatchDigest.MAX_QUERY_BYTES) {
            return CompletableFuture.failedFuture(new ProposalRefusedException(
                    ProposalRefusedException.Reason.TOO_LARGE,
                    "a watched query of " + query.length + " bytes exceeds the limit of "
                            + WatchDigest.MAX_QUERY_BYTES));
        }
        long endNanos = environment.nanoTime() + maxWait.toNanos();
        byte[] digest = WatchDigest.of(known);
        return admit(
                group, Traffic.WATCHES, query, endNanos, completion, call -> watches.start(group, call, known, digest));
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

    private <T> CompletableFuture<T> admit(
            int group,
            Traffic traffic,
            byte[] payload,
            long deadlineNanos,
            Completion completion,
            Consumer<Call<T>> start) {
        boolean isDirect = completion == Completion.DIRECT;
        Call<T> call;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(closedException());
            }
            if (isDirect) {
                servesDirect = true;
            }
            Quota.Share share = (isDirect ? directQuota : applicationQuota).shareOf(group, traffic);
            Optional<ProposalRefusedException> refusal = share.admit(payload.length);
            if (refusal.isPresent()) {
                return CompletableFuture.failedFuture(refusal.get());
            }
            call = new Call<>(payload, deadlineNanos, share, isDirect ? Runnable::run : applicationCallbacks);
            if (!isDirect) {
                call.future.setOwner(callbackOwner);
            }
            // The caller sends a lone direct request itself. Further requests go to the client's thread, which
            // batches them.
            if (!(isDirect && share.isAlone() && payload.length <= MAX_DIRECT_BYTES && tasks.claim())) {
                tasks.execute(() -> start.accept(call));
                return call.future;
            }
        }
        tasks.runClaimed(() -> start.accept(call));
        return call.future;
    }

    /** Handles a few small replies on the thread that has read them, if the application's callbacks have a thread of their own. */
    private void onResponse(List<Reply> replies, Runnable task) {
        if (servesDirect && isSmall(replies) && tasks.claim()) {
            tasks.runClaimed(task);
        } else {
            tasks.execute(task);
        }
    }

    private static boolean isSmall(List<Reply> replies) {
        boolean isSmall = replies.size() <= MAX_DIRECT_REPLIES;
        for (int i = 0; isSmall && i < replies.size(); i++) {
            isSmall = replies.get(i).payload().length <= MAX_DIRECT_BYTES;
        }
        return isSmall;
    }

    /** A second thread costs a wake-up and splits batches, so it is used only if a callback could delay a direct request. */
    private void runCallback(Runnable callback) {
        if (servesDirect) {
            environment.runCallback(() -> callBack(callback));
        } else {
            callBack(callback);
        }
    }

    private void callBack(Runnable callback) {
        callbackThread = Thread.currentThread();
        try {
            callback.run();
        } finally {
            callbackThread = null;
        }
    }

    private void flush() {
        delivery.flush();
        if (tickDelayNanos == TICK_NANOS || (active.isEmpty() && delivery.isIdle() && watches.isIdle())) {
            return;
        }
        long delayNanos = nextTickNanos();
        if (tickDelayNanos == 0 || delayNanos == TICK_NANOS) {
            tickDelayNanos = delayNanos;
            long number = ++lastTick;
            environment.schedule(delayNanos, () -> tasks.execute(() -> tick(number)));
        }
    }

    /** A client whose commands only wait for their turn ticks seldom, because a thousand such clients may share a machine. */
    private long nextTickNanos() {
        boolean rests = watches.isIdle() && active.stream().allMatch(GroupSession::onlyAwaitsResults);
        return rests ? Math.max(TICK_NANOS, delivery.restNanos(environment.nanoTime())) : TICK_NANOS;
    }

    private void run(Runnable task) {
        if (terminated.isDone()) {
            return;
        }
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("The client of cluster {} failed and is closing", settings.cluster(), e);
            var _ = close();
        }
    }

    private void tick(long number) {
        if (number != lastTick) {
            return; // replaced by an earlier tick
        }
        tickDelayNanos = 0;
        long nowNanos = environment.nanoTime();
        delivery.tick(nowNanos);
        watches.tick(nowNanos);
        active.removeIf(session -> !session.tick(nowNanos));
    }

    private void probe() {
        delivery.probe();
        environment.schedule(PROBE_NANOS, () -> tasks.execute(this::probe));
    }

    /** Fails pending requests, and completes after a short attempt to end the sessions. */
    public synchronized CompletableFuture<Void> close() {
        if (!closed) {
            closed = true;
            tasks.execute(() -> {
                environment.schedule(CLOSE_NANOS, () -> terminated.complete(null));
                sessions.values().forEach(GroupSession::stop);
                watches.stop();
                delivery.failAll();
                var _ = CompletableFuture.allOf(sessions.values().stream()
                                .map(GroupSession::end)
                                .toArray(CompletableFuture<?>[]::new))
                        .whenComplete((_, _) -> terminated.complete(null));
            });
        }
        return callbacksEnded;
    }

    static NodeStoppedException closedException() {
        return new NodeStoppedException("the client is closed");
    }
}
