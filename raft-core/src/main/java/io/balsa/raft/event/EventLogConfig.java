package io.balsa.raft.event;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Event log settings, suitable for a configuration file. {@link #create} builds the logger.
 *
 * @param type the kind of logger
 * @param level the minimum level; children of a {@link Type#MULTI} and the SLF4J provider may filter further
 * @param output the destination, for {@link Type#CONSOLE} and {@link Type#STRUCTURED} only
 * @param format the line format, for the same two types
 * @param children the loggers of a {@link Type#MULTI}
 */
public record EventLogConfig(Type type, EventLevel level, Output output, Format format, List<EventLogConfig> children) {

    /** The kinds of loggers. */
    public enum Type {
        /** Plain text by default. */
        CONSOLE,
        /** JSON by default. Configuration files may also call it {@code slog}. */
        STRUCTURED,
        /** SLF4J, by the logger {@code raft.events}. */
        SLF4J,
        /** All of its children. */
        MULTI,
        /** Discards all events. */
        NOP
    }

    /** The kinds of destination. */
    public enum Target {
        /** Standard output. */
        STDOUT,
        /** Standard error. */
        STDERR,
        /** A file. */
        FILE
    }

    /**
     * The log destination.
     *
     * @param file for {@link Target#FILE} only
     * @param rotation when the file is rotated
     */
    public record Output(Target target, Optional<Path> file, FileRotation rotation) {

        /** Requires a file if and only if the target is {@link Target#FILE}. */
        public Output {
            if (file.isPresent() != (target == Target.FILE)) {
                throw new IllegalArgumentException("target FILE requires a file, and other targets take none");
            }
        }
    }

    /**
     * The line format.
     *
     * @param json whether to write JSON; if empty, the type decides
     * @param timeFormat a pattern of {@link DateTimeFormatter}; ISO 8601 if there is none
     * @param addSource whether to include the emitting source line
     */
    public record Format(Optional<Boolean> json, Optional<String> timeFormat, boolean addSource) {

        /** The type's default format. */
        public static final Format USUAL = new Format(Optional.empty(), Optional.empty(), false);
    }

    private static final Output TO_STDOUT = new Output(Target.STDOUT, Optional.empty(), FileRotation.USUAL);

    /** Validates the settings. */
    public EventLogConfig {
        children = List.copyOf(children);
        if (!children.isEmpty() && type != Type.MULTI) {
            throw new IllegalArgumentException("only a logger of type MULTI has children");
        }
    }

    /** INFO and above, to standard output. */
    public static EventLogConfig defaults() {
        return console(EventLevel.INFO);
    }

    /** Discards all events. */
    public static EventLogConfig none() {
        return new EventLogConfig(Type.NOP, EventLevel.OFF, TO_STDOUT, Format.USUAL, List.of());
    }

    /** Logs plain text to standard output. */
    public static EventLogConfig console(EventLevel level) {
        return new EventLogConfig(Type.CONSOLE, level, TO_STDOUT, Format.USUAL, List.of());
    }

    /** Logs to a file, one JSON object per line. */
    public static EventLogConfig json(EventLevel level, Path file) {
        Output output = new Output(Target.FILE, Optional.of(file), FileRotation.USUAL);
        return new EventLogConfig(Type.STRUCTURED, level, output, Format.USUAL, List.of());
    }

    /** Logs to several loggers. */
    public static EventLogConfig multi(EventLogConfig... children) {
        return new EventLogConfig(Type.MULTI, EventLevel.DEBUG, TO_STDOUT, Format.USUAL, List.of(children));
    }

    /** For development: all events, with source lines. */
    public static EventLogConfig development() {
        return console(EventLevel.DEBUG).withFormat(new Format(Optional.empty(), Optional.empty(), true));
    }

    /** For tests: all events, to a JSON file. */
    public static EventLogConfig test(Path file) {
        return json(EventLevel.DEBUG, file);
    }

    /** For production: to SLF4J and to a JSON file. */
    public static EventLogConfig production(Path file) {
        return multi(
                new EventLogConfig(Type.SLF4J, EventLevel.INFO, TO_STDOUT, Format.USUAL, List.of()),
                json(EventLevel.INFO, file));
    }

    /**
     * Reads settings from parsed JSON or YAML; see {@code docs/operating/observability.md}. Numbers and booleans may be strings,
     * and sizes and ages may have units.
     *
     * @throws IllegalArgumentException if a key or value is invalid
     */
    public static EventLogConfig of(Map<String, ?> values) {
        return EventLogConfigReader.read(values);
    }

    /** A copy with this level. */
    public EventLogConfig withLevel(EventLevel other) {
        return new EventLogConfig(type, Objects.requireNonNull(other, "other"), output, format, children);
    }

    /** A copy with this output. */
    public EventLogConfig withOutput(Output other) {
        return new EventLogConfig(type, level, Objects.requireNonNull(other, "other"), format, children);
    }

    /** A copy with this format. */
    public EventLogConfig withFormat(Format other) {
        return new EventLogConfig(type, level, output, Objects.requireNonNull(other, "other"), children);
    }

    /**
     * Creates the logger, whose level can change while in use. Close it, or give it to a node, which closes it.
     *
     * @throws UncheckedIOException if a file cannot be written
     * @throws IllegalArgumentException if the time format is invalid
     */
    public LeveledLogger create() {
        return switch (type) {
            case NOP -> new MultiLogger(level, List.of());
            case SLF4J -> new MultiLogger(level, List.of(EventLoggers.slf4j("raft.events")));
            case MULTI -> createChildren();
            case CONSOLE, STRUCTURED -> new LineLogger(level, newFormat(), newLines(), format.addSource());
        };
    }

    private LeveledLogger createChildren() {
        List<EventLogger> created = new ArrayList<>();
        try {
            children.forEach(child -> created.add(child.create()));
            return new MultiLogger(level, created);
        } catch (RuntimeException | Error e) {
            try {
                new MultiLogger(level, created).close();
            } catch (RuntimeException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        }
    }

    private EventFormat newFormat() {
        DateTimeFormatter time =
                format.timeFormat().map(DateTimeFormatter::ofPattern).orElse(DateTimeFormatter.ISO_INSTANT);
        return format.json().orElse(type == Type.STRUCTURED) ? EventFormat.json(time) : EventFormat.text(time);
    }

    private LineLogger.Lines newLines() {
        if (output.file().isPresent()) {
            try {
                return new FileLines(output.file().get(), output.rotation());
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "cannot write the event log to " + output.file().get(), e);
            }
        }
        return output.target() == Target.STDERR ? StreamLines.toStandardError() : StreamLines.toStandardOutput();
    }
}
