package io.balsa.raft.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class NativeLibraryTest {

    @Test
    void anUnusableTemporaryDirectoryIsReportedWithARemedyThatWorks(@TempDir Path directory) throws IOException {
        String unusable = "-Djava.io.tmpdir=" + Files.createFile(directory.resolve("file"));
        String database = directory.resolve("database").toString();

        var refused =
                Launcher.java(unusable).mainClass(OpenTwice.class, database).run(directory);
        var repaired = Launcher.java(unusable)
                .environment(Map.of("ROCKSDB_SHAREDLIB_DIR", directory.toString()))
                .mainClass(OpenTwice.class, database)
                .run(directory);

        assertThat(refused.succeeded().out().lines())
                .filteredOn(line -> line.contains("ROCKSDB_SHAREDLIB_DIR"))
                .hasSize(2);
        assertThat(repaired.succeeded().out()).doesNotContain("refused:");
    }

    static final class OpenTwice {

        private OpenTwice() {}

        public static void main(String[] args) {
            for (int i = 0; i < 2; i++) {
                var machine = new RocksStateMachine(Path.of(args[0]), (db, command) -> command.data());
                try {
                    machine.open((key, value) -> {});
                } catch (IllegalStateException e) {
                    System.out.println("refused: " + e.getMessage());
                } finally {
                    machine.close();
                }
            }
        }
    }
}
