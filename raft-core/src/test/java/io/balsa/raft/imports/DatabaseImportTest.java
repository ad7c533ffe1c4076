package io.balsa.raft.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.Levels;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.storage.SnapshotFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DatabaseImportTest implements DatabaseImport.Source {

    private static final byte[] DATA = new byte[1 << 20];

    @TempDir
    private Path directory;

    private Path source;
    private Path backup;
    private Path workspace;

    @BeforeEach
    void createSource() throws IOException {
        source = Files.write(directory.resolve("source"), DATA);
        backup = directory.resolve("backup");
        workspace = directory.resolve("backup-import");
    }

    @Override
    public List<Path> files() {
        return List.of(source);
    }

    @Override
    public List<SnapshotFile> copyTo(Path target, DatabaseImport.Progress progress) throws IOException {
        progress.report(DatabaseImport.Stage.COPYING, 0);
        return List.of(SnapshotFile.immutable(Files.copy(source, target.resolve("data"))));
    }

    @Test
    void theBackupStartsAHistoryAtTheGivenLevelWithAKnownResultHash() throws IOException {
        ExportedSnapshot written = new DatabaseImport(this).applicationLevel(4).writeBackup("shop", backup);

        try (InputStream in = Files.newInputStream(backup)) {
            assertThat(ExportedSnapshot.read(in)).isEqualTo(written);
            try (SnapshotContent.Opened content = SnapshotContent.open(in)) {
                ReplicatedState.Sections library = ReplicatedState.parse(content.sections());
                assertThat(library.group().levels()).isEqualTo(new Levels(Levels.LATEST_LIBRARY, 4));
                assertThat(library.group().history().exists()).isTrue();
                assertThat(library.hashes()).isPresent();
                assertThat(content.state().readAllBytes()).isEqualTo(DATA);
            }
        }
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("source", "backup");
    }

    @Test
    void progressRisesAndTheBackupAppearsOnlyAfterIt() throws IOException {
        List<Integer> percents = new ArrayList<>();

        new DatabaseImport(this)
                .progress((stage, percent) -> {
                    assertThat(backup).doesNotExist();
                    percents.add(percent);
                })
                .writeBackup("shop", backup);

        assertThat(percents).hasSizeGreaterThan(8).isSorted().startsWith(0).endsWith(100);
    }

    @Test
    void anInterruptLeavesNothing() {
        DatabaseImport interrupted = new DatabaseImport(this).progress((stage, percent) -> {
            if (percent > 0) {
                Thread.currentThread().interrupt();
            }
        });

        assertThatThrownBy(() -> interrupted.writeBackup("shop", backup)).isInstanceOf(InterruptedIOException.class);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(directory.toFile().list()).containsExactly("source");
    }

    @Test
    void aRepetitionDeletesWhatACrashLeft() throws IOException {
        Files.createDirectories(workspace.resolve("copy"));
        for (String name : List.of("balsa-import.lock", "copy/data", "draft")) {
            Files.writeString(workspace.resolve(name), "half");
        }

        new DatabaseImport(this).writeBackup("shop", backup);

        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("source", "backup");
    }

    @Test
    void keepsAnExistingBackupAndAForeignDirectory() throws IOException {
        Path precious = Files.writeString(Files.createDirectory(workspace).resolve("draft"), "precious");

        assertThatThrownBy(() -> new DatabaseImport(this).writeBackup("shop", precious))
                .hasMessageContaining("already exists");
        assertThatThrownBy(() -> new DatabaseImport(this).writeBackup("shop", backup))
                .hasMessageContaining("no import created");

        assertThat(precious).hasContent("precious");
    }

    @Test
    void aSecondImportToTheSameBackupIsRefusedAndDisturbsNothing() throws IOException {
        new DatabaseImport(this)
                .progress((stage, percent) -> assertThatThrownBy(
                                () -> new DatabaseImport(this).writeBackup("shop", backup))
                        .hasMessageContaining("another import"))
                .writeBackup("shop", backup);

        assertThat(Files.size(backup)).isGreaterThan(DATA.length);
    }

    @Test
    void refusesASourceThatChangesMeanwhile() {
        DatabaseImport disturbed = new DatabaseImport(this)
                .progress((stage, percent) -> Files.write(source, new byte[1], StandardOpenOption.APPEND));

        assertThatThrownBy(() -> disturbed.writeBackup("shop", backup))
                .hasMessageContaining("changed while it was read");

        assertThat(directory.toFile().list()).containsExactly("source");
    }
}
