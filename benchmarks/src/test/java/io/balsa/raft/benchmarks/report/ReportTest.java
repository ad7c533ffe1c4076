package io.balsa.raft.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@DisplayName("ReportTest: A report")
final class ReportTest {

    private static final Setting ONE = Setting.of("concurrency", 1);
    private static final Setting MANY = Setting.of("concurrency", 64);

    private static JsonNode report(List<Measurement> rounds) {
        Report report = new Report(List.of("null", "balsa"), Optional.of("null"), List.of("rate"), rounds);
        return JsonMapper.shared().readTree(report.json(Map.of("machine", "any")));
    }

    private static Measurement rate(String subject, Setting setting, double value) {
        return new Measurement(subject, setting, Map.of("rate", value));
    }

    @Test
    @DisplayName("computes the median of an odd and of an even number of rounds")
    void medians() {
        JsonNode medians = report(List.of(
                        rate("null", ONE, 900),
                        rate("null", ONE, 100),
                        rate("null", ONE, 300),
                        rate("balsa", ONE, 10),
                        rate("balsa", ONE, 40),
                        rate("balsa", ONE, 20),
                        rate("balsa", ONE, 1000)))
                .get("medians");

        assertThat(medians.get(0).get("rate").asDouble()).isEqualTo(300);
        assertThat(medians.get(1).get("rate").asDouble()).isEqualTo(30);
    }

    @Test
    @DisplayName("leaves disturbed rounds out of a median, unless there are no others")
    void disturbedRounds() {
        Map<String, Double> disturbed = Map.of("rate", 1.0, Rounds.DISTURBED, 1.0);

        JsonNode medians = report(List.of(
                        rate("null", ONE, 100),
                        new Measurement("null", ONE, disturbed),
                        new Measurement("balsa", ONE, disturbed)))
                .get("medians");

        assertThat(medians.get(0).get("rate").asDouble()).isEqualTo(100);
        assertThat(medians.get(1).get("rate").asDouble()).isEqualTo(1);
    }

    @Test
    @DisplayName("divides each subject's median by that of the baseline, for each setting by itself")
    void ratios() {
        JsonNode ratios = report(List.of(
                        rate("null", ONE, 100),
                        rate("balsa", ONE, 50),
                        rate("null", MANY, 1000),
                        rate("balsa", MANY, 800)))
                .get("ratios");

        assertThat(ratios.size()).isEqualTo(2);
        assertThat(ratios.get(0).get("concurrency").asInt()).isEqualTo(1);
        assertThat(ratios.get(0).get("rate").asDouble()).isEqualTo(0.5);
        assertThat(ratios.get(1).get("concurrency").asInt()).isEqualTo(64);
        assertThat(ratios.get(1).get("rate").asDouble()).isEqualTo(0.8);
    }

    @Test
    @DisplayName("divides a subject by its other build, and keeps what disturbed a round")
    void builds() {
        List<Measurement> rounds = List.of(
                rate("balsa", ONE, 300),
                new Measurement("balsa@old", ONE, Map.of("rate", 100.0), List.of("a slow disk")));
        Report report = new Report(List.of("balsa", "balsa@old"), Optional.empty(), List.of("rate"), rounds);

        JsonNode json = JsonMapper.shared().readTree(report.json(Map.of()));

        assertThat(json.at("/buildRatios/0/rate").asDouble()).isEqualTo(3);
        assertThat(json.at("/rounds/1/disturbances/0").asString()).isEqualTo("a slow disk");
    }

    @Test
    @DisplayName("omits NaN and infinite values from a median")
    void missingNumbers() {
        JsonNode medians = report(List.of(
                        rate("null", ONE, Double.NaN),
                        rate("null", ONE, 7),
                        rate("balsa", ONE, Double.POSITIVE_INFINITY)))
                .get("medians");

        assertThat(medians.get(0).get("rate").asDouble()).isEqualTo(7);
        assertThat(medians.get(1).has("rate")).isFalse();
    }
}
