package io.balsa.raft.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.CorruptStateException;
import io.balsa.raft.FileCapture;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.SnapshotFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDBException;

final class RocksCorruptionTest {

    private static final RecordChanges POSITION = new RecordChanges(false, List.of(), Map.of(1L, new byte[1]));

    /** Writes a command as its own key and value. It returns whether the key was there, and takes any error for a no. */
    private static final RocksCommands APPLICATION = new RocksCommands() {
        @Override
        public void configure(DBOptions database, ColumnFamilyOptions data) {
            data.setEnableBlobFiles(true).setMinBlobSize(100).setDisableAutoCompactions(true);
        }

        @Override
        public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
            boolean found;
            try {
                found = batch.get(command.data()).isPresent();
            } catch (RocksDBException e) {
                found = false;
            }
            batch.put(command.data(), command.data());
            return new byte[found ? 1 : 0];
        }
    };

    @TempDir
    private Path directory;

    private RocksStateMachine open() {
        RocksStateMachine machine = new RocksStateMachine(directory, APPLICATION);
        machine.open((key, value) -> {});
        return machine;
    }

    private static boolean put(RocksStateMachine machine, int number, int length) {
        byte[] key = new byte[length];
        new Random(number).nextBytes(key);
        boolean found = machine.apply(new Command(1, 1, ByteBuffer.wrap(key))).length == 1;
        machine.commit(POSITION);
        return found;
    }

    private void fill() {
        try (RocksStateMachine machine = open()) {
            for (int i = 0; i < 20; i++) {
                put(machine, i, i % 2 == 0 ? 50 : 200);
            }
        }
    }

    private Path largest(String part) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("live"))) {
            return files.filter(file -> file.getFileName().toString().contains(part))
                    .max((first, second) -> Long.compare(
                            first.toFile().length(), second.toFile().length()))
                    .orElseThrow();
        }
    }

    private static void flip(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 4;
        Files.write(file, bytes);
    }

    private static void snapshot(RocksStateMachine machine) throws IOException {
        try (FileCapture capture = machine.capture()) {
            capture.writeTo(OutputStream.nullOutputStream());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {".sst", ".blob", "MANIFEST"})
    @Tag("long")
    void aFlippedBitAnywhereInAFileIsFound(String kind) throws IOException {
        fill();
        Path file = largest(kind);
        RocksFiles.verify(file);

        for (int offset = 0; offset < Files.size(file); offset += 37) {
            flip(file, offset);
            assertThatThrownBy(() -> RocksFiles.verify(file), "offset %d", offset)
                    .isInstanceOf(CorruptStateException.class);
            flip(file, offset);
        }
    }

    @Test
    void aZeroedBlockOfALongManifestIsFoundAtOpenButATornTailIsNotCorruption() throws IOException {
        try (RocksStateMachine machine = open()) {
            for (int i = 0; i < 12; i++) {
                put(machine, i, 5000); // the manifest records the first and the last key of each table
                machine.flush();
            }
            snapshot(machine);
        }
        Path manifest = largest("MANIFEST");
        byte[] bytes = Files.readAllBytes(manifest);
        assertThat(bytes).hasSizeGreaterThan(96 << 10);

        Files.write(manifest, Arrays.copyOf(bytes, bytes.length - 3));
        RocksFiles.verifyManifest(manifest.getParent());
        Arrays.fill(bytes, 32 << 10, 64 << 10, (byte) 0);
        Files.write(manifest, bytes);

        try (RocksStateMachine machine = new RocksStateMachine(directory, APPLICATION)) {
            assertThatThrownBy(() -> machine.open((key, value) -> {})).isInstanceOf(CorruptStateException.class);
            machine.clear();
            assertThat(directory.resolve("corrupt").resolve(manifest.getFileName()))
                    .hasBinaryContent(bytes);
            snapshot(machine);
            assertThat(directory.resolve("corrupt")).doesNotExist();
        }
    }

    @Test
    void aCorruptTableFailsTheSnapshotAndACommandThatCatchesTheError() throws IOException {
        fill();
        flip(largest(".sst"), 10);

        try (RocksStateMachine machine = open()) {
            assertThatThrownBy(() -> snapshot(machine)).hasCauseInstanceOf(CorruptStateException.class);
            assertThatThrownBy(() -> put(machine, 0, 50)).isInstanceOf(CorruptStateException.class);
        }
    }

    @Test
    void aCorruptSnapshotReplacesNothing() throws IOException {
        fill();
        String corrupt = largest(".blob").getFileName().toString();
        try (RocksStateMachine machine = open()) {
            List<SnapshotFile> files = new ArrayList<>();
            try (FileCapture capture = machine.capture()) {
                for (SnapshotFile file : capture.files()) {
                    byte[] bytes = Files.readAllBytes(
                            ((RocksCapture) capture).directory().resolve(file.name()));
                    if (file.name().equals(corrupt)) {
                        bytes[bytes.length / 2] ^= 1;
                    }
                    files.add(SnapshotFile.copied(file.name(), () -> new ByteArrayInputStream(bytes)));
                }
            }
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            FileManifest.writeStream(
                    files,
                    bytes -> out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining()),
                    () -> {});
            put(machine, 100, 50);

            ByteArrayInputStream in = new ByteArrayInputStream(out.toByteArray());

            assertThatThrownBy(() -> machine.restore(in)).isInstanceOf(CorruptStateException.class);

            assertThat(in.available())
                    .as("unread bytes: each file is verified before the next is read, which shows progress")
                    .isPositive();
            assertThat(put(machine, 100, 50)).isTrue();
        }
    }
}
