package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.IdleStrategy;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.internal.shared.support.SharedThreads;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Gives each agent a daemon thread of its own, which parks or spins while there is nothing to do. While it is parked, another
 * thread may be lent to the agent, see {@link Handle#runNow}. Threads are named {@code <prefix>-<agent>}.
 *
 * @param loader what the agents and the queries see, on any thread
 */
public record ThreadScheduler(String prefix, IdleStrategy idleStrategy, ContextLoader loader)
        implements AgentScheduler {

    private static final ThreadShare SLOW_QUERIES = new ThreadShare(SharedThreads.SLOW_QUERIES);

    private static final int SPINS = 20_000; // some ten microseconds up to a hundred

    private static final int MAX_LENT_CYCLES = 2;
    private static final long OUT_OF_MEMORY_PAUSE_NANOS = 100_000_000;

    /** A scheduler with the caller's context class loader. */
    public ThreadScheduler(String prefix, IdleStrategy idleStrategy) {
        this(prefix, idleStrategy, ContextLoader.current());
    }

    @Override
    public Handle start(Agent agent, FailureHandler onFailure) {
        Runner runner = new Runner(agent, onFailure, idleStrategy == IdleStrategy.SPIN ? SPINS : 0, loader);
        runner.thread.setName(prefix + "-" + agent.name());
        runner.thread.setDaemon(true);
        runner.thread.start();
        return runner;
    }

    @Override
    public boolean runsInBackground() {
        return true;
    }

    @Override
    public Optional<QueryThreads> queryThreads() {
        return Optional.of(
                new QueryThreads(loader.on(SharedThreads.QUERIES), SharedThreads.QUERIES_PER_REPLICA, SLOW_QUERIES));
    }

    private static final class Runner implements Runnable, Handle {

        private final Agent agent;
        private final FailureHandler onFailure;
        private final int spins;
        private final ContextLoader loader;
        private final Thread thread;

        // Allocated in advance, because they may have to run on a full heap.
        private final Runnable reportFailure = this::reportFailure;
        private final Runnable stopAgent;
        /** Held by the thread running the agent. The agent's own thread releases it only while parked. */
        private final ReentrantLock turn = new ReentrantLock();

        private volatile boolean parked; // whether new work needs an unpark: no thread is about to look for it
        private volatile boolean stopped;
        private long parkedUntilNanos; // guarded by turn, as is the next
        private @Nullable Throwable failure; // what the agent has thrown on a thread that was lent to it

        Runner(Agent agent, FailureHandler onFailure, int spins, ContextLoader loader) {
            this.agent = agent;
            this.onFailure = onFailure;
            this.spins = spins;
            this.stopAgent = agent::onStop;
            this.loader = loader;
            this.thread = loader.giveTo(new Thread(this));
        }

        @Override
        public void run() {
            try {
                turn.lock(); // still held at exit, so no thread runs the agent after its last cycle
                while (!stopped && failure == null) {
                    if (agent.doWork() == 0) {
                        idle();
                    }
                }
                if (failure == null) {
                    agent.doWork(); // drains work queued before the stop
                }
            } catch (Throwable thrown) { // errors too: an unreported death would hang the node
                failure = thrown;
            }
            try {
                runWhenMemoryAllows(reportFailure);
            } finally {
                runWhenMemoryAllows(stopAgent);
            }
        }

        private void reportFailure() {
            if (failure != null) {
                onFailure.onFailure(agent, failure);
            }
        }

        /** A full heap that killed the agent must not also kill the report: the node would stay live without this thread. */
        private void runWhenMemoryAllows(Runnable step) {
            while (true) {
                try {
                    step.run();
                    return;
                } catch (OutOfMemoryError _) {
                    clearInterrupt();
                    park(OUT_OF_MEMORY_PAUSE_NANOS);
                }
            }
        }

        private void idle() {
            for (int i = 0; i < spins; i++) {
                if (agent.hasWork() || stopped) {
                    return;
                }
                Thread.onSpinWait();
            }
            // Producers queue work, then read parked; this thread sets parked, then checks for work. At least one sees
            // the other.
            parked = true;
            if (!agent.hasWork() && !stopped) {
                clearInterrupt();
                // Read before the agent's clock, and after it in isDueWhileParked: an unchanged deadline never looks
                // earlier.
                long nowNanos = System.nanoTime();
                long nanos = agent.nanosToDeadline();
                parkedUntilNanos = nanos == Long.MAX_VALUE ? nanos : nowNanos + nanos;
                turn.unlock();
                // A lock inside the agent may have used up the permit of a wake-up or a stop.
                if (parked && !stopped) {
                    park(nanos);
                }
                parked = false; // before locking: no further wake-up is needed
                turn.lock();
            }
            parked = false;
        }

        private void park(long nanos) {
            if (nanos == Long.MAX_VALUE) {
                LockSupport.park(this);
            } else if (nanos > 0) {
                LockSupport.parkNanos(this, nanos);
            }
        }

        /** An interrupt left by a callback would keep the thread from parking. */
        private static void clearInterrupt() {
            Thread.interrupted();
        }

        @Override
        public void wake() {
            if (parked && !turn.isHeldByCurrentThread()) { // on a lent thread, the agent may wake itself
                parked = false;
                LockSupport.unpark(thread);
            }
        }

        @Override
        public void runNow() {
            if (turn.isHeldByCurrentThread()) {
                return; // the agent has called itself, and looks for more work anyway
            }
            if (!turn.tryLock()) {
                wake();
                return;
            }
            boolean ownThreadIsWanted = true;
            ClassLoader outer = loader.enter();
            try {
                if (failure == null && !stopped) {
                    ownThreadIsWanted = runLent() || isDueWhileParked(agent.nanosToDeadline());
                }
            } catch (Throwable thrown) {
                failure = thrown;
            } finally {
                turn.unlock();
                ContextLoader.leave(outer);
            }
            if (ownThreadIsWanted) {
                LockSupport.unpark(thread);
            }
        }

        /** Also serves inputs that arrive meanwhile, such as a second follower's reply. Returns whether work is left. */
        private boolean runLent() {
            for (int cycle = 0; cycle < MAX_LENT_CYCLES; cycle++) {
                parked = false;
                agent.doWork();
                parked = true;
                if (!agent.hasWork()) {
                    return false;
                }
            }
            return true;
        }

        private boolean isDueWhileParked(long nanos) {
            return nanos != Long.MAX_VALUE
                    && (parkedUntilNanos == Long.MAX_VALUE || System.nanoTime() + nanos - parkedUntilNanos < 0);
        }

        @Override
        public void stop() {
            stopped = true;
            LockSupport.unpark(thread);
        }

        @Override
        public boolean awaitStopped(long nanos) {
            if (Thread.currentThread().equals(thread) || turn.isHeldByCurrentThread()) {
                return true;
            }
            join(Math.max(nanos, 1));
            if (thread.isAlive()) {
                thread.interrupt(); // last resort for a blocked agent
                join(TimeUnit.MILLISECONDS.toNanos(100));
            }
            return !thread.isAlive();
        }

        /** Ignores interrupts: returning early could close the storage while the agent uses it. */
        private void join(long nanos) {
            boolean interrupted = false;
            long begin = System.nanoTime();
            for (long left = nanos; left > 0 && thread.isAlive(); left = nanos - (System.nanoTime() - begin)) {
                try {
                    TimeUnit.NANOSECONDS.timedJoin(thread, left);
                } catch (InterruptedException _) {
                    interrupted = true;
                }
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
