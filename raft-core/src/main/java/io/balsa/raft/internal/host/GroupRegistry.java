package io.balsa.raft.internal.host;

import io.balsa.raft.GroupException;
import io.balsa.raft.GroupException.Reason;
import io.balsa.raft.Levels;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.host.CreationBatch.Creation;
import io.balsa.raft.internal.node.NodeRuntime;
import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.StoreMark;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.internal.shared.support.OwnedFuture;
import io.balsa.raft.internal.shared.support.SharedThreads;
import io.balsa.raft.storage.HostStorage;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Opens, restarts and deletes a host's replicas. It has a thread of its own, because these steps block, and because an interrupt
 * of a caller's thread would close shared files. Any thread may submit requests and look groups up.
 */
final class GroupRegistry extends AbstractAgent {

    private static final int MAX_REQUESTS = 1 << 16;

    /** @param creates whether the action adds a replica to the {@link CreationBatch} */
    private record Request(int group, Runnable action, CompletableFuture<?> future, boolean creates) {

        Request(int group, Runnable action, CompletableFuture<?> future) {
            this(group, action, future, /* creates= */ false);
        }
    }

    /**
     * A replica that is being stopped, and the request that waits for that.
     *
     * @param listeners present while it waits for its leadership listeners and its last time entry; after that, it waits for its agents
     */
    private record Stopping(
            HostedGroup group, Optional<Future<Void>> listeners, long deadlineNanos, Optional<Request> then) {}

    final StateMachineUsers machines = new StateMachineUsers();
    private final HostResources host;
    private final HostStorage storage;
    private final CreationBatch batch;
    private final Map<Integer, HostedGroup> groups = new ConcurrentHashMap<>();
    private final Map<Integer, Throwable> unopened = new ConcurrentHashMap<>();
    private final Map<Integer, Throwable> undeleted = new ConcurrentHashMap<>();
    private final Queue<Request> requests = new LinkedBlockingQueue<>(MAX_REQUESTS);
    private final Inbox<HostedGroup> failed = new Inbox<>();
    private final Map<Integer, Stopping> stopping = new ConcurrentSkipListMap<>();
    private final Object factoryLock =
            new Object(); // keeps this agent in a factory while another thread starts the batch
    private final AtomicBoolean helping = new AtomicBoolean();
    private volatile @Nullable Request runningRequest;
    private volatile @Nullable Thread factoryThread; // set while the application's factory builds a replica
    private volatile @Nullable NodeStoppedException refusal = new NodeStoppedException("the host was not started");

    GroupRegistry(HostResources host) {
        super("groups");
        this.host = host;
        storage = host.parts().storage();
        batch = new CreationBatch(host.environment().clock());
    }

    /** Runs before this agent starts. A group that cannot be opened does not keep the others from running. */
    void openStored() {
        for (int id : storage.unfinishedDeletions()) {
            isolate(id, "finish deleting", () -> finishDeletion(id));
        }
        for (int id : storage.groups()) {
            isolate(id, "open", () -> reopen(id));
        }
        refusal = null;
    }

    private void isolate(int id, String verb, Runnable action) {
        try {
            action.run();
        } catch (Throwable e) {
            if (e instanceof VirtualMachineError fatal && !(e instanceof StackOverflowError)) {
                throw fatal; // concerns all groups
            }
            storage.checkIntact();
            host.parts().log().error("could not {} group {}", verb, id, e);
        }
    }

    // --- look-up ---

    Collection<HostedGroup> opened() {
        return groups.values();
    }

    Optional<HostedGroup> running(int id) {
        return Optional.ofNullable(groups.get(id)).filter(HostedGroup::isRunning);
    }

    /** The membership of each group that this host leads. */
    SortedMap<Integer, Membership> led() {
        SortedMap<Integer, Membership> led = new TreeMap<>();
        for (HostedGroup group : groups.values()) {
            RaftStatus status = group.node.status();
            if (status.isLeader()) {
                led.put(group.id, status.membership());
            }
        }
        return led;
    }

    Map<Integer, Throwable> unopened() {
        return unopened;
    }

    /** The deleted groups whose application data could not be deleted. */
    Map<Integer, Throwable> undeleted() {
        return undeleted;
    }

    Optional<NodeStoppedException> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** A factory may use the groups that were created before its own, so a look-up from a factory starts them. */
    void startBatchForFactory() {
        if (Thread.currentThread().equals(factoryThread)) {
            synchronized (factoryLock) {
                factoryThread = null;
                startBatch();
            }
        }
    }

    /**
     * A factory may also be slow, or wait for an earlier creation's future. Another thread then starts the batch. Called periodically,
     * by one of the host's threads, which must not block.
     */
    void startBatchBehindSlowFactory() {
        if (factoryThread != null && batch.isOverdue() && helping.compareAndSet(false, true)) {
            ContextLoader.current().on(SharedThreads.LISTENERS).execute(() -> {
                synchronized (factoryLock) {
                    if (factoryThread != null) {
                        startBatch();
                    }
                }
                helping.set(false);
            });
        }
    }

    HostedGroup require(int id) {
        HostedGroup group = groups.get(id);
        if (group != null) {
            return group;
        }
        requireRunning();
        Throwable failure = unopened.get(id);
        if (failure != null) {
            throw new GroupException(id, Reason.FAILED, "could not be opened on " + hostName() + ": " + failure);
        }
        throw storage.isDeleted(id)
                ? deleted(id)
                : new GroupException(id, Reason.UNKNOWN, "has no replica on " + hostName());
    }

    private void requireRunning() {
        NodeStoppedException stopped = refusal;
        if (stopped != null) {
            throw stopped;
        }
    }

    private GroupException deleted(int id) {
        return new GroupException(
                id,
                Reason.DELETED,
                "was deleted from " + hostName() + "; join it again, or use a new id for a new group");
    }

    private String hostName() {
        return "host " + host.parts().self().value();
    }

    // --- requests ---

    private <T> CompletableFuture<T> newFuture() {
        OwnedFuture<T> future = new OwnedFuture<>();
        future.setOwner(_ -> runsOnCurrentThread() && factoryThread == null); // see startBatchBehindSlowFactory
        return future;
    }

    /** Bootstraps the group if the membership contains this host, and joins it otherwise. */
    CompletableFuture<RaftNode> add(int id, Membership initial, Levels levels) {
        CompletableFuture<RaftNode> future = newFuture();
        submit(new Request(id, () -> create(id, initial, levels, future), future, /* creates= */ true));
        return future;
    }

    private void create(int id, Membership initial, Levels levels, CompletableFuture<RaftNode> future) {
        if (storage.initialMembership(id).isPresent()) {
            throw new GroupException(id, Reason.EXISTS, "already has a replica on " + hostName());
        }
        if (storage.isDeleted(id) && initial.contains(host.parts().self())) {
            throw deleted(id);
        }
        initial.members().values().forEach(host.network().directory::check);
        if (storage.unfinishedDeletions().contains(id)) {
            finishDeletion(id);
        }
        Creation creation = new Creation(build(id, initial), levels, future);
        if (host.network().directory.knowsAll(initial.members().keySet())) {
            batch.add(creation);
        } else {
            batch.addLast(creation); // its start announces the addresses that the next creation is checked against
        }
    }

    private void startBatch() {
        for (Creation next = batch.poll(); next != null; next = batch.poll()) {
            Creation creation = next;
            Runnable start = () -> creation.future().complete(start(creation.group(), creation.levels()));
            attempt(new Request(creation.group().id, start, creation.future()));
        }
    }

    private RaftNode reopen(int id) {
        Membership stored = storage.initialMembership(id).orElseThrow();
        return start(build(id, StoreMark.strip(stored, host.parts().self())), Levels.BASELINE);
    }

    private HostedGroup build(int id, Membership initial) {
        factoryThread = Thread.currentThread();
        try {
            return new HostedGroup(id, initial, host, this);
        } catch (Throwable e) {
            onOpenFailed(id, e);
            throw e;
        } finally {
            synchronized (factoryLock) {
                factoryThread = null;
            }
        }
    }

    private RaftNode start(HostedGroup group, Levels levels) {
        try {
            group.start(levels);
            groups.put(group.id, group);
            unopened.remove(group.id);
            return group.node;
        } catch (Throwable e) {
            onOpenFailed(group.id, e);
            throw e;
        }
    }

    private void onOpenFailed(int id, Throwable cause) {
        machines.release(id);
        if (storage.initialMembership(id).isPresent()) {
            unopened.put(id, cause);
            groups.remove(id);
        }
    }

    CompletableFuture<RaftNode> restart(int id) {
        CompletableFuture<RaftNode> future = newFuture();
        Request reopen = new Request(id, () -> future.complete(reopen(id)), future);
        Function<NodeRuntime, CompletableFuture<Void>> finish =
                node -> node.finishLogTime().thenCompose(_ -> node.finishVerdicts());
        submit(new Request(id, () -> stopThen(reopen, finish), future));
        return future;
    }

    CompletableFuture<Void> delete(int id, boolean force) {
        CompletableFuture<Void> future = newFuture();
        Runnable erase = () -> {
            storage.delete(id);
            groups.remove(id);
            machines.release(id);
            unopened.remove(id);
            finishDeletion(id);
            future.complete(null);
        };
        // The other replicas may be gone already, so a last time entry is not worth a wait.
        Request next = new Request(id, erase, future);
        Request stop = new Request(id, () -> stopThen(next, _ -> CompletableFuture.completedFuture(null)), future);
        submit(force ? stop : new Request(id, () -> whenRemoved(require(id), stop), future));
        return future;
    }

    /** A running replica asks its group, which does not block this thread. A stopped replica can only consult its log. */
    private void whenRemoved(HostedGroup group, Request next) {
        var _ = group.node.retire().whenComplete((retired, failure) -> {
            Runnable decide = () -> {
                if (!group.equals(require(group.id))) {
                    throw new GroupException(group.id, Reason.BUSY, "was restarted meanwhile; retry");
                }
                requireRemoved(group.id, failure == null ? retired : hasLoggedRemoval(group.node.status()));
                next.action.run();
            };
            submit(new Request(group.id, decide, next.future));
        });
    }

    private boolean hasLoggedRemoval(RaftStatus status) {
        return !status.membership().contains(host.parts().self()) && status.membershipIndex() <= status.commitIndex();
    }

    private void requireRemoved(int id, boolean removed) {
        if (!removed) {
            throw new GroupException(
                    id,
                    Reason.STILL_MEMBER,
                    "may still count on " + hostName()
                            + "; remove the host from its membership first, or destroy the replica");
        }
    }

    private void finishDeletion(int id) {
        try {
            host.parts().deleteData().accept(id);
        } catch (Throwable e) {
            undeleted.put(id, e);
            throw e;
        }
        undeleted.remove(id);
        storage.finishDeletion(id);
    }

    private void stopThen(Request next, Function<NodeRuntime, CompletableFuture<Void>> lastStep) {
        Stopping earlier = stopping.get(next.group);
        if (unopened.containsKey(next.group)) {
            run(next);
        } else if (earlier != null && earlier.then.isPresent()) {
            throw new GroupException(next.group, Reason.BUSY, "is being restarted or deleted");
        } else {
            HostedGroup group = require(next.group);
            stopListeners(group, lastStep.apply(group.node), next);
        }
    }

    /** Leader-only work stops before a successor is elected, and before its data is reopened or deleted. */
    private void stopListeners(HostedGroup group, CompletableFuture<Void> lastStep, Request next) {
        CompletableFuture<Void> listeners = CompletableFuture.allOf(group.node.stopListeners(), lastStep);
        if (listeners.isDone()) {
            stop(group, Optional.of(next));
            return;
        }
        long deadlineNanos = host.environment().clock().nanoTime()
                + host.parts().config().closeTimeout().toNanos() / 2;
        stopping.put(group.id, new Stopping(group, Optional.of(listeners), deadlineNanos, Optional.of(next)));
        var _ = listeners.thenRun(this::wake);
    }

    private void stop(HostedGroup group, Optional<Request> then) {
        RaftConfig config = host.parts().config();
        long patienceNanos = Math.max(
                config.closeTimeout().toNanos(), config.electionTimeout().toNanos());
        long deadlineNanos = host.environment().clock().nanoTime() + patienceNanos;
        stopping.put(group.id, new Stopping(group, Optional.empty(), deadlineNanos, then));
        group.halt(Optional.empty());
    }

    private void submit(Request request) {
        if (!requests.offer(request)) {
            request.future.completeExceptionally(new GroupException(
                    request.group, Reason.BUSY, "must wait: " + MAX_REQUESTS + " requests are queued"));
        }
        refusal().ifPresentOrElse(this::failQueued, this::wake);
    }

    /** A failed replica is closed, so that it holds no shared resource. */
    void onFailure(HostedGroup group) {
        failed.put(group);
        wake();
    }

    // --- the duty cycle ---

    @Override
    protected int runCycle() {
        for (HostedGroup group : failed.takeAll()) {
            if (group.equals(groups.get(group.id)) && !stopping.containsKey(group.id)) {
                stop(group, Optional.empty());
            }
        }
        stopping.values().stream().filter(this::isOver).toList().forEach(this::advance);
        Request next = requests.poll();
        if (next == null) {
            return 0;
        }
        while (next != null) {
            run(next);
            next = batch.hasRoom() && isCreationNext() ? requests.poll() : null;
        }
        startBatch();
        return 1;
    }

    private boolean isCreationNext() {
        Request next = requests.peek();
        return next != null && next.creates;
    }

    private boolean isOver(Stopping stop) {
        return stop.listeners.map(Future::isDone).orElseGet(stop.group::hasEnded)
                || host.environment().clock().nanoTime() - stop.deadlineNanos >= 0;
    }

    private void advance(Stopping stop) {
        if (stop.listeners.isPresent()) {
            stop.group.node.awaitListeners(0); // warns if the deadline has passed
            stop(stop.group, stop.then);
        } else {
            close(stop);
        }
    }

    private void close(Stopping stop) {
        boolean ended = stop.group.hasEnded();
        stop.group.closeWithoutWaiting();
        stopping.remove(stop.group.id);
        if (ended) {
            stop.group.closeStorage();
            stop.then.ifPresent(this::run);
        } else {
            stop.then.ifPresent(request -> request.future.completeExceptionally(new GroupException(
                    request.group,
                    Reason.BUSY,
                    "is stopped, but one of its threads is blocked; retry once it returns")));
        }
    }

    private void run(Request request) {
        refusal().ifPresentOrElse(request.future::completeExceptionally, () -> attempt(request));
    }

    private void attempt(Request request) {
        Request outer = runningRequest;
        runningRequest = request;
        try {
            Thread.interrupted(); // a callback's interrupt would close shared files
            request.action.run();
            NodeStoppedException stopped = refusal;
            if (stopped != null) {
                refuse(stopped); // the action may have begun a stop that the first refusal did not see
                running(request.group).ifPresent(late -> stop(late, Optional.empty()));
            }
        } catch (Throwable e) {
            request.future.completeExceptionally(e);
        } finally {
            runningRequest = outer;
        }
    }

    /** Fails a request that is still blocked when the host stops waiting for this agent. It may yet take effect. */
    void failRunningRequest() {
        batch.fail(new NodeStoppedException("the host was closed during a creation, which may still take effect"));
        Request request = runningRequest;
        if (request != null) {
            request.future.completeExceptionally(
                    new NodeStoppedException("the host was closed during a request for group " + request.group
                            + ", which may still take effect"));
        }
    }

    @Override
    public boolean hasWork() {
        return !requests.isEmpty()
                || !failed.isEmpty()
                || stopping.values().stream().anyMatch(this::isOver);
    }

    @Override
    public long nanosToDeadline() {
        long nowNanos = host.environment().clock().nanoTime();
        return stopping.values().stream()
                .mapToLong(stop -> Math.max(0, stop.deadlineNanos - nowNanos))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Fails all waiting and later requests. Called by any thread. */
    void refuse(NodeStoppedException reason) {
        refusal = reason;
        failQueued(reason);
        stopping.values().forEach(stop -> stop.then.ifPresent(request -> request.future.completeExceptionally(reason)));
    }

    private void failQueued(NodeStoppedException reason) {
        for (Request request = requests.poll(); request != null; request = requests.poll()) {
            request.future.completeExceptionally(reason);
        }
    }

    @Override
    protected void end() {
        refusal().ifPresent(this::refuse);
    }
}
