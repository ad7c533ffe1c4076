package io.balsa.raft.event;

import java.io.Flushable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;

/** Writes each event as a line. */
final class LineLogger implements LeveledLogger, RetryingLogger {

    /** Where lines go. */
    interface Lines extends Flushable, AutoCloseable {

        /** Writes a whole line; the end of it is not in the text. */
        void write(String line) throws IOException;

        /** See {@link RetryingLogger#failures}. */
        default List<String> failures() {
            return List.of();
        }

        @Override
        void close() throws IOException;
    }

    private final EventFormat format;
    private final Lines lines;
    private final boolean wantsSource;
    private volatile EventLevel level;

    LineLogger(EventLevel level, EventFormat format, Lines lines, boolean wantsSource) {
        this.wantsSource = wantsSource;
        this.level = level;
        this.format = format;
        this.lines = lines;
    }

    @Override
    public EventLevel level() {
        return level;
    }

    @Override
    public void level(EventLevel least) {
        level = Objects.requireNonNull(least, "least");
    }

    @Override
    public boolean wantsSource() {
        return wantsSource;
    }

    @Override
    public void log(RaftEvent event) {
        String line = format.format(event);
        try {
            lines.write(line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void flush() {
        try {
            lines.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public List<String> failures() {
        return lines.failures();
    }

    @Override
    public void close() {
        try {
            lines.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return "lines to " + lines;
    }
}
