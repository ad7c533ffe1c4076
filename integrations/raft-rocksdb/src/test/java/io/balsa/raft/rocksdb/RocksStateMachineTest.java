package io.balsa.raft.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.balsa.raft.Command;
import io.balsa.raft.FileCapture;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.fixtures.OtherUsers;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.testkit.conformance.DatabaseConformance;
import io.balsa.raft.testkit.conformance.DatabaseUnderTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDBException;

final class RocksStateMachineTest implements DatabaseUnderTest<RocksStateMachine> {

    private static final byte[] EMPTY = {};
    private static final Command COMMAND = new Command(1, 1, ByteBuffer.wrap(new byte[] {1}));
    private static final RecordChanges POSITION = new RecordChanges(false, List.of(), Map.of(1L, new byte[1]));

    @TempDir
    private Path directory;

    private final Map<Long, byte[]> records = new TreeMap<>();

    @Override
    public RocksStateMachine create(Path home) {
        return new RocksStateMachine(home, (batch, command) -> {
            batch.put(command.data(), batch.get(EMPTY).orElse(EMPTY));
            batch.put(EMPTY, command.data());
            batch.delete(new byte[] {(byte) (command.index() - 2)});
            return entries(batch).toString().getBytes(UTF_8);
        });
    }

    @Override
    public byte[] command(int index) {
        return new byte[] {(byte) index};
    }

    @Override
    public List<String> state(RocksStateMachine machine) {
        return machine.query(RocksStateMachineTest::entries);
    }

    @TestFactory
    Stream<DynamicTest> conforms() {
        return DatabaseConformance.checks().stream()
                .map(check -> dynamicTest(check.name(), () -> check.run(this, directory)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherUsersCanReadTheDatabaseOnlyIfTheyAlreadyCould(boolean admitted) throws IOException {
        try (RocksStateMachine machine = create(directory)) {
            openAndWrite(machine);
        }
        assertThat(OtherUsers.readableIn(directory)).isEmpty();
        if (admitted) {
            OtherUsers.admitTo(directory);
        }

        try (RocksStateMachine machine = create(directory)) {
            machine.open(records::put);
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            try (FileCapture capture = machine.capture()) {
                capture.writeTo(snapshot);
                assertThat(OtherUsers.readableIn(directory).isEmpty()).isEqualTo(!admitted);
            }
            machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));
        }

        assertThat(OtherUsers.readableIn(directory).contains(directory.resolve("live/CURRENT")))
                .isEqualTo(admitted);
    }

    @Test
    void refusesAForeignDirectoryWithoutChangingIt() throws IOException {
        Files.writeString(directory.resolve("CURRENT"), "precious");

        try (RocksStateMachine machine = create(directory)) {
            assertThatThrownBy(() -> machine.open(records::put)).hasMessageContaining("use a new directory");
        }

        assertThat(directory.toFile().list()).containsExactly("CURRENT");
    }

    @Test
    void aCrashBetweenTheRenamesOfARestoreLeavesAnEmptyDatabase() throws IOException {
        try (RocksStateMachine machine = create(directory)) {
            openAndWrite(machine);
        }
        Files.move(directory.resolve("live"), directory.resolve("scratch/2"));

        try (RocksStateMachine machine = create(directory)) {
            machine.open(records::put);
            assertThat(records).isEmpty();
            assertThat(state(machine)).isEmpty();
            assertThat(directory.resolve("scratch")).isEmptyDirectory();
        }
    }

    @Test
    void aFlushOfTheDataIncludesItsRecords() throws IOException {
        RocksCommands smallMemtable = new RocksCommands() {
            @Override
            public void configure(DBOptions database, ColumnFamilyOptions data) {
                database.setAtomicFlush(false).setAvoidFlushDuringShutdown(true); // closing acts like a crash
                data.setWriteBufferSize(64 << 10);
            }

            @Override
            public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
                batch.put(new byte[] {(byte) command.index()}, new byte[40 << 10]);
                return EMPTY;
            }
        };
        try (RocksStateMachine machine = new RocksStateMachine(directory, smallMemtable)) {
            machine.open(records::put);
            for (long index = 1; index <= 9; index++) {
                machine.apply(new Command(index, 1, ByteBuffer.allocate(1)));
                machine.commit(new RecordChanges(false, List.of(), Map.of(index, new byte[1])));
            }
        }

        try (RocksStateMachine machine = create(directory)) {
            machine.open(records::put);
            assertThat(records).hasSizeBetween(1, 8).hasSameSizeAs(state(machine));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {31, 32, 34})
    void closingKeepsSmallTransactionsAndDiscardsTheOpenOne(int count) {
        List<String> committed;
        try (RocksStateMachine machine = create(directory)) {
            machine.open(records::put);
            for (long index = 1; index <= count; index++) {
                byte[] data = command((int) index);
                machine.apply(new Command(index, 1, ByteBuffer.wrap(data)));
                machine.commit(new RecordChanges(false, List.of((index - 1) % 2), Map.of(index % 2, data)));
            }
            committed = state(machine);
            machine.apply(COMMAND);
        }

        try (RocksStateMachine machine = create(directory)) {
            machine.open(records::put);
            assertThat(state(machine)).hasSize(3).isEqualTo(committed);
            assertThat(records).hasSize(1).containsEntry(count % 2L, command(count));
        }
    }

    @Test
    void aCaptureLinksTheTableFilesAndIsDeletedOnClose() throws IOException {
        try (RocksStateMachine machine = create(directory)) {
            openAndWrite(machine);

            try (FileCapture capture = machine.capture()) {
                assertThat(capture.files().stream().flatMap(file -> file.linkSource().stream()))
                        .hasSize(2)
                        .allSatisfy(link -> assertThat(Files.isSameFile(
                                        link, directory.resolve("live").resolve(link.getFileName())))
                                .isTrue());
            }
            assertThat(directory.resolve("scratch")).isEmptyDirectory();
        }
    }

    @Test
    void onlyFlushedRecordsSurviveACrash() {
        RocksCommands crashesOnClose = new RocksCommands() {
            @Override
            public void configure(DBOptions database, ColumnFamilyOptions data) {
                database.setAvoidFlushDuringShutdown(true);
            }

            @Override
            public byte[] apply(RocksBatch batch, Command command) {
                return EMPTY;
            }
        };
        try (RocksStateMachine machine = new RocksStateMachine(directory, crashesOnClose)) {
            openAndWrite(machine);
            machine.flush();
            machine.commit(new RecordChanges(false, List.of(), Map.of(2L, new byte[1])));
        }

        try (RocksStateMachine machine = create(directory)) {
            machine.open(records::put);
            assertThat(records).containsOnlyKeys(1L);
        }
    }

    @Test
    void refusesAForeignSnapshot() throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        FileCapture foreign = () -> List.of(SnapshotFile.copied("state.sqlite", InputStream::nullInputStream));
        foreign.writeTo(snapshot);

        try (RocksStateMachine machine = create(directory)) {
            openAndWrite(machine);
            assertThatThrownBy(() -> machine.restore(new ByteArrayInputStream(snapshot.toByteArray())))
                    .hasMessageContaining("not a snapshot of a RocksStateMachine");
            assertThat(state(machine)).containsExactly("=01", "01=");
        }
    }

    @Test
    void misuseThrowsInsteadOfReachingNativeCode() {
        RocksStateMachine machine = new RocksStateMachine(directory, (batch, command) -> {
            batch.put(EMPTY, EMPTY);
            batch.scan(EMPTY, (key, value) -> {
                batch.delete(key);
                return true;
            });
            return EMPTY;
        });
        RocksView escaped;
        try (machine) {
            machine.open(records::put);
            escaped = machine.query(view -> view);
            assertThatThrownBy(() -> machine.apply(COMMAND)).hasMessageContaining("during a scan");
        }

        assertThatThrownBy(() -> escaped.get(EMPTY)).hasMessageContaining("valid only during the call");
        assertThatThrownBy(() -> state(machine)).hasMessageContaining("open only while its node runs");
    }

    private void openAndWrite(RocksStateMachine machine) {
        machine.open(records::put);
        machine.apply(COMMAND);
        machine.commit(POSITION);
    }

    private static List<String> entries(RocksView view) throws RocksDBException {
        List<String> entries = new ArrayList<>();
        view.scan(
                EMPTY,
                (key, value) -> entries.add(
                        HexFormat.of().formatHex(key) + "=" + HexFormat.of().formatHex(value)));
        return entries;
    }
}
