package io.balsa.raft.benchmarks.report;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The parameters of one report table, such as concurrency.
 *
 * @param values numbers and words by their names, in the order of the report
 */
public record Setting(Map<String, Object> values) {

    /** Keeps the order. */
    public Setting {
        values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
    }

    public static Setting of(String name, Object value) {
        return new Setting(Map.of(name, value));
    }

    /** A copy with one more value. */
    public Setting and(String name, Object value) {
        Map<String, Object> more = new LinkedHashMap<>(values);
        more.put(name, value);
        return new Setting(more);
    }

    @Override
    public String toString() {
        return values.entrySet().stream()
                .map(value -> value.getKey() + " " + value.getValue())
                .collect(Collectors.joining(", "));
    }
}
