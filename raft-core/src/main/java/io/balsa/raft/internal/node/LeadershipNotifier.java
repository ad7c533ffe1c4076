package io.balsa.raft.internal.node;

import io.balsa.raft.ClusterView;
import io.balsa.raft.LeadershipListener;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.request.Waiters;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls a node's {@link LeadershipListener}s and cluster listeners. A leader is caught up once it has applied an entry of its own term.
 *
 * <p>Changes are not queued: each listener is moved from the state it last saw to the current one. Thread-safe; no lock
 * is held while a listener or its executor runs.
 */
final class LeadershipNotifier implements Probe {

    private static final long NO_TERM = 0;

    private final NodeId self;
    private final boolean isWitness;
    private final ContextLoader loader;
    private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();
    private final Waiters<Void> delivered = new Waiters<>();
    private volatile long leadingTerm;
    private volatile long appliedTerm;
    private volatile boolean stopped;
    private @Nullable ClusterView view; // guarded by this

    /** @param isWitness whether the node never reports a leadership, because it could do no leader's work */
    LeadershipNotifier(NodeId self, boolean isWitness, ContextLoader loader) {
        this.self = self;
        this.isWitness = isWitness;
        this.loader = loader;
    }

    LeadershipListener.Registration add(LeadershipListener listener, Executor executor) {
        return subscribe(new LeadershipSubscriber(listener, executor));
    }

    LeadershipListener.Registration follow(Consumer<ClusterView> listener, Executor executor) {
        return subscribe(new ViewSubscriber(listener, executor));
    }

    private Subscriber subscribe(Subscriber subscriber) {
        subscribers.add(subscriber);
        subscriber.schedule();
        return subscriber;
    }

    @Override
    public void onDispatched(Ready ready) {
        long term = ready.role() == RaftRole.LEADER && !isWitness ? ready.term() : NO_TERM;
        if (!ready.coreEvents().isEmpty() && term != leadingTerm) { // every change of role comes with a core event
            leadingTerm = term;
            subscribers.forEach(Subscriber::schedule);
        }
    }

    @Override
    public void onClusterChange(ClusterView next) {
        synchronized (this) {
            view = stopped ? view : next;
        }
        subscribers.forEach(Subscriber::schedule);
    }

    @Override
    public void onAllApplied(EntryRun run, long firstIndex, long lastIndex) {
        onReached(run.term());
    }

    @Override
    public void onSnapshot(SnapshotStage stage, SnapshotInfo snapshot) {
        if (stage == SnapshotStage.RESTORED) {
            onReached(snapshot.last().term());
        }
    }

    /**
     * Notes that the state machine has reached this term. Earlier terms are ignored: a rebuild applies them again, but
     * does not end the leadership.
     */
    private void onReached(long term) {
        if (term > appliedTerm) {
            appliedTerm = term;
            subscribers.forEach(Subscriber::schedule);
        }
    }

    /** Reports the loss of the current leadership, if there is one. No later leadership is reported. */
    void stop() {
        synchronized (this) {
            stopped = true;
            if (view != null) {
                view = new ClusterView(view.term(), Optional.empty(), view.membership(), view.membershipIndex());
            }
        }
        subscribers.forEach(Subscriber::schedule);
    }

    /**
     * Returns a future that completes once no call of a listener is outstanding. The future's callbacks run under the
     * notifier's lock.
     */
    synchronized CompletableFuture<Void> whenDelivered() {
        CompletableFuture<Void> future = delivered.add();
        onCallsEnded();
        return future;
    }

    private synchronized void onCallsEnded() {
        if (!delivered.isEmpty() && subscribers.stream().noneMatch(each -> each.scheduled)) {
            delivered.takeAll().forEach(future -> future.complete(null));
        }
    }

    /** Waits for outstanding calls, unless the caller is itself a listener. */
    void awaitDelivered(long nanos) {
        if (subscribers.stream().anyMatch(each -> Thread.currentThread().equals(each.thread))) {
            return;
        }
        try {
            whenDelivered().get(nanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException _) {
            NodeLog.LOG.warn("node={} is closing before a listener has returned", self.value());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** One registered listener. The notifier's lock guards the mutable fields. */
    private abstract class Subscriber implements LeadershipListener.Registration {

        private final Executor executor;
        private boolean scheduled;
        boolean removed;
        private volatile @Nullable Thread thread;

        Subscriber(Executor executor) {
            this.executor = executor;
        }

        /** Whether the listener has yet to hear of the current state. */
        abstract boolean isBehind();

        /** The call that takes the listener towards the current state; null if it is there. */
        abstract @Nullable Runnable advance();

        void schedule() {
            synchronized (LeadershipNotifier.this) {
                if (scheduled || !isBehind()) {
                    return;
                }
                scheduled = true;
            }
            try {
                executor.execute(this::deliver);
            } catch (Throwable _) { // the executor is closed or broken; the loss must still be reported
                deliver();
            }
        }

        private void deliver() {
            for (Runnable call = nextCall(); call != null; call = nextCall()) {
                try {
                    loader.run(call);
                } catch (Throwable e) {
                    NodeLog.LOG.warn("node={} ignored the failure of a listener", self.value(), e);
                }
            }
        }

        private @Nullable Runnable nextCall() {
            synchronized (LeadershipNotifier.this) {
                Runnable call = advance();
                if (call == null) {
                    scheduled = false;
                    thread = null;
                    onCallsEnded();
                    return null;
                }
                thread = Thread.currentThread();
                return call;
            }
        }

        @Override
        public void close() {
            synchronized (LeadershipNotifier.this) {
                removed = true;
                subscribers.remove(this);
                onCallsEnded();
            }
            schedule();
        }
    }

    private final class LeadershipSubscriber extends Subscriber {

        private final LeadershipListener listener;
        private long reportedTerm;

        LeadershipSubscriber(LeadershipListener listener, Executor executor) {
            super(executor);
            this.listener = listener;
        }

        private long currentTerm() {
            long term = leadingTerm;
            return stopped || removed || term != appliedTerm ? NO_TERM : term;
        }

        @Override
        boolean isBehind() {
            return reportedTerm != currentTerm();
        }

        @Override
        @Nullable
        Runnable advance() {
            long from = reportedTerm;
            long to = currentTerm();
            if (from == to) {
                return null;
            }
            if (from != NO_TERM) {
                reportedTerm = NO_TERM;
                return () -> listener.leadershipLost(from);
            }
            reportedTerm = to;
            return () -> listener.leadershipGained(to);
        }
    }

    private final class ViewSubscriber extends Subscriber {

        private final Consumer<ClusterView> listener;
        private @Nullable ClusterView reported;

        ViewSubscriber(Consumer<ClusterView> listener, Executor executor) {
            super(executor);
            this.listener = listener;
        }

        @Override
        boolean isBehind() {
            return !removed && !Objects.equals(reported, view);
        }

        @Override
        @Nullable
        Runnable advance() {
            if (!isBehind()) {
                return null;
            }
            ClusterView next = Objects.requireNonNull(view);
            reported = next;
            return () -> listener.accept(next);
        }
    }
}
