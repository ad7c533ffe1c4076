package io.balsa.raft.examples.pages;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A number with a unit, as the docs write it. Durations are in milliseconds, and sizes in bytes. */
record Quantity(double value) {

    private static final Map<String, Double> UNITS = Map.ofEntries(
            Map.entry("", 1.0),
            Map.entry("ms", 1.0),
            Map.entry("s", 1e3),
            Map.entry("min", 60e3),
            Map.entry("hour", 3600e3),
            Map.entry("day", 24 * 3600e3),
            Map.entry("byte", 1.0),
            Map.entry("KiB", 0x1p10),
            Map.entry("MiB", 0x1p20),
            Map.entry("GiB", 0x1p30));

    private static final Pattern WRITTEN =
            Pattern.compile("(?<![\\w.])(\\d[\\d,]*(?:\\.\\d+)?)(?: (ms|s|min|hour|day|byte|KiB|MiB|GiB)s?\\b)?");

    /** Returns all quantities in a text, in order. */
    static List<Quantity> in(String text) {
        return WRITTEN.matcher(text).results().map(Quantity::of).toList();
    }

    private static Quantity of(MatchResult written) {
        double number = Double.parseDouble(written.group(1).replace(",", ""));
        return new Quantity(
                number * Objects.requireNonNull(UNITS.get(written.group(2) == null ? "" : written.group(2))));
    }

    /** Converts a number or a duration. */
    static Quantity of(Object setting) {
        return new Quantity(setting instanceof Duration time ? time.toNanos() / 1e6 : ((Number) setting).doubleValue());
    }

    /** Converts this quantity to a setter's parameter type. */
    Object as(Class<?> type) {
        if (type == Duration.class) {
            return Duration.ofNanos((long) (value * 1e6));
        }
        if (type == int.class) {
            return (int) value;
        }
        return type == long.class ? (Object) (long) value : (Object) value;
    }
}
