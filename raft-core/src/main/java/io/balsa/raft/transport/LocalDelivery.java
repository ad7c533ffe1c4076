package io.balsa.raft.transport;

import io.balsa.raft.cluster.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The delivery thread of a {@link LocalNetwork}, and its queue of events. All methods except {@link #awaitReturnFrom}
 * are called with the network's lock held; receivers are called without it.
 */
final class LocalDelivery {

    private static final Logger LOG = LoggerFactory.getLogger(LocalDelivery.class);

    /** How long closing waits for a receiver that violates its contract by blocking. */
    private static final long RETURN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ReentrantLock lock;
    private final Condition queueChanged;
    private final Condition receiverReturned;
    private final Predicate<LocalEvent> isDeliverable;
    private final PriorityQueue<LocalEvent> queue = new PriorityQueue<>();
    private final Thread thread;
    private @Nullable LocalServer currentRecipient;
    private long sequence;
    private volatile boolean ended; // written with the lock held

    /** Creates the thread. {@code isDeliverable} is called with the lock held for each event that is due. */
    LocalDelivery(ReentrantLock lock, Predicate<LocalEvent> isDeliverable) {
        this.lock = lock;
        this.queueChanged = lock.newCondition();
        this.receiverReturned = lock.newCondition();
        this.isDeliverable = isDeliverable;
        this.thread = new Thread(this::run, "raft-local-network");
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    void add(long delayNanos, LocalServer to, NodeId peer, Optional<Frame> frame) {
        LocalEvent event = new LocalEvent(System.nanoTime() + delayNanos, sequence++, to, peer, frame);
        queue.add(event);
        if (queue.element().sequence() == event.sequence()) {
            queueChanged.signal();
        }
    }

    List<LocalEvent> removeFor(LocalServer server) {
        List<LocalEvent> removed = new ArrayList<>();
        queue.removeIf(event -> event.to() == server && removed.add(event));
        return removed;
    }

    /** Ends the thread once the current receiver call has returned. */
    void end() {
        ended = true;
        queueChanged.signal();
    }

    /**
     * Waits until no call to this server's receiver is in progress and, after {@link #end}, until the thread has ended.
     * Returns at once on the delivery thread, which would wait for itself.
     */
    void awaitReturnFrom(LocalServer server) {
        if (Thread.currentThread() == thread) {
            return;
        }
        boolean interrupted = false;
        long deadline = System.nanoTime() + RETURN_TIMEOUT_NANOS;
        while (true) {
            try {
                if (awaitReturn(server, deadline)) {
                    TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
                }
                break;
            } catch (InterruptedException _) {
                interrupted = true; // keep waiting: the deadline bounds the wait
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for the server's receiver to return, and returns whether the thread is ending. */
    private boolean awaitReturn(LocalServer server, long deadline) throws InterruptedException {
        lock.lock();
        try {
            while (currentRecipient == server && deadline - System.nanoTime() > 0) {
                receiverReturned.awaitNanos(deadline - System.nanoTime());
            }
            return ended;
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        do {
            take().ifPresent(LocalDelivery::deliver);
        } while (!ended);
        take(); // signals a closing thread that the last call has returned
    }

    private static void deliver(LocalEvent event) {
        try {
            event.deliver();
        } catch (RuntimeException | Error e) {
            // One faulty receiver must not stop delivery to the other servers.
            LOG.warn(
                    "node={} the receiver threw on input from node {}",
                    event.to().node().value(),
                    event.peer().value(),
                    e);
        }
    }

    /** Waits until the next event is due; returns empty after {@link #end} or an interrupt. */
    private Optional<LocalEvent> take() {
        lock.lock();
        try {
            currentRecipient = null;
            receiverReturned.signalAll();
            while (!ended) {
                LocalEvent first = queue.peek();
                if (first == null) {
                    queueChanged.await();
                } else if (first.dueNanos() - System.nanoTime() > 0) {
                    queueChanged.awaitNanos(first.dueNanos() - System.nanoTime());
                } else if (isDeliverable.test(queue.remove())) {
                    currentRecipient = first.to();
                    return Optional.of(first);
                }
            }
        } catch (InterruptedException _) {
            // Ignore an interrupt from a receiver: only end() stops this thread.
        } finally {
            lock.unlock();
        }
        return Optional.empty();
    }
}
