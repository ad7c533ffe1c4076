package io.balsa.raft.benchmarks.page;

import io.balsa.raft.benchmarks.report.RateCurve;
import io.balsa.raft.benchmarks.report.Report;
import io.balsa.raft.benchmarks.report.Rounds;
import io.balsa.raft.benchmarks.report.Spread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The medians of one benchmark run, reduced to what the data file stores. The fields have the names of {@code --json}.
 *
 * @param command what measured it, which tells a {@link Scenario} from a run of commits; a run replaces the stored
 *     one with the same command
 * @param baseline empty in a scenario with one subject
 * @param omitted a sentence for each result that is missing, and why
 */
record Run(String command, Origin origin, String work, String baseline, List<Row> rows, List<String> omitted) {

    static final String REMOTE = "remote";
    static final String TLS_COST = "cluster tls-cost";
    static final String LARGE_WITH_PEERS = "cluster large";
    static final String GROUPS = "groups throughput against a one-group host";

    static final String RATE = "commits/s";
    static final String READ_RATE = "reads/s";
    static final String USEFUL = "useful commits/s";
    static final String APPLIED = "s until applied everywhere";
    static final String P50 = "p50 us";
    static final String P99 = "p99 us";
    static final String CPU = "CPU s/million commits";
    static final String ALLOCATED = "bytes allocated/commit, leader";
    static final String ALLOCATED_BY_ALL = "bytes allocated/commit, all";

    static final List<String> REQUEST_FIGURES = List.of(P50, P99, RATE, READ_RATE);

    static final String SLOWEST = "slowest round";
    static final String FASTEST = "fastest round";
    static final String SPREAD = "spread";
    static final String CALIBRATED = "calibrated rounds";

    private static final String CLUSTER = "cluster";
    private static final String PAYLOAD = "payloadBytes";
    private static final String BUSY = "busy groups";
    private static final List<String> COMMIT_FIGURES =
            List.of(RATE, P50, P99, CPU, ALLOCATED, ALLOCATED_BY_ALL, Rounds.JIT_PERCENT);
    private static final List<String> SETTINGS = List.of(
            "load",
            "policy",
            "groups",
            BUSY,
            "concurrency",
            "rate",
            "commands per group",
            "signal",
            "rows",
            "heap MB",
            "leaseReads");
    private static final List<String> SUMMARY =
            List.of("subject", SLOWEST, FASTEST, SPREAD, CALIBRATED, Rounds.DISTURBED, Rounds.FAILED_TRIES);
    private static final List<String> PARTS = List.of(
            "throughput against a one-group host",
            "rates",
            "snapshots",
            "restore",
            "burst",
            "slow-leader",
            "idle",
            "creation",
            "startup",
            "failover");
    private static final int PAYLOAD_BYTES = 256;
    private static final int MIB = 1 << 20;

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

        /** The name of the figure that counts this load's requests. */
        String rateName() {
            return fields.has(READ_RATE) ? READ_RATE : RATE;
        }

        /** Empty unless this is a load of {@code reads}. */
        String policy() {
            return fields.path("policy").asString("");
        }

        boolean isOpenLoop() {
            return fields.has("rate");
        }

        boolean usesTls() {
            return subject().endsWith("-tls");
        }

        boolean isPeer() {
            return Stream.of("jgroups-raft", "sofa-jraft", "ratis").anyMatch(subject()::startsWith);
        }

        /** A peer's name in prose. */
        String library() {
            return switch (subject().replace("-tls", "")) {
                case "sofa-jraft" -> "SOFAJRaft";
                case "ratis" -> "Apache Ratis";
                default -> subject().replace("-tls", "");
            };
        }

        boolean hasIdleGroups() {
            return fields.has(BUSY);
        }

        /** The main figure's lowest value in any undisturbed round. */
        double lowest() {
            return Math.min(value(SLOWEST), value(FASTEST));
        }

        double highest() {
            return Math.max(value(SLOWEST), value(FASTEST));
        }

        String signal() {
            return Table.code("SIG" + fields.path("signal").asString("KILL"));
        }

        int payloadBytes() {
            return fields.path(PAYLOAD).asInt(fields.path("payload").asInt(PAYLOAD_BYTES));
        }

        double payloadMib() {
            return (double) payloadBytes() / MIB;
        }

        /** The times, in seconds, at which a cold start has a rate. */
        IntStream curveSeconds() {
            return IntStream.iterate(
                    RateCurve.STEP_SECONDS,
                    end -> fields.has(RateCurve.point(end)),
                    end -> end + RateCurve.STEP_SECONDS);
        }

        String load() {
            String size = isOpenLoop() ? whole(value("rate")) + "/s" : whole(value("concurrency"));
            return kind() + ", " + size + (fields.has("groups") ? ", " + groups() : "") + unusualPayload();
        }

        private String groups() {
            return (hasIdleGroups() ? whole(value(BUSY)) + " busy of " : "") + whole(value("groups")) + " groups";
        }

        private String unusualPayload() {
            return payloadBytes() == PAYLOAD_BYTES ? "" : ", " + Table.significant(payloadBytes() / 1024.0) + " KiB";
        }

        String loadInWords() {
            if (isOpenLoop()) {
                return whole(value("rate")) + " " + (kind().endsWith("-reads") ? kind().replace('-', ' ') : "commands")
                        + "/s";
            }
            return (fields.has("groups") ? groups() + ", " : "") + whole(value("concurrency")) + " outstanding";
        }

        /** Every parameter with its name, except switches that are off. */
        String parameters() {
            return SETTINGS.stream()
                    .filter(name ->
                            fields.has(name) && !fields.get(name).asString().equals("false"))
                    .map(name -> name + " "
                            + (fields.get(name).isNumber()
                                    ? whole(value(name))
                                    : fields.get(name).asString()))
                    .collect(Collectors.joining(", "));
        }
    }

    /** Reads the data file, or what a command wrote with {@code --json}. */
    static List<Run> read(Path file) throws IOException {
        JsonNode root = JsonMapper.shared().readTree(Files.readAllBytes(file));
        List<Run> runs = new ArrayList<>();
        for (JsonNode run : root.isArray() ? root.valueStream().toList() : List.of(root)) {
            String command = commandOf(run, file);
            List<String> parts = PARTS.stream().filter(run::has).toList();
            if (parts.isEmpty()) {
                runs.add(of(command, run, run, file));
            }
            parts.forEach(part -> runs.add(of(command + " " + part, run, run.get(part), file)));
        }
        return runs;
    }

    /** Begins with the emulated network, if any, so that such a run never replaces one on loopback. */
    private static String commandOf(JsonNode run, Path file) {
        String name = run.path("command").asString("");
        String command = name.equals(CLUSTER) ? CLUSTER + variant(run) : name;
        if (!run.has("network")) {
            return command;
        }
        String emulated = run.path("network").asString() + " " + command;
        if (Scenario.of(emulated).isEmpty()) {
            throw new IllegalArgumentException(
                    file + " measures '" + emulated + "', for which the page has no section");
        }
        return emulated;
    }

    /** The words that distinguish the runs of {@code cluster}, so that each can be replaced alone. */
    private static String variant(JsonNode run) {
        List<Row> rows = run.path("medians").valueStream().map(Row::new).toList();
        List<String> kinds = rows.stream().map(Row::kind).distinct().toList();
        if (!rows.isEmpty()
                && rows.stream()
                        .allMatch(row ->
                                row.payloadBytes() >= MIB && row.subject().equals("balsa"))) {
            return " huge";
        }
        Set<String> subjects = rows.stream().map(Row::subject).collect(Collectors.toSet());
        String tls = subjects.equals(Set.of("balsa", "balsa-tls")) ? " tls-cost" : " tls";
        return (rows.stream().anyMatch(row -> row.payloadBytes() > PAYLOAD_BYTES) ? " large" : "")
                + (rows.stream().anyMatch(Row::usesTls) ? tls : "")
                + (kinds.equals(List.of("virtual")) ? " virtual" : "");
    }

    private static Run of(String command, JsonNode facts, JsonNode report, Path file) {
        Optional<Scenario> scenario = Scenario.of(command);
        List<String> figures = scenario.map(Scenario::figures).orElse(COMMIT_FIGURES);
        List<String> kept = Stream.of(figures, SETTINGS, SUMMARY, List.of(PAYLOAD))
                .flatMap(List::stream)
                .toList();
        boolean standard = facts.path("sync delay").asString("0 us").equals("0 us")
                && facts.path("flags").asString("none").equals("none");
        List<Row> rows = new ArrayList<>();
        for (JsonNode median : report.path("medians")) {
            Row row = new Row(median);
            boolean allowsLarge = command.startsWith(CLUSTER) || command.equals(Scenario.LARGEST_COMMAND.command());
            standard &= allowsLarge ? row.payloadBytes() >= PAYLOAD_BYTES : row.payloadBytes() == PAYLOAD_BYTES;
            boolean otherBuild = row.subject().contains("@");
            boolean failed = facts.path(Report.FAILED_SUBJECTS).has(row.subject());
            String main = command.equals(Scenario.SERVICE_RATES.command()) ? row.rateName() : figures.get(0);
            if (median instanceof ObjectNode fields && fields.has(main) && !otherBuild && !failed) {
                summarize(report.path("rounds"), fields, main);
                Stream<String> curve = row.curveSeconds().mapToObj(RateCurve::point);
                rows.add(new Row(
                        fields.retain(Stream.concat(kept.stream(), curve).toList())));
            }
        }
        if (!standard) {
            throw new IllegalArgumentException(file + " was measured with --sync-delay, --jvm or another --payload");
        }
        String baseline = report.path("ratiosTo").asString("");
        boolean usable = scenario.isPresent()
                ? !rows.isEmpty()
                : rows.stream().anyMatch(row -> row.subject().equals(baseline));
        if (!usable && !facts.has("omitted")) {
            throw new IllegalArgumentException(
                    file + " has no " + (scenario.isPresent() ? figures.get(0) : "commit rates with a baseline"));
        }
        return new Run(command, Origin.of(facts), facts.required("work").asString(), baseline, rows, omitted(facts));
    }

    private static List<String> omitted(JsonNode facts) {
        return Stream.concat(
                        facts.path("omitted").valueStream().map(JsonNode::asString),
                        facts.path(Report.FAILED_SUBJECTS).propertyNames().stream()
                                .map(subject -> subject + ": it failed before the run ended"))
                .toList();
    }

    /** Adds to a median the range of this figure over its undisturbed rounds, and the evidence for their steadiness. */
    private static void summarize(JsonNode rounds, ObjectNode median, String figure) {
        Row row = new Row(median);
        List<Row> own = rounds.valueStream()
                .filter(round -> round.has(figure))
                .map(Row::new)
                .filter(round -> round.subject().equals(row.subject())
                        && round.payloadBytes() == row.payloadBytes()
                        && round.parameters().equals(row.parameters()))
                .toList();
        addCounts(own, median);
        List<Row> clean = own.stream()
                .filter(round -> !round.fields().has(Rounds.DISTURBED))
                .toList();
        if (clean.isEmpty()) {
            return;
        }
        double[] values = sorted(clean, figure);
        boolean isTime = figure.endsWith(" ms") || figure.endsWith(" us") || figure.equals(APPLIED);
        median.put(isTime ? FASTEST : SLOWEST, values[0]);
        median.put(isTime ? SLOWEST : FASTEST, values[values.length - 1]);
        // An open loop's rate is given, so only its latency can vary.
        double spread = Spread.of(row.isOpenLoop() && figure.equals(RATE) ? sorted(clean, P50) : values);
        median.put(SPREAD, Math.round(spread * 1000) / 1000.0);
        median.put(
                CALIBRATED,
                clean.stream()
                        .filter(round -> round.fields().has(Rounds.CPU_CALIBRATION))
                        .count());
    }

    private static void addCounts(List<Row> own, ObjectNode median) {
        for (String name : List.of(Rounds.DISTURBED, Rounds.FAILED_TRIES)) {
            int count = own.stream()
                    .mapToInt(round -> round.fields().path(name).asInt(0))
                    .sum();
            if (count > 0) {
                median.put(name, count);
            }
        }
    }

    private static double[] sorted(List<Row> rounds, String figure) {
        return rounds.stream()
                .mapToDouble(round -> round.value(figure))
                .sorted()
                .toArray();
    }

    /** The data file, with a line for each row. */
    static String toJson(List<Run> runs) {
        return runs.stream().map(Run::toJson).collect(Collectors.joining(",\n", "[\n", "\n]\n"));
    }

    private String toJson() {
        JsonMapper json = JsonMapper.shared();
        return "{\"command\":" + json.writeValueAsString(command) + ",\"machine\":"
                + json.writeValueAsString(origin.machine())
                + (origin.hasCommit()
                        ? ",\"commit\":" + json.writeValueAsString(origin.commit()) + ",\"built\":"
                                + json.writeValueAsString(origin.built())
                        : "")
                + ",\"work\":" + json.writeValueAsString(work)
                + ",\"ratiosTo\":" + json.writeValueAsString(baseline)
                + (omitted.isEmpty() ? "" : ",\"omitted\":" + json.writeValueAsString(omitted))
                + rows.stream()
                        .map(row -> "  " + row.fields())
                        .collect(Collectors.joining(",\n", ",\"medians\":[\n", "\n]}"));
    }

    Optional<Scenario> scenario() {
        return Scenario.of(command);
    }

    /** Its name among the page's conditions. */
    String title() {
        return switch (command) {
            case "zones cluster" -> "Zones";
            case "overload burst" -> "Overload";
            case CLUSTER, "cluster tls" -> "Peak rate";
            case TLS_COST -> "The cost of TLS";
            case "service rates", "service snapshots", "service restore" -> "The tutorial's service";
            case "reads" -> "Reads";
            case LARGE_WITH_PEERS -> "Large commands beside other libraries";
            case REMOTE -> "Remote client";
            case GROUPS -> "Many groups";
            case "cluster huge" -> "Large commands";
            case "large" -> "The largest command";
            case "failover" -> "Failover";
            case "groups creation", "groups startup", "groups idle" -> "Idle groups";
            default -> command;
        };
    }

    Run only(Predicate<Row> kept) {
        return new Run(
                command, origin, work, baseline, rows.stream().filter(kept).toList(), omitted);
    }

    List<String> subjects() {
        return rows.stream().map(Row::subject).distinct().toList();
    }

    List<String> settings() {
        return rows.stream().map(this::setting).distinct().toList();
    }

    Optional<Row> row(String subject, String setting) {
        return rows.stream()
                .filter(row -> row.subject().equals(subject) && setting(row).equals(setting))
                .findFirst();
    }

    List<Row> rowsAt(String setting) {
        return rows.stream().filter(row -> setting(row).equals(setting)).toList();
    }

    Stream<Row> rowsOf(String subject) {
        return rows.stream().filter(row -> row.subject().equals(subject));
    }

    /** The subject's first row with the highest value of this parameter. */
    Optional<Row> heaviest(String subject, String parameter) {
        return rowsOf(subject).reduce((first, next) -> next.value(parameter) > first.value(parameter) ? next : first);
    }

    /** The other libraries in this row's setting, with TLS if it has TLS. */
    Stream<Row> peers(Row own) {
        return rowsAt(setting(own)).stream().filter(row -> row.isPeer() && row.usesTls() == own.usesTls());
    }

    Optional<Row> fastestPeer(Row own) {
        return peers(own).max(Comparator.comparingDouble(peer -> peer.value(peer.rateName())));
    }

    /** A row's setting in words. */
    String setting(Row row) {
        return scenario().isPresent() ? row.parameters() + row.unusualPayload() : row.load();
    }

    /** A row's figure divided by another subject's in the same setting; NaN if there is none. */
    double ratio(Row row, String subject, String figure) {
        return row(subject, setting(row))
                .map(other -> row.value(figure) / other.value(figure))
                .orElse(Double.NaN);
    }

    static String whole(double number) {
        return String.format(Locale.ROOT, "%,.0f", number);
    }
}
