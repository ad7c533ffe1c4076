package io.balsa.raft.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.FileCapture;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.sqlite.RandomProgram.Feature;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.BusyHandler;

/**
 * Runs a random log on plain SQLite, with a connection and a transaction per command, and through the adapter as a node would: with
 * random batches, queries, snapshots, installs and restarts. Every result and every committed state must be equal.
 *
 * <p>At library level 4, each {@code AUTOINCREMENT} table has a trigger (ADR 129). That gives its inserts a savepoint, at which a
 * full-text index writes its buffer. The plain database takes such a savepoint too, because those writes show in later update counts.
 *
 * <p>{@code -Dsqlite.seed=N} sets the first seed of the soak tests. The seed selects library level 3, 4 or 5.
 */
final class SqliteDifferentialTest {

    private static final int ENTRIES = 120;
    private static final long FIRST_SEED = Long.getLong("sqlite.seed", 100);
    private static final List<String> SETTINGS =
            List.of("case_sensitive_like = ON", "reverse_unordered_selects = ON", "ignore_check_constraints = ON");

    /** A log entry, with its result and the database's contents on plain SQLite. A nonzero {@code level} makes it a migration. */
    private record Entry(Command command, int level, String result, String contents) {}

    @SuppressWarnings("ArrayRecordComponent") // snapshots are never compared
    private record Snapshot(int position, byte[] bytes) {}

    @TempDir
    private Path directory;

    private final List<Entry> log = new ArrayList<>();
    private final List<Snapshot> snapshots = new ArrayList<>();
    private Set<Feature> features;
    private Random random;
    private RandomProgram program;
    private Path file;
    private int strictFrom; // the position at which the database becomes strict; -1 for never
    private SqliteStateMachine machine;
    private int position;
    private Connection outsider;

    @AfterEach
    void close() throws SQLException {
        Call.leave(Call.NONE);
        releaseLock();
        machine.close();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void equalsPlainSqlite(long seed) throws Exception {
        compare(seed, EnumSet.allOf(Feature.class), seed % 2 == 0 ? 3 : -1);
    }

    /** This seed fails an insert while a full-text index has a buffer, and then reads the update count of a {@code CREATE INDEX}. */
    @Tag("soak")
    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 6, 7})
    void countsTheWritesOfAFullTextIndexAlike(int libraryLevel) throws Exception {
        compare(121, libraryLevel, EnumSet.allOf(Feature.class), -1);
    }

    @Test
    @Tag("soak")
    void equalsPlainSqliteForManySeeds() throws Exception {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + Integer.getInteger("sqlite.seeds", 40); seed++) {
            compare(seed, EnumSet.allOf(Feature.class), seed % 2 == 0 ? 3 : -1);
        }
    }

    /** This also runs on the jars of earlier releases, and shows which features they get wrong. */
    @ParameterizedTest
    @EnumSource
    @Tag("soak")
    void equalsPlainSqliteWithOneFeature(Feature feature) throws Exception {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + 3; seed++) {
            compare(seed, EnumSet.of(feature), -1);
        }
    }

    @Test
    @Tag("soak")
    void equalsPlainSqliteWithoutFeatures() throws Exception {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + 3; seed++) {
            compare(seed, EnumSet.noneOf(Feature.class), -1);
        }
    }

    private void compare(long seed, Set<Feature> enabled, int strictPosition) throws Exception {
        compare(seed, 3 + Math.floorMod(seed, 3), enabled, strictPosition);
    }

    private void compare(long seed, int libraryLevel, Set<Feature> enabled, int strictPosition) throws Exception {
        Call.ofCommand(libraryLevel).enter();
        features = enabled;
        strictFrom = strictPosition;
        random = new Random(seed);
        program = new RandomProgram(features, new BusyHandler() {
            @Override
            protected int callback(int retries) throws SQLException {
                return releaseLock() ? 1 : 0;
            }
        });
        runPlain(directory.resolve("plain-" + seed), libraryLevel);
        file = directory.resolve("seed-" + seed);
        snapshots.clear();
        start();
        while (position < ENTRIES) {
            disturb();
            applyBatch();
            commit();
            assertThat(machine.<String>query(program::contents))
                    .as("%s after entry %d", file.getFileName(), position)
                    .isEqualTo(log.get(position - 1).contents());
        }
        machine.close();
    }

    private void runPlain(Path plain, int libraryLevel) throws SQLException {
        log.clear();
        for (int index = 1; index <= ENTRIES; index++) {
            Command command = new Command(index, 1, ByteBuffer.allocate(8).putLong(0, random.nextLong()));
            int level = features.contains(Feature.MIGRATIONS) && index % 50 == 0 ? 1 + index / 50 : 0;
            try (Connection db = Sqlite.connect(plain)) {
                Script.update(db, "PRAGMA synchronous = OFF; PRAGMA journal_mode = MEMORY");
                program.configure(db);
                String result = "";
                if (index == 1) {
                    program.initialize(db);
                } else if (level > 0) {
                    Script.update(db, RandomProgram.MIGRATION);
                } else {
                    db.setAutoCommit(false);
                    result = new String(program.apply(db, command, libraryLevel == 4), UTF_8);
                    db.commit();
                }
                log.add(new Entry(command, level, result, program.contents(db)));
            }
        }
    }

    private void disturb() throws IOException, SQLException {
        switch (random.nextInt(16)) {
            case 0, 1 -> snapshot();
            case 2 -> install(snapshots.size() - 1 - random.nextInt(2));
            case 3 -> restart();
            case 4 -> {
                applyBatch();
                restart();
            }
            case 5, 6, 7, 8 -> query();
            case 9, 10, 11 -> takeLock();
            default -> {}
        }
    }

    private void applyBatch() {
        int end = Math.min(ENTRIES, position + (random.nextBoolean() ? 1 : 1 + random.nextInt(12)));
        for (; position < end; position++) {
            Entry entry = log.get(position);
            if (position == strictFrom) {
                machine.bootstrapped(1);
            }
            if (entry.level() > 0) {
                machine.levelChanged(entry.level() - 1, entry.level());
            } else if (position > 0) {
                assertThat(new String(machine.apply(entry.command()), UTF_8))
                        .as("%s at entry %d", file.getFileName(), position + 1)
                        .isEqualTo(entry.result());
            }
        }
    }

    private void commit() throws SQLException {
        byte[] record = ByteBuffer.allocate(4).putInt(position).array();
        machine.commit(new RecordChanges(true, List.of(), Map.of(1000L + random.nextInt(1000), record)));
        releaseLock();
    }

    private void query() {
        machine.query(db -> {
            if (features.contains(Feature.QUERY_SETTINGS)) {
                Script.update(db, "PRAGMA " + SETTINGS.get(random.nextInt(SETTINGS.size())));
            }
            if (features.contains(Feature.QUERY_ROLLBACKS)) {
                Script.rows(db, "SELECT count(*) FROM users");
                Script.update(db, "ROLLBACK"); // what SQLite does when a sort runs out of disk space
            }
            return 0;
        });
    }

    /** Imitates an outside reader, which can briefly hold the write lock. The lock is released when the adapter waits for it. */
    private void takeLock() throws SQLException {
        if (features.contains(Feature.OUTSIDE_READERS)) {
            outsider = Sqlite.connect(file);
            Script.update(outsider, "BEGIN IMMEDIATE");
        }
    }

    private boolean releaseLock() throws SQLException {
        boolean held = outsider != null;
        if (held) {
            outsider.close();
            outsider = null;
        }
        return held;
    }

    private void snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int captured = position;
        try (FileCapture capture = machine.capture()) {
            applyBatch();
            commit();
            capture.writeTo(bytes);
        } catch (SQLException e) {
            throw new IOException(e);
        }
        snapshots.add(new Snapshot(captured, bytes.toByteArray()));
    }

    private void install(int snapshot) throws IOException, SQLException {
        if (snapshot < 0) {
            machine.clear();
            position = 0;
        } else {
            machine.restore(new ByteArrayInputStream(snapshots.get(snapshot).bytes()));
            position = snapshots.get(snapshot).position();
        }
        commit();
    }

    private void restart() throws IOException, SQLException {
        machine.close();
        start();
    }

    private void start() throws IOException, SQLException {
        TreeMap<Long, byte[]> records = new TreeMap<>();
        machine = new SqliteStateMachine(file, program);
        machine.open(records::put);
        if (records.isEmpty()) {
            install(snapshots.size() - 1);
        } else {
            position = ByteBuffer.wrap(records.firstEntry().getValue()).getInt();
        }
    }
}
