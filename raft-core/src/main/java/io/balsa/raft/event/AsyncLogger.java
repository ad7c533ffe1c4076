package io.balsa.raft.event;

import io.balsa.raft.internal.shared.support.ContextLoader;
import java.time.Duration;
import java.util.List;

/** Hands events to another logger by a thread of its own. */
final class AsyncLogger implements EventLogger, RetryingLogger {

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final EventLogger target;
    private final EventQueue queue;
    private final EventLoggers.WhenFull whenFull;

    AsyncLogger(EventLogger target, int capacity, EventLoggers.WhenFull whenFull) {
        this.target = target;
        this.whenFull = whenFull;
        queue = new EventQueue("raft-events", target, capacity, ContextLoader.current());
        queue.start();
    }

    @Override
    public EventLevel level() {
        return target.level();
    }

    @Override
    public boolean wantsSource() {
        return target.wantsSource();
    }

    @Override
    public void log(RaftEvent event) {
        if (whenFull == EventLoggers.WhenFull.DROP) {
            queue.offer(event);
            return;
        }
        try {
            queue.put(event);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // the caller was interrupted, so the event is dropped
        }
    }

    @Override
    public List<String> failures() {
        return queue.failures();
    }

    @Override
    public void close() {
        queue.close(PATIENCE);
    }
}
