package io.balsa.raft.event;

import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/** Logs events through SLF4J. The message holds all fields; with SLF4J 2 they are also attached as key-value pairs. */
final class Slf4jLogger implements EventLogger {

    private final Logger logger;
    private volatile boolean fluentApi = true;

    Slf4jLogger(Logger logger) {
        this.logger = logger;
    }

    /** The lowest level that the SLF4J provider's configuration enables. */
    @Override
    public EventLevel level() {
        if (logger.isDebugEnabled()) {
            return EventLevel.DEBUG;
        }
        if (logger.isInfoEnabled()) {
            return EventLevel.INFO;
        }
        if (logger.isWarnEnabled()) {
            return EventLevel.WARN;
        }
        return logger.isErrorEnabled() ? EventLevel.ERROR : EventLevel.OFF;
    }

    @Override
    public void log(RaftEvent event) {
        String message = EventText.of(event);
        if (fluentApi) {
            try {
                logWithPairs(event, message);
                return;
            } catch (NoSuchMethodError | NoClassDefFoundError _) {
                fluentApi = false; // the application runs SLF4J 1.7
            }
        }
        switch (event.level()) {
            case DEBUG -> logger.debug(message);
            case INFO -> logger.info(message);
            case WARN -> logger.warn(message);
            case ERROR, OFF -> logger.error(message);
        }
    }

    private void logWithPairs(RaftEvent event, String message) {
        LoggingEventBuilder line = logger.atLevel(levelOf(event))
                .addKeyValue("node", event.nodeId().value())
                .addKeyValue("event_type", event.name());
        for (Map.Entry<String, Object> field : event.fields().entrySet()) {
            line = line.addKeyValue(field.getKey(), field.getValue());
        }
        line.log(message);
    }

    private static Level levelOf(RaftEvent event) {
        return switch (event.level()) {
            case DEBUG -> Level.DEBUG;
            case INFO -> Level.INFO;
            case WARN -> Level.WARN;
            case ERROR, OFF -> Level.ERROR;
        };
    }
}
