package io.balsa.raft.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("soak")
@DisplayName("CoordinationTest: The coordination benchmark")
final class CoordinationTest {

    private static final String SMALL = "coordination --rounds 1 --tries 1 --prewarm 0 --warmup 0.1 --seconds 1"
            + " --contenders 2 --watches 50 --concurrency 8 --leases 200 --lease-time 5s --trials 1";

    @Test
    @DisplayName("measures all its parts on real processes")
    void allParts(@TempDir Path dir) {
        Path json = dir.resolve("result.json");
        List<String> arguments = new ArrayList<>(List.of(SMALL.split(" ", -1)));
        arguments.addAll(List.of("--dir=" + dir, "--json=" + json, "--jvm=-XX:TieredStopAtLevel=1"));

        int exitCode = Benchmarks.commandLine().execute(arguments.toArray(String[]::new));

        assertThat(exitCode).isZero();
        JsonNode result = JsonMapper.shared().readTree(json);
        assertThat(medians(result, "locks", "handovers/s")).hasSize(2).allMatch(rate -> rate > 0);
        assertThat(medians(result, "notifications", "p50 us")).hasSize(2).allMatch(micros -> micros > 0);
        assertThat(medians(result, "watches", "answers/s"))
                .as("only changing watches answer")
                .map(rate -> rate > 0)
                .containsExactly(false, false, true, false, false, true);
        assertThat(medians(result, "leases", "all gone ms")).hasSize(1).allMatch(millis -> millis > 0);
    }

    private static List<Double> medians(JsonNode result, String part, String figure) {
        return result.path(part)
                .path("medians")
                .valueStream()
                .map(median -> median.required(figure).asDouble())
                .toList();
    }
}
