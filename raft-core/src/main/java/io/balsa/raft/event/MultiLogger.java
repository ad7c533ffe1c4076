package io.balsa.raft.event;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Passes each event to the loggers that want it. If a logger throws, the others still get the event. */
final class MultiLogger implements LeveledLogger, RetryingLogger {

    private final List<EventLogger> loggers;
    private volatile EventLevel own;

    /** Nothing below this level reaches any of them. */
    MultiLogger(EventLevel own, List<? extends EventLogger> loggers) {
        this.own = own;
        this.loggers = List.copyOf(loggers);
    }

    @Override
    public EventLevel level() {
        EventLevel least = EventLevel.OFF;
        for (EventLogger logger : loggers) {
            EventLevel its = logger.level();
            if (!its.isAtLeast(least)) {
                least = its;
            }
        }
        EventLevel bar = own;
        return least.isAtLeast(bar) ? least : bar;
    }

    @Override
    public void level(EventLevel least) {
        own = Objects.requireNonNull(least, "least");
    }

    @Override
    public boolean wantsSource() {
        return loggers.stream().anyMatch(EventLogger::wantsSource);
    }

    @Override
    public void log(RaftEvent event) {
        forEach(logger -> {
            if (event.level().isAtLeast(own) && event.level().isAtLeast(logger.level())) {
                logger.log(event);
            }
        });
    }

    @Override
    public void flush() {
        forEach(EventLogger::flush);
    }

    @Override
    public List<String> failures() {
        return loggers.stream()
                .flatMap(logger -> RetryingLogger.failuresOf(logger).stream())
                .toList();
    }

    @Override
    public void close() {
        forEach(EventLogger::close);
    }

    /** Runs the action for every logger, and then throws the first failure, if there was one. */
    private void forEach(Consumer<EventLogger> action) {
        RuntimeException failure = null;
        for (EventLogger logger : loggers) {
            try {
                action.accept(logger);
            } catch (RuntimeException e) {
                if (failure == null) {
                    failure = e;
                } else if (!failure.equals(e)) {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
