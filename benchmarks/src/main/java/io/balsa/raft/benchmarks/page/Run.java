package io.balsa.raft.benchmarks.page;

import io.balsa.raft.benchmarks.report.Rounds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The medians of one benchmark run, reduced to what the page shows. The fields have the names of {@code --json}. */
record Run(String machine, String work, String baseline, List<Row> rows) {

    static final String RATE = "commits/s";
    static final String P50 = "p50 us";
    static final String P99 = "p99 us";
    static final String CPU = "CPU s/million commits";
    static final String ALLOCATED = "bytes allocated/commit, leader";

    static final String SLOWEST = "slowest round";
    static final String FASTEST = "fastest round";

    private static final List<String> KEPT = List.of(
            "subject",
            "load",
            "groups",
            "concurrency",
            "rate",
            RATE,
            P50,
            P99,
            CPU,
            ALLOCATED,
            SLOWEST,
            FASTEST,
            Rounds.DISTURBED,
            Rounds.FAILED_TRIES);
    private static final int PAYLOAD_BYTES = 256;

    /** One subject under one load. */
    record Row(JsonNode fields) {

        String subject() {
            return fields.path("subject").asString("");
        }

        String kind() {
            return fields.path("load").asString("callbacks");
        }

        /** NaN if it was not measured. */
        double value(String name) {
            return fields.path(name).asDouble(Double.NaN);
        }

        String load() {
            String size = fields.has("rate") ? whole(value("rate")) + "/s" : whole(value("concurrency"));
            return kind() + ", " + size + (fields.has("groups") ? ", " + whole(value("groups")) + " groups" : "");
        }
    }

    /** Reads the data file, or what {@code cluster}, {@code open-loop}, {@code remote} or {@code groups} wrote. */
    static List<Run> read(Path file) throws IOException {
        JsonNode root = JsonMapper.shared().readTree(Files.readAllBytes(file));
        return (root.isArray() ? root.valueStream() : Stream.of(root))
                .map(run -> of(run, file))
                .toList();
    }

    private static Run of(JsonNode run, Path file) {
        JsonNode report = run.has("medians") ? run : run.path("throughput against a one-group host");
        boolean standard = run.path("sync delay").asString("0 us").equals("0 us")
                && run.path("flags").asString("none").equals("none");
        List<Row> rows = new ArrayList<>();
        for (JsonNode median : report.path("medians")) {
            standard &= median.path("payloadBytes").asInt(median.path("payload").asInt(PAYLOAD_BYTES)) == PAYLOAD_BYTES;
            boolean otherBuild = new Row(median).subject().contains("@");
            if (median instanceof ObjectNode fields && fields.has(RATE) && !otherBuild) {
                summarize(report.path("rounds"), fields);
                rows.add(new Row(fields.retain(KEPT)));
            }
        }
        if (!standard) {
            throw new IllegalArgumentException(file + " was measured with --sync-delay, --jvm or another --payload");
        }
        String baseline = report.path("ratiosTo").asString("");
        if (rows.stream().noneMatch(row -> row.subject().equals(baseline))) {
            throw new IllegalArgumentException(file + " has no commit rates with a baseline");
        }
        return new Run(run.required("machine").asString(), run.required("work").asString(), baseline, rows);
    }

    /** Adds the range of a median's rounds, and the number of disturbed rounds and failed tries. */
    private static void summarize(JsonNode rounds, ObjectNode median) {
        Row row = new Row(median);
        List<Row> own = rounds.valueStream()
                .filter(round -> round.has(RATE))
                .map(Row::new)
                .filter(round ->
                        round.subject().equals(row.subject()) && round.load().equals(row.load()))
                .toList();
        own.stream().mapToDouble(round -> round.value(RATE)).min().ifPresent(rate -> median.put(SLOWEST, rate));
        own.stream().mapToDouble(round -> round.value(RATE)).max().ifPresent(rate -> median.put(FASTEST, rate));
        for (String name : List.of(Rounds.DISTURBED, Rounds.FAILED_TRIES)) {
            int count = own.stream()
                    .mapToInt(round -> round.fields().path(name).asInt(0))
                    .sum();
            if (count > 0) {
                median.put(name, count);
            }
        }
    }

    /** The data file, with a line for each row. */
    static String toJson(List<Run> runs) {
        return runs.stream().map(Run::toJson).collect(Collectors.joining(",\n", "[\n", "\n]\n"));
    }

    private String toJson() {
        JsonMapper json = JsonMapper.shared();
        return "{\"machine\":" + json.writeValueAsString(machine)
                + ",\"work\":" + json.writeValueAsString(work)
                + ",\"ratiosTo\":" + json.writeValueAsString(baseline)
                + rows.stream()
                        .map(row -> "  " + row.fields())
                        .collect(Collectors.joining(",\n", ",\"medians\":[\n", "\n]}"));
    }

    /** A row's throughput divided by the baseline's under the same load. */
    double ratio(Row row) {
        return rows.stream()
                .filter(other ->
                        other.subject().equals(baseline) && other.load().equals(row.load()))
                .mapToDouble(other -> row.value(RATE) / other.value(RATE))
                .findFirst()
                .orElse(Double.NaN);
    }

    static String whole(double number) {
        return String.format(Locale.ROOT, "%,.0f", number);
    }
}
