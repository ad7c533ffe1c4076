package io.balsa.raft.testkit.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.FileCapture;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.storage.SnapshotFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class DatabaseConformanceTest {

    /** A bug of the database adapter, with the name of the check that must catch it. */
    enum Bug {
        NONE(""),
        FORGETS_RECORDS("resumes-after-close"),
        IGNORES_REMOVALS("stores-record-changes"),
        TRUNCATES_RECORDS("stores-record-changes"),
        READS_COMMITTED_DATA("batch-sees-its-own-writes"),
        COMMITS_ON_CLOSE("close-discards-the-transaction"),
        COMMITS_EACH_COMMAND("crash-leaves-whole-transactions"),
        COMMITS_EACH_ADVANCE("advance-belongs-to-the-transaction"),
        FORGETS_DEADLINES("resumes-after-close"),
        CAPTURES_LATE("capture-is-point-in-time"),
        MERGES_ON_RESTORE("restore-replaces-everything"),
        IGNORES_REPLACES_ALL("restore-replaces-everything"),
        DELETES_DATA_BEFORE_READING("restore-is-crash-atomic"),
        KEEPS_OLD_RECORDS("restore-is-crash-atomic"),
        KEEPS_SNAPSHOT_RECORDS("restore-is-crash-atomic"),
        SWALLOWS_READ_ERRORS("restore-reports-read-errors"),
        CLEARS_NOTHING("clear-is-complete-and-atomic"),
        CLEARS_DATA_FIRST("clear-is-complete-and-atomic"),
        LINKS_THE_LIVE_FILE("linked-files-never-change"),
        TAKES_NO_LOCK("refuses-a-second-user");

        final String check;

        Bug(String check) {
            this.check = check;
        }
    }

    @TempDir
    private Path directory;

    private final Map<Path, TextDatabase> openDatabases = new TreeMap<>();

    @Test
    void acceptsACorrectAdapter() {
        assertThatCode(() -> DatabaseConformance.assertConforms(subject(Bug.NONE), directory))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag("long")
    void catchesABrokenAdapter(Bug bug) {
        DatabaseConformance.Check check = DatabaseConformance.checks().stream()
                .filter(candidate -> candidate.name().equals(bug.check))
                .findFirst()
                .orElseThrow();

        assertThatThrownBy(() -> check.run(subject(bug), directory))
                .hasMessageStartingWith(bug.check)
                .hasCauseInstanceOf(BrokenPromiseError.CheckFailure.class);
    }

    @Test
    void everyCheckCatchesABug() {
        assertThat(DatabaseConformance.checks())
                .extracting(DatabaseConformance.Check::name)
                .isSubsetOf(Stream.of(Bug.values()).map(bug -> bug.check).toList());
    }

    private DatabaseUnderTest<TextDatabase> subject(Bug bug) {
        return new DatabaseUnderTest<>() {
            @Override
            public TextDatabase create(Path home) {
                return new TextDatabase(home.resolve("data"), bug);
            }

            @Override
            public byte[] command(int index) {
                return new byte[] {(byte) ('a' + index)};
            }

            @Override
            public Object state(TextDatabase machine) {
                assertThat(ApplicationLevel.current()).isOne();
                return machine.text;
            }
        };
    }

    /**
     * A database in one text file. The first line is the data, to which commands append; each further line is a record.
     * Data that does not end with a full stop gets one at its deadline.
     */
    private final class TextDatabase implements DurableStateMachine, FileSnapshots, TimedStateMachine {

        private final Path file;
        private final Bug bug;
        private final Map<Long, byte[]> records = new TreeMap<>();
        private String text = "";
        private String committed = "";
        private boolean hasApplied;

        TextDatabase(Path file, Bug bug) {
            assertThatThrownBy(ApplicationLevel::current).isInstanceOf(IllegalStateException.class);
            this.file = file;
            this.bug = bug;
        }

        @Override
        public void open(RecordSink stored) {
            assertThatThrownBy(ApplicationLevel::current).isInstanceOf(IllegalStateException.class);
            if (openDatabases.putIfAbsent(file, this) != null && bug != Bug.TAKES_NO_LOCK) {
                throw new IllegalStateException("in use");
            }
            try {
                List<String> lines =
                        Files.exists(file) ? Files.readString(file).lines().toList() : List.of("");
                text = lines.get(0);
                lines.stream()
                        .skip(1)
                        .map(line -> line.split(" ", 2))
                        .forEach(words -> records.put(
                                Long.valueOf(words[0]), Base64.getDecoder().decode(words[1])));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            if (bug != Bug.FORGETS_RECORDS) {
                records.forEach(stored::accept);
            }
        }

        @Override
        public byte[] apply(Command command) {
            assertThat(ApplicationLevel.current()).isOne();
            text = (bug == Bug.READS_COMMITTED_DATA ? committed : text) + new String(command.data(), UTF_8);
            hasApplied = true;
            saveIf(Bug.COMMITS_EACH_COMMAND);
            return text.getBytes(UTF_8);
        }

        @Override
        public long nextDeadline() {
            assertThat(ApplicationLevel.current()).isOne();
            boolean forgotten = bug == Bug.FORGETS_DEADLINES && !hasApplied;
            return text.isEmpty() || text.endsWith(".") || forgotten ? NO_DEADLINE : text.length();
        }

        @Override
        public void advance(long now) {
            text += nextDeadline() <= now ? "." : "";
            saveIf(Bug.COMMITS_EACH_ADVANCE);
        }

        @Override
        public void commit(RecordChanges changes) {
            if (changes.replacesAll() && bug != Bug.IGNORES_REPLACES_ALL) {
                records.clear();
            }
            if (bug != Bug.IGNORES_REMOVALS) {
                changes.removals().forEach(records::remove);
            }
            records.putAll(changes.puts());
            if (bug == Bug.TRUNCATES_RECORDS) {
                records.replaceAll((key, value) -> Arrays.copyOf(value, Math.min(value.length, 65_535)));
            }
            save();
        }

        @Override
        public void clear() {
            assertThat(ApplicationLevel.current()).isOne();
            text = bug == Bug.CLEARS_NOTHING ? text : "";
            saveIf(Bug.CLEARS_DATA_FIRST);
        }

        @Override
        public FileCapture capture() throws IOException {
            byte[] bytes = Files.readAllBytes(file);
            return () -> List.of(
                    switch (bug) {
                        case CAPTURES_LATE -> SnapshotFile.copied(file);
                        case LINKS_THE_LIVE_FILE -> SnapshotFile.immutable(file);
                        default -> SnapshotFile.copied("data", () -> new ByteArrayInputStream(bytes));
                    });
        }

        @Override
        public void restore(InputStream in) throws IOException {
            text = bug == Bug.MERGES_ON_RESTORE ? text : "";
            saveIf(Bug.DELETES_DATA_BEFORE_READING);
            try {
                FileSnapshots.super.restore(in);
            } catch (IOException e) {
                if (bug != Bug.SWALLOWS_READ_ERRORS) {
                    throw e;
                }
            }
        }

        @Override
        public void restore(SnapshotFiles files) throws IOException {
            String content = new String(files.open("data").readAllBytes(), UTF_8);
            text = (bug == Bug.MERGES_ON_RESTORE ? text : "") + content.substring(0, content.indexOf('\n'));
            saveIf(Bug.KEEPS_OLD_RECORDS);
            if (bug == Bug.KEEPS_SNAPSHOT_RECORDS) {
                Files.writeString(file, content);
            } else if (bug == Bug.DELETES_DATA_BEFORE_READING) {
                Files.delete(file); // only a crash during the read shows this bug
            }
        }

        @Override
        public void close() {
            saveIf(Bug.COMMITS_ON_CLOSE);
            openDatabases.remove(file, this);
        }

        private void saveIf(Bug cause) {
            if (bug == cause) {
                save();
            }
        }

        private void save() {
            committed = text;
            StringBuilder content = new StringBuilder(text).append('\n');
            records.forEach((key, value) -> content.append(key)
                    .append(' ')
                    .append(Base64.getEncoder().encodeToString(value))
                    .append('\n'));
            try {
                Files.writeString(file, content);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
