package io.balsa.raft.benchmarks.report;

import java.util.List;
import java.util.Map;

/**
 * One round's result for a subject and setting.
 *
 * @param values the results, by their names in the report and in the report's order
 * @param disturbances what failed or disturbed each try, including those that were discarded
 */
record Measurement(String subject, Setting setting, Map<String, Double> values, List<String> disturbances) {

    Measurement(String subject, Setting setting, Map<String, Double> values) {
        this(subject, setting, values, List.of());
    }

    double value(String name) {
        return values.getOrDefault(name, Double.NaN);
    }
}
