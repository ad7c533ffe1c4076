package io.balsa.raft.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Starts three nodes from an imported database, and compares them with {@code balsa verify}. */
final class ImportTest {

    @TempDir
    private Path directory;

    @Test
    @Tag("long")
    @Timeout(120)
    void threeNodesServeASmallDatabase() throws Exception {
        ImportedLedger.SQLITE.create(directory.resolve("source"), 100);

        try (ImportScenario scenario = new ImportScenario(ImportedLedger.SQLITE, directory)) {
            scenario.run(100);
        }
    }

    /** Needs about 12 GiB of disk space. The import and all three nodes share the one heap. */
    @ParameterizedTest
    @EnumSource
    @Tag("soak")
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void threeNodesServeAGibibyteWithASmallHeapAfterACrashedImport(ImportedLedger ledger) throws Exception {
        int entries = Integer.getInteger("import.mebibytes", 1024) * 1024;
        ledger.create(directory.resolve("source"), entries);
        runInSmallHeap(ledger, "crash", ImportScenario.CRASHED);
        assertThat(directory.resolve("backup")).doesNotExist();

        runInSmallHeap(ledger, Integer.toString(entries), 0);

        assertThat(Files.size(directory.resolve("backup"))).isGreaterThan(entries * 1024L);
        assertThat(directory.resolve("backup-import")).doesNotExist();
    }

    private void runInSmallHeap(ImportedLedger ledger, String task, int exitCode) throws Exception {
        Launcher launcher = Launcher.jdkTool(
                        "java", "-Xmx256m", "-XX:+ExitOnOutOfMemoryError", "-Djava.io.tmpdir=" + directory)
                .with("-Dorg.slf4j.simpleLogger.showDateTime=true", "-Dorg.slf4j.simpleLogger.defaultLogLevel=info")
                .mainClass(ImportScenario.class, ledger.name(), directory.toString(), task);
        try (ChildProcess process = launcher.start(directory)) {
            ChildProcess.Result result = process.result(Duration.ofMinutes(30));
            assertThat(result.exitCode()).as(result::both).isEqualTo(exitCode);
        }
    }
}
