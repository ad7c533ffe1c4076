package io.balsa.raft.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Needs {@code balsa.jar}, which Maven builds before this module. */
@Tag("soak")
@DisplayName("EdgesTest: The benchmark of the edges")
final class EdgesTest {

    @TempDir
    private Path dir;

    @Test
    @DisplayName("times three commands of a jar, and a select beside a bare one")
    void measures() {
        Path json = dir.resolve("result.json");
        String jar = "new=../raft-cli/target/balsa.jar";

        int exitCode = Benchmarks.commandLine()
                .execute("edges", jar, "--rows=1000", "--selects=10000", "--rounds=1", "--json=" + json);

        assertThat(exitCode).isZero();
        JsonNode report = JsonMapper.shared().readTree(json);
        assertThat(report.at("/cli/medians").valueStream())
                .hasSize(3)
                .allMatch(median -> median.required("wall s").asDouble() > 0);
        assertThat(report.at("/sqlite/medians").valueStream())
                .hasSize(2)
                .allMatch(median -> median.required("CPU us/select").asDouble() > 0);
    }

    @Test
    @DisplayName("reports no time for a jar that fails")
    void failure() throws IOException {
        Path jar = Files.createFile(dir.resolve("empty.jar"));
        StringWriter errors = new StringWriter();

        int exitCode = Benchmarks.commandLine().setErr(new PrintWriter(errors)).execute("edges", "empty=" + jar);

        assertThat(exitCode).isEqualTo(1);
        assertThat(errors.toString()).contains("exited with 1 after 0 lines");
    }
}
