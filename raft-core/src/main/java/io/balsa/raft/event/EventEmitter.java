package io.balsa.raft.event;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.shared.support.ContextLoader;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Delivers a node's events to loggers and listeners. Each has its own bounded queue and thread, so a slow or failing
 * one affects neither the node nor the others. On overflow, events are dropped and counted, leadership events last.
 *
 * <p>Check {@link #emits} to avoid creating an unwanted event. Thread-safe; only {@link #close} blocks.
 */
public final class EventEmitter implements AutoCloseable {

    private static final int CAPACITY = 1 << 16;
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final EventQueue[] NO_QUEUES = {};

    private final NodeId node;
    private final ContextLoader loader = ContextLoader.current();
    private volatile EventQueue[] queues = NO_QUEUES; // replaced as a whole, under the lock
    private volatile boolean recordsSource; // true once any logger has asked for source lines
    private int number;
    private boolean closed;

    /** Creates an emitter with no subscribers. They will see the caller's context class loader. */
    public EventEmitter(NodeId node) {
        this.node = node;
    }

    /** The emitting node. */
    public NodeId nodeId() {
        return node;
    }

    /** Whether any subscriber accepts this level. */
    public boolean emits(EventLevel level) {
        for (EventQueue queue : queues) {
            if (level.isAtLeast(queue.level())) {
                return true;
            }
        }
        return false;
    }

    /** Whether any subscriber accepts this type. */
    public boolean emits(EventType type) {
        return emits(type.level());
    }

    /** An origin with this node and the current time. */
    public Origin origin() {
        return new Origin(Instant.now(), node, recordsSource ? caller() : Optional.empty());
    }

    private static Optional<String> caller() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> !frame.getClassName().equals(EventEmitter.class.getName()))
                        .findFirst()
                        .map(frame -> frame.getFileName() + ":" + frame.getLineNumber()));
    }

    /** Queues the event for every subscriber that accepts its level. */
    public void emit(RaftEvent event) {
        for (EventQueue queue : queues) {
            if (event.level().isAtLeast(queue.level())) {
                queue.offer(event);
            }
        }
    }

    /** Emits an application event at level INFO. */
    public void emitCustom(String name, Map<String, ?> fields) {
        if (emits(EventLevel.INFO)) {
            emit(new CustomEvent(origin(), name, EventLevel.INFO, fields));
        }
    }

    /** One sentence for each logger or listener that keeps failing. The node's health reports them. */
    public List<String> failures() {
        return Arrays.stream(queues).flatMap(queue -> queue.failures().stream()).toList();
    }

    /** Subscribes a logger, which is closed when the subscription ends. */
    public Subscription add(EventLogger logger) {
        return add(logger, CAPACITY);
    }

    /**
     * Subscribes a listener to this level and above. It is called in order, on its own thread.
     *
     * @param capacity the queue capacity; excess events are dropped and counted
     */
    public Subscription subscribe(EventLevel level, int capacity, Consumer<RaftEvent> listener) {
        if (capacity < 1) {
            throw new IllegalArgumentException("the queue capacity must be at least 1, not " + capacity);
        }
        return add(new Listener(level, listener), capacity);
    }

    private Subscription add(EventLogger logger, int capacity) {
        synchronized (this) {
            if (closed) {
                throw new IllegalStateException("the event emitter is closed");
            }
            EventQueue queue = new EventQueue("raft-" + node.value() + "-events-" + ++number, logger, capacity, loader);
            recordsSource |= logger.wantsSource();
            queue.start();
            queues = Stream.concat(Arrays.stream(queues), Stream.of(queue)).toArray(EventQueue[]::new);
            return new Subscription(this, queue);
        }
    }

    void end(EventQueue queue) {
        synchronized (this) {
            queues = Arrays.stream(queues).filter(other -> !other.equals(queue)).toArray(EventQueue[]::new);
        }
        queue.close(PATIENCE);
    }

    /** Drains each queue for up to about a second, then closes the loggers. Idempotent. */
    @Override
    public void close() {
        EventQueue[] left;
        synchronized (this) {
            closed = true;
            left = queues;
        }
        Arrays.stream(left).forEach(this::end);
    }

    /** A function as a logger. */
    private record Listener(EventLevel level, Consumer<RaftEvent> listener) implements EventLogger {
        @Override
        public void log(RaftEvent event) {
            listener.accept(event);
        }
    }
}
