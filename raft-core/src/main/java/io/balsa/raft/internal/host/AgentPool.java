package io.balsa.raft.internal.host;

import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.shared.support.FutureOwner;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs many agents round-robin on a few workers. The workers are agents themselves, so the simulator runs this code too. The
 * queue and the timers hold each agent at most once, except that stopping an agent queues it again.
 */
final class AgentPool {

    private static final int MAX_PASS = 256;
    private static final int MAX_JOINT_PASS = 4096;
    private static final int MAX_LENT_PASS = 4;

    /** Distant deadlines are rounded up to this, so that the heartbeats of many groups share a pass and a frame. */
    private static final long TIMER_GRID_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

    /** A deadline that moves further than this belongs to an agent that has gone to sleep, so its earlier timer would only cost a cycle. */
    private static final long MAX_KEPT_TIMER_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final String name;
    private final Clock clock;
    private final long originNanos;
    private final List<Worker> workers = new CopyOnWriteArrayList<>();
    private final ReadyQueue ready = new ReadyQueue();
    private final NavigableSet<PooledAgent> timers = new TreeSet<>((one, other) -> one.timerNanos == other.timerNanos
            ? Long.compare(one.number, other.number)
            : Long.compare(one.timerNanos, other.timerNanos));
    private final AtomicLong numbers = new AtomicLong();
    private final Set<Batch> allBatches = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** Weak, so that an application's thread keeps no class of this library loaded. An open batch is on its thread's stack. */
    @SuppressWarnings("ThreadLocalUsage") // a thread has one batch for each pool
    private final ThreadLocal<@Nullable WeakReference<Batch>> batches = new ThreadLocal<>();

    private volatile long firstTimerNanos = Long.MAX_VALUE;
    private volatile long lastSampleNanos; // a coarse clock
    private Consumer<Runnable> aroundPass = Runnable::run;
    private boolean joint;
    private boolean borrows;
    private @Nullable AgentPool longCycles;
    private long longCycleBytes;
    private volatile boolean closed;

    /** The wake-ups that one thread has collected. Their agents are still idle, so any other thread can wake them first. */
    private static final class Batch {
        private final PooledAgent[] agents = new PooledAgent[MAX_PASS];
        private int size;
        private boolean open;
    }

    AgentPool(String name, int size, Clock clock) {
        this.name = name;
        this.clock = clock;
        originNanos = clock.nanoTime();
        lastSampleNanos = originNanos;
        for (int i = 1; i <= size; i++) {
            workers.add(new Worker(size == 1 ? name : name + "-" + i, () -> closed = true));
        }
    }

    // --- options; set them before the workers start ---

    /** Wraps each pass over the ready agents. */
    void aroundPass(Consumer<Runnable> wrapper) {
        aroundPass = wrapper;
    }

    /** Prepares all ready agents before it runs any, so that they share one sync. */
    void prepareJointly() {
        joint = true;
    }

    /** Lets the thread that queues a few agents run them. They must not use files: that thread keeps its interrupt. */
    void borrowThreads() {
        borrows = true;
    }

    /** Hands cycles that restore or write a snapshot of more than this size to another pool. */
    void runLongCyclesOn(AgentPool pool, long snapshotBytes) {
        longCycles = pool;
        longCycleBytes = snapshotBytes;
    }

    // --- running ---

    List<AbstractAgent> workers() {
        return List.copyOf(workers);
    }

    /** Adds a worker, which the caller must start. */
    AbstractAgent addSpare() {
        Worker spare = new Worker(name + "-spare", () -> {});
        workers.add(spare);
        return spare;
    }

    /** If this returns true, the caller must stop the worker. */
    boolean removeIfIdle(AbstractAgent spare) {
        return !hasQueued() && workers.removeIf(worker -> worker.equals(spare) && !worker.busy);
    }

    /** Adds an agent, which first runs when it is woken. */
    PooledAgent add(Agent agent, PooledAgent.Owner owner) {
        return new PooledAgent(agent, owner, this, numbers.incrementAndGet());
    }

    /** Adds a wake-up to the calling thread's batch, and returns false if none is open. */
    boolean collect(PooledAgent agent) {
        Batch batch = ownBatch();
        if (batch == null || !batch.open) {
            return false;
        }
        if (batch.size == MAX_PASS && handOver(batch) > 0) {
            wakeWorker();
        }
        batch.agents[batch.size++] = agent;
        return true;
    }

    private @Nullable Batch ownBatch() {
        WeakReference<Batch> batch = batches.get();
        return batch == null ? null : batch.get();
    }

    /** Queues the collected agents that are still idle, and returns their number. */
    private int handOver(Batch batch) {
        int count = 0;
        for (int i = 0; i < batch.size; i++) {
            if (batch.agents[i].markWoken()) {
                batch.agents[count++] = batch.agents[i];
            }
        }
        if (count > 0) {
            publish(Arrays.copyOf(batch.agents, count));
        }
        Arrays.fill(batch.agents, 0, batch.size, null);
        batch.size = 0;
        return count;
    }

    /** In case a collecting thread is blocked. Racing with it can only cause a needless wake-up, or leave one for later. */
    private void wakeCollected() {
        for (Batch batch : List.copyOf(allBatches)) {
            Arrays.stream(batch.agents, 0, batch.size).filter(Objects::nonNull).forEach(PooledAgent::wake);
        }
    }

    void enqueue(PooledAgent agent) {
        publish(agent);
        wakeWorker();
    }

    /** A stopping agent must not wait for workers that have already stopped. */
    private void publish(PooledAgent... agents) {
        ready.add(agents, lastSampleNanos);
        for (int i = 0; closed && i < agents.length; i++) {
            if (agents[i].isStopping() && agents[i].prepare()) {
                agents[i].run();
            }
        }
    }

    boolean hasQueued() {
        return !ready.isEmpty();
    }

    /** Runs an action, then queues all agents that it woke as one batch. If they are few, this thread may run them. */
    void batch(Runnable action, boolean mayLend) {
        Batch batch = ownBatch();
        if (batch == null) {
            batch = new Batch();
            batches.set(new WeakReference<>(batch));
            allBatches.add(batch);
        } else if (batch.open) {
            action.run();
            return;
        }
        batch.open = true;
        try {
            action.run();
        } finally {
            batch.open = false;
            int count = handOver(batch);
            if (borrows && mayLend && count > 0 && count <= MAX_LENT_PASS && !workers.getFirst().busy) {
                workers.getFirst().runNow();
            } else if (count > 0) {
                wakeWorker();
            }
        }
    }

    private void wakeWorker() {
        for (Worker worker : workers) {
            if (!worker.busy) {
                worker.wake();
                return;
            }
        }
    }

    /** Keeps a somewhat earlier timer, so a deadline that is postponed all the time costs nothing. */
    void setTimer(PooledAgent agent, long delayNanos) {
        if (delayNanos > Long.MAX_VALUE / 2) {
            return;
        }
        long due = elapsedNanos() + delayNanos;
        if (delayNanos >= 8 * TIMER_GRID_NANOS) {
            due += Math.floorMod(-due, TIMER_GRID_NANOS);
        }
        if (due >= agent.timerNanos && due - agent.timerNanos < MAX_KEPT_TIMER_NANOS) {
            return;
        }
        boolean first;
        synchronized (timers) {
            if (agent.timerNanos != Long.MAX_VALUE) {
                timers.remove(agent);
            }
            agent.timerNanos = due;
            timers.add(agent);
            first = due < firstTimerNanos;
            firstTimerNanos = timers.first().timerNanos;
        }
        if (first) {
            wakeWorker(); // the calling worker may block in its next agent
        }
    }

    void cancelTimer(PooledAgent agent) {
        synchronized (timers) {
            timers.remove(agent);
            agent.timerNanos = Long.MAX_VALUE;
            firstTimerNanos = timers.isEmpty() ? Long.MAX_VALUE : timers.first().timerNanos;
        }
    }

    private void fireTimers() {
        long nowNanos = elapsedNanos();
        if (firstTimerNanos <= nowNanos) {
            synchronized (timers) {
                while (firstTimerNanos <= nowNanos) {
                    PooledAgent due = timers.first();
                    cancelTimer(due);
                    due.wake();
                }
            }
        }
    }

    private long elapsedNanos() {
        return clock.nanoTime() - originNanos;
    }

    /**
     * Whether more than this many agents are queued, and the first has waited since before the previous call. Only one thread may call it.
     */
    boolean sampleBacklog(long nowNanos, int agents) {
        boolean late = ready.waitsSinceBefore(lastSampleNanos);
        lastSampleNanos = nowNanos;
        return late && ready.stream().limit(agents + 1L).count() > agents;
    }

    /** Reports slow agents to their owners, and returns for how long all workers have been stuck. For one sampling thread. */
    long sampleStall(long nowNanos) {
        if (firstTimerNanos <= nowNanos - originNanos) {
            wakeWorker(); // the workers that knew of this timer may be blocked
        }
        wakeCollected();
        long stuckNanos = Long.MAX_VALUE;
        for (Worker worker : workers) {
            stuckNanos = Math.min(stuckNanos, worker.sample(nowNanos));
        }
        return stuckNanos;
    }

    /** Reports the queued agents to their owners as slow. */
    void reportQueued() {
        ready.stream().forEach(agent -> agent.owner.onSlow());
    }

    /** A worker waits, in the application's code, for a future that another agent of this pool must complete. */
    private record Wait(PooledAgent target, Future<?> future) {}

    /** Records the calling worker's wait, unless the wait could never end. Other threads may always wait. */
    boolean wouldDeadlock(PooledAgent target, Future<?> future) {
        for (Worker worker : workers) {
            if (worker.runsOnCurrentThread()) {
                synchronized (this) {
                    worker.wait = new Wait(target, future);
                    boolean isStuck = isStuck(worker, new HashSet<>());
                    if (isStuck || FutureOwner.isHypothetical(future)) {
                        worker.wait = null;
                    }
                    return isStuck;
                }
            }
        }
        return false;
    }

    /** A waiting worker depends on the worker that runs its target or, if none does, on any worker. */
    private boolean isStuck(Worker worker, Set<Worker> visited) {
        Wait wait = worker.wait;
        if (wait == null || wait.future.isDone()) {
            return false;
        }
        List<Worker> running = workers.stream()
                .filter(other -> wait.target.equals(other.current))
                .toList();
        return !visited.add(worker)
                || (running.isEmpty() ? workers : running).stream().allMatch(other -> isStuck(other, visited));
    }

    private final class Worker extends AbstractAgent {

        private final Runnable onEnd;
        private final List<PooledAgent> prepared = new ArrayList<>();
        private volatile boolean busy;
        private volatile @Nullable PooledAgent current;
        private @Nullable Wait wait; // the latest; guarded by the pool
        private long sampledPosition;
        private long sampledNanos;

        Worker(String name, Runnable onEnd) {
            super(name);
            this.onEnd = onEnd;
        }

        @Override
        protected int runCycle() {
            busy = true;
            try {
                fireTimers();
                if (ready.isEmpty()) {
                    return 0;
                }
                aroundPass.accept(joint ? this::jointPass : this::pass);
                return 1;
            } finally {
                current = null;
                busy = false;
            }
        }

        private void pass() {
            for (int count = 0; count < MAX_PASS; count++) {
                PooledAgent next = ready.poll();
                if (next == null) {
                    return;
                }
                if (workers.size() > 1 && !ready.isEmpty()) {
                    wakeWorker(); // this agent may block
                }
                if (longCycles != null && !next.isStopping() && next.agent.nextSnapshotBytes() > longCycleBytes) {
                    longCycles.enqueue(next);
                } else if (enter(next).prepare()) {
                    next.run();
                }
            }
        }

        private void jointPass() {
            prepared.clear();
            PooledAgent next;
            while (prepared.size() < MAX_JOINT_PASS && (next = ready.poll()) != null) {
                if (enter(next).prepare()) {
                    prepared.add(next);
                }
            }
            prepared.forEach(agent -> enter(agent).run());
            prepared.clear();
        }

        private PooledAgent enter(PooledAgent agent) {
            if (!borrows) {
                Thread.interrupted(); // one group's interrupt must not close another's files
            }
            onProgress();
            current = agent;
            return agent;
        }

        long sample(long nowNanos) {
            if (!isBusyAt(sampledPosition)) {
                sampledPosition = progress();
                sampledNanos = nowNanos;
                return 0;
            }
            PooledAgent slow = current;
            if (slow != null) {
                slow.owner.onSlow();
            }
            return nowNanos - sampledNanos;
        }

        @Override
        public boolean hasWork() {
            return !ready.isEmpty();
        }

        @Override
        public long nanosToDeadline() {
            long first = firstTimerNanos;
            return first == Long.MAX_VALUE ? first : Math.max(0, first - elapsedNanos());
        }

        /** The second drain covers agents that were queued just before the pool closed. */
        @Override
        protected void end() {
            drain();
            onEnd.run();
            drain();
        }

        private void drain() {
            while (hasWork()) {
                doWork();
            }
        }
    }
}
