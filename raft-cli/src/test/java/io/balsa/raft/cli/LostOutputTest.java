package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisplayName("LostOutputTest: A command whose output cannot be written")
@EnabledOnOs(OS.LINUX)
@Tag("long")
class LostOutputTest {

    private final ProcessBuilder version = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            BalsaMain.class.getName(),
            "--version");

    @Test
    @DisplayName("fails if the disk is full")
    void fullDisk() throws Exception {
        Process process = version.redirectOutput(new File("/dev/full")).start();

        assertThat(new String(process.getErrorStream().readAllBytes(), UTF_8))
                .contains("its output could not be written");
        assertThat(process.waitFor()).isEqualTo(1);
    }

    @Test
    @DisplayName("succeeds if its reader has closed the pipe")
    void closedPipe() throws Exception {
        Process process = version.start();

        process.getInputStream().close();

        assertThat(process.waitFor()).isZero();
    }
}
