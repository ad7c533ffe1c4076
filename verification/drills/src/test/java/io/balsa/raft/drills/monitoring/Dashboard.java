package io.balsa.raft.drills.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the queries of the Grafana dashboard, with its variables filled in as Grafana would. */
final class Dashboard {

    private static final Pattern LABEL_VALUES = Pattern.compile("label_values\\((.*), (\\w+)\\)");
    private static final Pattern LEGEND_LABEL = Pattern.compile("\\{\\{(\\w+)}}");

    private record Query(String panel, String expression, String legend) {
        String job() {
            return expression.contains("raft_host_") && !expression.contains("jvm_") ? "hosts" : "nodes";
        }
    }

    private final JsonNode json;
    private final Prometheus prometheus;

    Dashboard(Path file, Prometheus prometheus) {
        this.json = JsonMapper.shared().readTree(file);
        this.prometheus = prometheus;
    }

    /** The values that a variable offers once this job is chosen. */
    List<String> choices(String variable, String job) {
        String query = variable(variable).path("query").asString();
        Matcher parts = LABEL_VALUES.matcher(query.replace("$job", job));
        assertThat(parts.matches()).as(query).isTrue();
        return prometheus.labelValues(parts.group(1), parts.group(2));
    }

    private JsonNode variable(String name) {
        return json.path("templating")
                .path("list")
                .valueStream()
                .filter(each -> each.path("name").asString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** The queries that would draw nothing, or lack a label that their legend names. */
    List<String> emptyQueries() {
        return queries()
                .filter(query -> run(query).stream().noneMatch(sample -> isDrawn(sample, query)))
                .map(query -> query.panel() + ": " + query.expression())
                .toList();
    }

    private static boolean isDrawn(Prometheus.Sample sample, Query query) {
        return Double.isFinite(sample.value())
                && LEGEND_LABEL
                        .matcher(query.legend())
                        .results()
                        .noneMatch(name -> sample.label(name.group(1)).isEmpty());
    }

    /** What a panel shows for this job. */
    List<Prometheus.Sample> panel(String title, String job) {
        return queries()
                .filter(query -> query.panel().equals(title) && query.job().equals(job))
                .flatMap(query -> run(query).stream())
                .toList();
    }

    private Stream<Query> queries() {
        return json.path("panels")
                .valueStream()
                .flatMap(panel -> panel.path("targets")
                        .valueStream()
                        .map(target -> new Query(
                                panel.path("title").asString(),
                                target.path("expr").asString(),
                                target.path("legendFormat").asString())));
    }

    private List<Prometheus.Sample> run(Query query) {
        return prometheus.query(query.expression()
                .replace("$job", query.job())
                .replace("$instance", variable("instance").required("allValue").asString())
                .replace("$__rate_interval", Prometheus.MINUTE.toSeconds() + "s"));
    }
}
