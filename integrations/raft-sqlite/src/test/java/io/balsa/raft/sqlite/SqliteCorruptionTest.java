package io.balsa.raft.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.FileCapture;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.fixtures.OtherUsers;
import io.balsa.raft.sqlite.copy.SqliteCapture;
import io.balsa.raft.sqlite.integrity.IntegrityCheck;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.SnapshotFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.Collation;
import org.sqlite.Function;
import org.sqlite.SQLiteConnection;

final class SqliteCorruptionTest {

    private static final int PAGE_BYTES = 4096;
    private static final byte TABLE_LEAF = 0x0d;
    private static final String COUNT = "SELECT count(text) FROM t NOT INDEXED";

    /** An application whose schema needs a function and a collation that the check lacks. One of its rows breaks a constraint. */
    private static final Script APPLICATION = new Script("PRAGMA ignore_check_constraints = ON", """
            CREATE TABLE t (id INTEGER PRIMARY KEY, text, twice AS (doubled(id)) NOT NULL, CHECK (id > 1));
            CREATE INDEX plain ON t (text);
            CREATE INDEX collated ON t (text COLLATE backwards);
            CREATE INDEX computed ON t (doubled(id)) WHERE doubled(id) > 10;
            CREATE INDEX generated ON t (twice);
            CREATE VIRTUAL TABLE words USING fts5(text, content = 't');
            WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100)
              INSERT INTO t (id, text) SELECT i, printf('row %0100d', i) FROM n""") {
        @Override
        public void configure(Connection db) throws SQLException {
            super.configure(db);
            Collation.create(db, "backwards", new Collation() {
                @Override
                protected int xCompare(String first, String second) {
                    return second.compareTo(first);
                }
            });
            Function doubled = new Function() {
                @Override
                protected void xFunc() throws SQLException {
                    result(2 * value_int(0));
                }
            };
            Function.create(db, "doubled", doubled, 1, Function.FLAG_DETERMINISTIC);
        }
    };

    @TempDir
    private Path directory;

    private Path file;
    private byte[] sound;

    @BeforeEach
    void createDatabase() throws IOException {
        file = directory.resolve("test.db");
        APPLICATION.existing(file).close();
        sound = Files.readAllBytes(file);
    }

    private SqliteStateMachine open() {
        SqliteStateMachine machine = new SqliteStateMachine(file, APPLICATION);
        machine.open((key, value) -> {});
        return machine;
    }

    private static byte[] snapshotOf(SqliteStateMachine machine) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (FileCapture capture = machine.capture()) {
            capture.writeTo(out);
        }
        return out.toByteArray();
    }

    private static ByteArrayInputStream snapshotHolding(byte[] database) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        FileManifest.writeStream(
                List.of(SnapshotFile.copied(SqliteCapture.NAME, () -> new ByteArrayInputStream(database))),
                bytes -> out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining()),
                () -> {});
        return new ByteArrayInputStream(out.toByteArray());
    }

    private byte[] withZeroedPage(int page) {
        byte[] bytes = sound.clone();
        Arrays.fill(bytes, page * PAGE_BYTES, (page + 1) * PAGE_BYTES, (byte) 0);
        return bytes;
    }

    /** The offset of a row's text in a leaf page of the table. The indexes hold copies. */
    private int offsetOfRow(int id) {
        String bytes = new String(sound, StandardCharsets.ISO_8859_1);
        String text = "row %0100d".formatted(id);
        int offset = bytes.indexOf(text);
        while (sound[offset / PAGE_BYTES * PAGE_BYTES] != TABLE_LEAF) {
            offset = bytes.indexOf(text, offset + 1);
        }
        return offset;
    }

    @Test
    void whatTheApplicationDefinesIsNotCorruption() throws IOException {
        try (SqliteStateMachine machine = open()) {
            machine.restore(new ByteArrayInputStream(snapshotOf(machine)));

            assertThat(Script.query(machine, COUNT)).isEqualTo("100");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherUsersCanReadARebuiltDatabaseOnlyIfTheyCouldReadTheOldOne(boolean admitted) throws IOException {
        try (SqliteStateMachine machine = open();
                FileCapture capture = machine.capture()) {
            assertThat(capture.files()).isNotEmpty();
            assertThat(OtherUsers.readableIn(directory)).isEmpty();
        }
        if (admitted) {
            OtherUsers.admitTo(directory);
        }
        Files.write(file, withZeroedPage(0));

        try (SqliteStateMachine machine = new SqliteStateMachine(file, APPLICATION)) {
            assertThatThrownBy(() -> machine.open((key, value) -> {})).isInstanceOf(CorruptStateException.class);
            machine.clear();

            assertThat(OtherUsers.readableIn(directory).contains(file)).isEqualTo(admitted);
        }
    }

    @Test
    void noZeroedPageEntersASnapshot() throws IOException {
        for (int page = 0; page < sound.length / PAGE_BYTES; page++) {
            Files.write(file, withZeroedPage(page));

            try (SqliteStateMachine machine = new SqliteStateMachine(file, APPLICATION)) {
                assertThatThrownBy(
                                () -> {
                                    machine.open((key, value) -> {});
                                    snapshotOf(machine);
                                },
                                "page %d",
                                page)
                        .isInstanceOf(CorruptStateException.class);
            }
        }
    }

    @Tag("long")
    @Test
    void aFlippedBitInTheHeaderOrInTheAdaptersSchemaIsHarmlessOrReportedAsCorruption() throws IOException {
        String records = "balsa_records (key INTEGER PRIMARY KEY, value";
        int column = new String(sound, StandardCharsets.ISO_8859_1).indexOf(records) + records.length() - 1;
        for (int offset :
                IntStream.concat(IntStream.range(14, 72), IntStream.of(column)).toArray()) {
            byte[] bytes = sound.clone();
            bytes[offset] ^= 4;
            Files.write(file, bytes);

            try (SqliteStateMachine machine = new SqliteStateMachine(file, APPLICATION)) {
                machine.open((key, value) -> {});
                machine.commit(Script.POSITION);
                snapshotOf(machine);
            } catch (CorruptStateException expected) {
                Files.deleteIfExists(directory.resolve("test.db-wal"));
            }
            try (SqliteStateMachine receiver = APPLICATION.existing(directory.resolve(offset + ".db"))) {
                assertThat(catchThrowable(() -> receiver.restore(snapshotHolding(bytes))))
                        .as("offset %d", offset)
                        .satisfiesAnyOf(
                                thrown -> assertThat(thrown).isNull(),
                                thrown -> assertThat(thrown).isInstanceOf(CorruptStateException.class));
                assertThat(Script.query(receiver, COUNT)).isEqualTo("100");
            }
        }
    }

    @Test
    void aFlippedBitInTheSchemasTextIsFoundAtTheStartAndByTheNextSnapshot() throws IOException {
        byte[] bytes = sound.clone();
        int limit = new String(sound, StandardCharsets.ISO_8859_1).indexOf("CHECK (id > 1)") + "CHECK (id > ".length();
        bytes[limit] ^= 4;

        try (SqliteStateMachine machine = open()) {
            Files.write(file, bytes);
            assertThatThrownBy(() -> snapshotOf(machine))
                    .isInstanceOf(CorruptStateException.class)
                    .hasMessageContaining("schema's text");
        }
        try (SqliteStateMachine machine = new SqliteStateMachine(file, APPLICATION)) {
            assertThatThrownBy(() -> machine.open((key, value) -> {})).isInstanceOf(CorruptStateException.class);
        }
    }

    @Test
    void aChangedValueIsFoundThroughItsIndex() throws IOException {
        sound[offsetOfRow(50)] = 'R';
        Files.write(file, sound);

        try (SqliteStateMachine machine = open()) {
            assertThatThrownBy(() -> snapshotOf(machine))
                    .isInstanceOf(CorruptStateException.class)
                    .hasMessageContaining("missing from index plain");
        }
    }

    @Test
    void aTruncatedWriteAheadLogIsCorruption() throws IOException {
        try (SqliteStateMachine machine = open()) {
            Script.run(machine, "UPDATE t SET text = upper(text)");
            machine.commit(Script.POSITION);
            try (FileChannel log = FileChannel.open(directory.resolve("test.db-wal"), StandardOpenOption.WRITE)) {
                log.truncate(log.size() / 2);
            }

            assertThatThrownBy(() -> snapshotOf(machine)).isInstanceOf(CorruptStateException.class);
        }
    }

    @Test
    void aChangedValueInTheWriteAheadLogIsFound() throws IOException {
        try (SqliteStateMachine machine = open()) {
            Script.run(machine, "CREATE TABLE notes AS SELECT 'no index has this text' AS text");
            machine.commit(Script.POSITION);
            snapshotOf(machine);
            Path log = directory.resolve("test.db-wal");
            byte[] bytes = Files.readAllBytes(log);
            bytes[new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("no index has")] = 'N';
            Files.write(log, bytes, StandardOpenOption.WRITE);

            assertThatThrownBy(() -> snapshotOf(machine))
                    .hasMessageContaining("the write-ahead log fails its checksums");
        }
    }

    @Test
    void aCopyWithoutTheLatestTransactionIsCorrupt() throws SQLException {
        try (SqliteStateMachine machine = open();
                Connection other = Sqlite.connect(file)) {
            machine.commit(new RecordChanges(false, List.of(), Map.of(1L, new byte[] {7})));
            Sqlite.execute(other, "UPDATE balsa_records SET value = x'00'");

            assertThatThrownBy(() -> snapshotOf(machine)).hasMessageContaining("the latest transaction is missing");
        }
    }

    @Test
    void aCorruptSnapshotReplacesNothing() throws IOException {
        try (SqliteStateMachine machine = open()) {
            Script.run(machine, "DELETE FROM t WHERE id > 10");
            machine.commit(Script.POSITION);

            assertThatThrownBy(() -> machine.restore(snapshotHolding(withZeroedPage(offsetOfRow(50) / PAGE_BYTES))))
                    .isInstanceOf(CorruptStateException.class);

            assertThat(Script.query(machine, COUNT)).isEqualTo("10");
        }
    }

    @Test
    void aCommandCannotTurnCorruptionIntoAResultAndTheFileIsKeptUntilTheNextSnapshot() throws IOException {
        Files.write(file, withZeroedPage(offsetOfRow(50) / PAGE_BYTES));
        Path kept = directory.resolve("test.db-balsa/corrupt/test.db");

        try (SqliteStateMachine machine = open()) {
            assertThatThrownBy(() -> Script.run(machine, COUNT)).isInstanceOf(CorruptStateException.class);
            machine.restore(snapshotHolding(sound));
            machine.commit(Script.POSITION);

            assertThat(Script.query(machine, COUNT)).isEqualTo("100");
            assertThat(kept).exists();
            snapshotOf(machine);
            assertThat(kept).doesNotExist();
        }
    }

    @Test
    void aFileThatTheAdapterHasNeverOpenedIsNotItsToReplace() throws IOException {
        Path foreign = Files.writeString(directory.resolve("notes.txt"), "precious ".repeat(100));

        for (int attempt = 0; attempt < 2; attempt++) {
            try (SqliteStateMachine machine = new SqliteStateMachine(foreign, APPLICATION)) {
                assertThatThrownBy(() -> machine.open((key, value) -> {}))
                        .isExactlyInstanceOf(IllegalStateException.class);
            }
        }
    }

    @Tag("long")
    @Test
    void aCheckCanBeCancelled() {
        try (SqliteStateMachine machine = open()) {
            Script.run(
                    machine,
                    "WITH RECURSIVE n(i) AS (SELECT 101 UNION ALL SELECT i + 1 FROM n WHERE i < 5000)"
                            + " INSERT INTO t (id, text) SELECT i, i FROM n");
            machine.commit(Script.POSITION);
        }

        assertThatThrownBy(() -> {
                    try (SQLiteConnection db = Sqlite.connect(file)) {
                        IntegrityCheck.run(db, () -> {
                            throw new IOException("the node is being closed");
                        });
                    }
                })
                .hasMessage("the check was cancelled");
    }
}
