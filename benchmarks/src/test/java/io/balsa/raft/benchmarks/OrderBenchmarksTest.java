package io.balsa.raft.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("soak")
@DisplayName("OrderBenchmarksTest: The benchmarks of the order service")
final class OrderBenchmarksTest {

    private static final String SMALL = " --rows 1000 --rounds 1 --tries 1 --prewarm 0 --warmup 0.2 --seconds 1.5";

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"table", "sqlite", "rocksdb"})
    @DisplayName("run real scans and slow commands beside the measured requests, with and without views")
    void queries(String store) {
        JsonNode report = run("queries --stores " + store).path(store);

        assertThat(medians(report, "scan p50 us")).hasSize(2).allMatch(micros -> micros >= 200_000);
        assertThat(medians(report, "rows/scan")).hasSize(2).allMatch(rows -> rows > 0);
        assertThat(medians(report, "% of undisturbed commits/s")).hasSize(2).allMatch(percent -> percent > 0);
        assertThat(medians(report, "slow-command p50 us")).hasSize(2).allMatch(micros -> micros >= 50_000);
        assertThat(medians(report, "requests/s")).hasSize(2).allMatch(rate -> rate > 0);
    }

    @Test
    @DisplayName("write, read and restore orders in Protobuf")
    void protobuf() {
        JsonNode result = run("service --subjects protobuf --parts rates,restore --load typed,reads --concurrency 16");

        assertThat(medians(result.path("rates"), "commits/s")).hasSize(1).allMatch(rate -> rate > 0);
        assertThat(medians(result.path("rates"), "reads/s")).hasSize(1).allMatch(rate -> rate > 0);
        assertThat(medians(result.path("restore"), "rows restored")).containsExactly(1000.0);
    }

    @Test
    @DisplayName("write and restore orders with no, hand-kept and declared indexes")
    void indexes() {
        Path json = dir.resolve("result.json");

        assertThat(Benchmarks.commandLine().execute("indexes", "--rows=20000", "--rounds=1", "--json=" + json))
                .isZero();

        JsonNode report = JsonMapper.shared().readTree(json);
        assertThat(medians(report, "CPU us/insert")).hasSize(3).allMatch(micros -> micros > 0);
        assertThat(medians(report, "restore CPU s")).hasSize(3).allMatch(seconds -> seconds > 0);
    }

    @Test
    @DisplayName("deliver every change to remote watches of keys and of rows")
    void watches() {
        Path json = dir.resolve("result.json");

        assertThat(Benchmarks.commandLine().execute("watches", "--watches=50", "--seconds=1", "--json=" + json))
                .isZero();

        assertThat(medians(JsonMapper.shared().readTree(json), "delay p50 ms"))
                .hasSize(2)
                .allMatch(millis -> millis > 0);
    }

    private JsonNode run(String command) {
        Path json = dir.resolve("result.json");
        List<String> arguments = new ArrayList<>(List.of((command + SMALL).split(" ", -1)));
        arguments.addAll(List.of("--dir=" + dir, "--json=" + json, "--jvm=-XX:TieredStopAtLevel=1"));

        assertThat(Benchmarks.commandLine().execute(arguments.toArray(String[]::new)))
                .isZero();
        return JsonMapper.shared().readTree(json);
    }

    private static List<Double> medians(JsonNode report, String figure) {
        return report.path("medians")
                .valueStream()
                .filter(median -> median.has(figure))
                .map(median -> median.required(figure).asDouble())
                .toList();
    }
}
