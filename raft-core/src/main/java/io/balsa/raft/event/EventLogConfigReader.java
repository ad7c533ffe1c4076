package io.balsa.raft.event;

import io.balsa.raft.event.EventLogConfig.Format;
import io.balsa.raft.event.EventLogConfig.Output;
import io.balsa.raft.event.EventLogConfig.Target;
import io.balsa.raft.text.Durations;
import io.balsa.raft.text.Numbers;
import io.balsa.raft.text.Sizes;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Reads an {@link EventLogConfig} out of maps, as parsers of configuration files give them, and says exactly what is wrong. */
final class EventLogConfigReader {

    private static final long MIB = 1 << 20;

    /** One section of the configuration: its path, for error messages, and its values. */
    private record Section(String path, Map<?, ?> values) {

        Section allowOnly(String... names) {
            for (Object name : values.keySet()) {
                if (!Set.of(names).contains(String.valueOf(name))) {
                    throw new IllegalArgumentException(path + name + " is unknown; valid keys are " + List.of(names));
                }
            }
            return this;
        }

        Optional<String> text(String name) {
            return Optional.ofNullable(values.get(name)).map(String::valueOf);
        }

        Optional<Boolean> flag(String name) {
            return parsed(name, "true or false", EventLogConfigReader::parseFlag);
        }

        /** Typed values and text take the same route, so {@code 100}, {@code 100.0} and {@code "100"} are equal. */
        <T> Optional<T> parsed(String name, String expected, Function<String, T> parser) {
            try {
                return Optional.ofNullable(values.get(name))
                        .map(EventLogConfigReader::textOf)
                        .map(parser);
            } catch (IllegalArgumentException | ArithmeticException e) {
                throw new IllegalArgumentException(
                        path + name + " must be " + expected + ", not " + values.get(name), e);
            }
        }

        Section section(String name) {
            Object value = values.get(name);
            if (value == null) {
                return new Section(path + name + ".", Map.of());
            }
            if (value instanceof Map<?, ?> map) {
                return new Section(path + name + ".", map);
            }
            throw new IllegalArgumentException(path + name + " must be a map, not " + value);
        }
    }

    private EventLogConfigReader() {}

    static EventLogConfig read(Map<String, ?> values) {
        return read(new Section("", values));
    }

    private static EventLogConfig read(Section all) {
        all.allowOnly("type", "level", "output", "format", "children");
        EventLogConfig.Type type =
                all.text("type").map(text -> typeOf(all, text)).orElse(EventLogConfig.Type.CONSOLE);
        EventLevel usual = type == EventLogConfig.Type.MULTI ? EventLevel.DEBUG : EventLevel.INFO;
        return new EventLogConfig(
                type,
                all.text("level").map(EventLevel::parse).orElse(usual),
                readOutput(all.section("output")),
                readFormat(all.section("format")),
                readChildren(all));
    }

    private static EventLogConfig.Type typeOf(Section all, String text) {
        return text.strip().equalsIgnoreCase("slog")
                ? EventLogConfig.Type.STRUCTURED
                : constant(EventLogConfig.Type.class, all.path() + "type", text);
    }

    private static <E extends Enum<E>> E constant(Class<E> type, String path, String text) {
        for (E constant : type.getEnumConstants()) {
            if (constant.name().equalsIgnoreCase(text.strip())) {
                return constant;
            }
        }
        throw new IllegalArgumentException(path + " must be one of "
                + List.of(type.getEnumConstants()).toString().toLowerCase(Locale.ROOT) + ", not '" + text + "'");
    }

    private static Output readOutput(Section output) {
        output.allowOnly("target", "file");
        Section file = output.section("file").allowOnly("path", "max_size", "max_backups", "max_age", "compress");
        Optional<Path> path = file.text("path").map(Path::of);
        Target target = output.text("target")
                .map(text -> constant(Target.class, output.path() + "target", text))
                .orElse(path.isPresent() ? Target.FILE : Target.STDOUT);
        FileRotation usual = FileRotation.USUAL;
        FileRotation rotation = new FileRotation(
                file.parsed(
                                "max_size",
                                "a whole number of MiB or a size such as 512KiB",
                                EventLogConfigReader::parseSize)
                        .orElse(usual.maxBytes()),
                file.parsed("max_backups", "a whole number", Numbers::parseInt).orElse(usual.maxBackups()),
                file.parsed(
                                "max_age",
                                "a whole number of days or a duration such as 12h",
                                EventLogConfigReader::parseAge)
                        .orElse(usual.maxAge()),
                file.flag("compress").orElse(usual.compress()));
        return new Output(target, path, rotation);
    }

    private static String textOf(Object value) {
        return value instanceof BigDecimal number
                ? number.stripTrailingZeros().toString()
                : value.toString().strip();
    }

    private static boolean parseFlag(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("'" + text + "' is not a boolean");
        };
    }

    private static long parseSize(String text) {
        return hasUnit(text) ? Sizes.parse(text) : Math.multiplyExact(Numbers.parseLong(text), MIB);
    }

    private static Duration parseAge(String text) {
        return hasUnit(text) ? Durations.parse(text) : Duration.ofDays(Numbers.parseLong(text));
    }

    private static boolean hasUnit(String text) {
        return !text.isEmpty() && Character.isLetter(text.charAt(text.length() - 1));
    }

    private static Format readFormat(Section format) {
        format.allowOnly("json", "time_format", "add_source");
        return new Format(
                format.flag("json"),
                format.text("time_format"),
                format.flag("add_source").orElse(false));
    }

    private static List<EventLogConfig> readChildren(Section all) {
        Object children = all.values().get("children");
        if (children == null) {
            return List.of();
        }
        if (!(children instanceof List<?> list)) {
            throw new IllegalArgumentException(all.path() + "children must be a list, not " + children);
        }
        return list.stream()
                .map(child -> {
                    if (child instanceof Map<?, ?> map) {
                        return read(new Section(all.path() + "children.", map));
                    }
                    throw new IllegalArgumentException(all.path() + "each of children must be a map, not " + child);
                })
                .toList();
    }
}
