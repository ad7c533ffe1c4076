package io.balsa.raft.testkit.conformance;

import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.testkit.workload.NoLevel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The databases of one {@link DatabaseConformance} check. */
final class DatabaseFixture<M extends DurableStateMachine> implements AutoCloseable {

    private static final int MAX_COPY_ATTEMPTS = 100;
    private static final int KEYS_PER_REPLICA = 1000;

    private final DatabaseUnderTest<M> subject;
    private final Path root;
    private final List<Replica> replicas = new ArrayList<>();

    DatabaseFixture(DatabaseUnderTest<M> subject, Path root) {
        this.subject = subject;
        this.root = root;
    }

    /** A new database with this many commands, each in its own transaction. */
    Replica replicaAt(int index) throws IOException {
        Replica replica = new Replica(newDirectory());
        replicas.add(replica);
        Expect.equal(open(replica.machine()), Map.of(), "the records of a new database");
        replica.machine().clear();
        replica.commitReplacingAllRecords(0);
        replica.advanceTo(index);
        return replica;
    }

    private M create(Path directory) {
        return NoLevel.call(() -> subject.create(directory));
    }

    Path newDirectory() throws IOException {
        return Files.createTempDirectory(root, "db");
    }

    private static Optional<TimedStateMachine> asTimed(DurableStateMachine machine) {
        return machine instanceof TimedStateMachine timed && NoLevel.call(timed::usesTime)
                ? Optional.of(timed)
                : Optional.empty();
    }

    /** The application's data, and the next deadline of a timed state machine. */
    private Object stateOf(M machine) {
        Object data = subject.state(machine);
        return asTimed(machine)
                .<Object>map(timed -> List.of(data, "next deadline " + timed.nextDeadline()))
                .orElse(data);
    }

    private static Map<Long, String> open(DurableStateMachine machine) {
        Map<Long, byte[]> records = new TreeMap<>();
        NoLevel.run(() -> machine.open((key, value) ->
                Expect.that(records.put(key, value) == null, "Record " + key + " was reported twice.")));
        return describe(records);
    }

    private static Map<Long, String> describe(Map<Long, byte[]> records) {
        Map<Long, String> described = new TreeMap<>();
        records.forEach(
                (key, value) -> described.put(key, value.length + " bytes with hash " + Arrays.hashCode(value)));
        return described;
    }

    /** Copies a database's files. Retries if background work, such as a compaction, changed the files meanwhile. */
    private Path copyOf(Path directory) throws IOException {
        Exception failure = null;
        for (int attempt = 0; attempt < MAX_COPY_ATTEMPTS; attempt++) {
            try {
                Path copy = newDirectory();
                Map<Path, String> files = listing(directory);
                for (Path file : files.keySet()) {
                    copy(file, copy.resolve(directory.relativize(file)));
                }
                if (files.equals(listing(directory))) {
                    return copy;
                }
            } catch (NoSuchFileException | UncheckedIOException e) {
                failure = e;
            }
        }
        throw new IOException("the files in " + directory + " keep changing", failure);
    }

    private static void copy(Path from, Path to) throws IOException {
        if (Files.isRegularFile(from) && Files.size(from) == 0) {
            Files.createFile(to); // reading a lock file would fail, or release the lock
        } else {
            Files.copy(from, to);
        }
    }

    private static Map<Path, String> listing(Path directory) throws IOException {
        Map<Path, String> listing = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.skip(1).toList()) {
                listing.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return listing;
    }

    @Override
    public void close() {
        replicas.forEach(Replica::close);
    }

    /** Drives one database as a node would. For each commit it remembers the library's records and the application's state. */
    final class Replica {

        private final Path directory;
        private final Map<Long, String> records = new TreeMap<>();
        private final Map<Map<Long, String>, Object> statesByRecords = new LinkedHashMap<>();
        private final List<String> results = new ArrayList<>();
        private @Nullable M machine;
        private long nextKey = (replicas.size() + 1L) * KEYS_PER_REPLICA;
        private int applied;
        private long time;

        private Replica(Path directory) {
            this.directory = directory;
            machine = create(directory);
            time = asTimed(machine).isPresent() ? 1 : 0;
        }

        M machine() {
            return Objects.requireNonNull(machine);
        }

        M secondMachine() {
            return create(directory);
        }

        Object state() {
            return stateOf(machine());
        }

        List<String> results() {
            return results;
        }

        void advanceTo(int index) {
            while (applied < index) {
                Object before = state();
                applyNext();
                commitWithAppliedIndex();
                Expect.that(!state().equals(before), "Command " + applied + " did not change the state.");
            }
        }

        void applyNext() {
            results.add(HexFormat.of().formatHex(machine().apply(nextCommand())));
        }

        /** Advances log time to the next deadline, if there is one. */
        void passDeadline() {
            asTimed(machine())
                    .filter(timed -> timed.nextDeadline() != TimedStateMachine.NO_DEADLINE)
                    .ifPresent(timed -> {
                        time = Math.max(time, timed.nextDeadline());
                        timed.advance(time);
                    });
        }

        void applyAll(int count) {
            BatchStateMachine batching = machine() instanceof BatchStateMachine own ? own : machine()::apply;
            batching.applyAll(Stream.generate(this::nextCommand).limit(count).toList())
                    .forEach(result -> results.add(HexFormat.of().formatHex(result)));
        }

        private Command nextCommand() {
            applied++;
            return new Command(applied, 1, time, ByteBuffer.wrap(subject.command(applied)));
        }

        /** Commits the transaction with one new record, which stands for the applied index that a node would store. */
        void commitWithAppliedIndex() {
            commit(new RecordChanges(
                    /* replacesAll= */ false, List.of(), Map.of(nextKey++, new byte[] {(byte) applied})));
        }

        /** Commits as a node does after a clear or restore: one record for this index replaces all others. */
        void commitReplacingAllRecords(int index) {
            applied = index;
            records.clear();
            commit(new RecordChanges(
                    /* replacesAll= */ true, List.of(), Map.of(nextKey++, new byte[] {(byte) applied})));
        }

        void commit(RecordChanges changes) {
            machine().commit(changes);
            changes.removals().forEach(records::remove);
            records.putAll(describe(changes.puts()));
            statesByRecords.put(new TreeMap<>(records), state());
        }

        SnapshotWriter capture() {
            return machine().snapshot().orElseThrow(() -> Expect.failure("The state machine takes no snapshots."));
        }

        byte[] snapshot() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (SnapshotWriter writer = capture()) {
                writer.writeTo(bytes);
            }
            return bytes.toByteArray();
        }

        void restore(byte[] snapshot, int index) throws IOException {
            machine().restore(new ByteArrayInputStream(snapshot));
            commitReplacingAllRecords(index);
        }

        /** Closes and opens the database, which must then be exactly at its last commit. */
        void reopenAndCheckLastCommit() {
            close();
            machine = create(directory);
            Expect.equal(open(machine()), records, "the records of the last commit");
            Expect.equal(state(), statesByRecords.get(records), "the data of the last commit");
        }

        /** Checks that a crash now would leave one of this replica's commits, or a database that can be rebuilt. */
        void checkCrash() throws IOException {
            M recovered = create(copyOf(directory));
            try {
                Map<Long, String> found = open(recovered);
                if (found.isEmpty()) {
                    recovered.clear();
                    recovered.commit(new RecordChanges(/* replacesAll= */ true, List.of(), Map.of(0L, new byte[1])));
                    Expect.equal(
                            stateOf(recovered),
                            statesByRecords.values().iterator().next(),
                            "the initial state");
                } else {
                    Expect.that(
                            statesByRecords.containsKey(found),
                            "A crash left records that were never committed here: " + found);
                    Expect.equal(
                            stateOf(recovered),
                            statesByRecords.get(found),
                            "the state that was committed with the recovered records");
                }
            } finally {
                NoLevel.run(recovered::close);
            }
        }

        void close() {
            M closing = machine;
            machine = null;
            if (closing != null) {
                NoLevel.run(closing::close);
            }
        }
    }
}
