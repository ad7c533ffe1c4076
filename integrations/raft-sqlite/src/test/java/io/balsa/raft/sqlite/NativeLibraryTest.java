package io.balsa.raft.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
                .with("-Dorg.sqlite.tmpdir=" + directory)
                .mainClass(OpenTwice.class, database)
                .run(directory);

        assertThat(refused.succeeded().out().lines())
                .filteredOn(line -> line.contains("-Dorg.sqlite.tmpdir"))
                .hasSize(2);
        assertThat(repaired.succeeded().out()).doesNotContain("refused:");
    }

    static final class OpenTwice {

        private OpenTwice() {}

        public static void main(String[] args) {
            for (int i = 0; i < 2; i++) {
                var machine = new SqliteStateMachine(Path.of(args[0]), (db, command) -> command.data());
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
