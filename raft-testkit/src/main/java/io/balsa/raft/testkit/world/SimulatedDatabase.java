package io.balsa.raft.testkit.world;

import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.workload.IndexedSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * A transactional database that holds a state machine's data and the library's own records, such as the applied index.
 * It never syncs, so a crash may lose any number of its latest transactions, independently of the log. It also checks
 * that the node follows the contract of a durable state machine (P3).
 */
public final class SimulatedDatabase {

    /**
     * The points at which the power can fail. {@code COMMIT} comes just before an ordinary commit. The other constants
     * are the steps of a restore or a clear, in order.
     */
    public enum Step {
        COMMIT(Counter.CRASHES_IN_TRANSACTION),
        RESTORE_STARTED(Counter.CRASHES_BEFORE_RESTORE),
        RECORDS_DROPPED(Counter.CRASHES_WITHOUT_RECORDS),
        DATA_REPLACED(Counter.CRASHES_WITH_RESTORED_DATA),
        RECORDS_REPLACED(Counter.CRASHES_AFTER_RESTORE);

        public final Counter crashes;

        Step(Counter crashes) {
            this.crashes = crashes;
        }
    }

    /** Replaces a state machine's data. */
    interface Replacement {
        void run() throws IOException;
    }

    private record Transaction(SnapshotWriter data, RecordChanges changes) {}

    private static final RecordChanges DROP_RECORDS = new RecordChanges(/* replacesAll= */ true, List.of(), Map.of());

    private final List<Transaction> transactions = new ArrayList<>();
    private final Draws draws;
    private final Optional<SimulatedCorruption> corruption;
    private boolean rebuildRequested;

    /** A database that never becomes corrupt. */
    public SimulatedDatabase(Draws draws) {
        this(draws, Optional.empty());
    }

    public SimulatedDatabase(Draws draws, Optional<SimulatedCorruption> corruption) {
        this.corruption = corruption;
        this.draws = draws;
    }

    /** The number of committed transactions. */
    public int size() {
        return transactions.size();
    }

    /** Loses all data. The node must be down. */
    public void delete() {
        transactions.clear();
        corruption.ifPresent(SimulatedCorruption::onDeleted);
    }

    /**
     * Simulates a crash, and returns how many of the latest transactions it lost. Even a process crash can lose some,
     * because a database may buffer them in memory.
     */
    public int crash() {
        int lost = size() > 0 && draws.chance(0.4) ? (int) draws.logUniform(1, size()) : 0;
        transactions.subList(size() - lost, size()).clear();
        return lost;
    }

    /** Returns an action that makes the database what a crash now could leave. The node must be down for that action. */
    Runnable image() {
        List<Transaction> image = List.copyOf(transactions);
        return () -> {
            delete();
            transactions.addAll(image);
            crash();
        };
    }

    /** Makes the next start use {@code rebuildState()}. */
    public void requestRebuild() {
        rebuildRequested = true;
    }

    /** Returns whether this start must use {@code rebuildState()}, and clears the request. */
    public boolean takeRebuildRequest() {
        boolean requested = rebuildRequested;
        rebuildRequested = false;
        return requested;
    }

    /** Calls the check with the library's records and the last applied command's index, unless there are no records. */
    public void inspect(ObjLongConsumer<Map<Long, byte[]>> check) {
        Map<Long, byte[]> records = records();
        if (!records.isEmpty()) {
            try {
                check.accept(records, IndexedSnapshot.readIndex(data()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private Map<Long, byte[]> records() {
        Map<Long, byte[]> records = new TreeMap<>();
        for (Transaction transaction : transactions) {
            if (transaction.changes.replacesAll()) {
                records.clear();
            }
            transaction.changes.removals().forEach(records::remove);
            records.putAll(transaction.changes.puts());
        }
        return records;
    }

    /** The committed data, as the state machine's snapshot. The database must not be empty. */
    private InputStream data() {
        return read(transactions.get(size() - 1).data);
    }

    private static InputStream read(SnapshotWriter data) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            data.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ByteArrayInputStream(out.toByteArray());
    }

    /**
     * Connects a new state machine. Each transaction keeps a snapshot writer of that state machine, and may run it
     * several times. {@code onStep} is called at each {@link Step}, and may throw to inject a fault.
     */
    public Connection connect(StateMachine machine, Consumer<Step> onStep) {
        return new Connection(machine, onStep);
    }

    /** One incarnation's connection. The state machine's in-memory state acts as the open transaction. */
    public final class Connection {

        private enum State {
            CLOSED,
            IDLE,
            APPLYING,
            RESTORING
        }

        private final StateMachine machine;
        private final Consumer<Step> onStep;
        private final SnapshotWriter emptyData;
        private State state = State.CLOSED;
        private boolean restoreFailed;
        private boolean hasThrown; // in the open transaction, which the node may therefore abandon

        private Connection(StateMachine machine, Consumer<Step> onStep) {
            this.machine = machine;
            this.onStep = onStep;
            emptyData = machine.snapshot().orElseThrow();
        }

        void open(RecordSink sink) {
            if (state != State.CLOSED) {
                throw new Violation("P3", "the node opens a database that is " + state);
            }
            state = State.IDLE;
            try {
                boolean hasData = size() > 0 && IndexedSnapshot.readIndex(data()) > 0;
                corruption.ifPresent(fault -> fault.onOpen(hasData));
                if (size() > 0) {
                    machine.restore(data());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            records().forEach((key, value) -> sink.accept(key, value.clone()));
        }

        void beforeWrite() {
            require(state == State.IDLE || state == State.APPLYING, "applies an entry to");
            state = State.APPLYING;
            corruption.ifPresent(SimulatedCorruption::onWrite);
        }

        /** An entry has thrown, and waits for a verdict. */
        public void onThrown() {
            hasThrown = true;
        }

        void beforeScan() {
            corruption.ifPresent(SimulatedCorruption::onRead);
        }

        SnapshotWriter checked(SnapshotWriter captured) {
            return corruption.map(fault -> fault.checked(captured)).orElse(captured);
        }

        /** Checks that no transaction or restore is open. {@code action} is the verb phrase of the violation's text. */
        public void requireIdle(String action) {
            require(state == State.IDLE, action);
        }

        void commit(RecordChanges changes) {
            require(
                    state != State.CLOSED && changes.replacesAll() == (state == State.RESTORING),
                    "commits unexpected record changes to");
            onStep.accept(changes.replacesAll() ? Step.DATA_REPLACED : Step.COMMIT);
            if (!changes.replacesAll()) {
                corruption.ifPresent(SimulatedCorruption::onWrite);
            }
            append(changes);
            state = State.IDLE;
            hasThrown = false;
            corruption.ifPresent(SimulatedCorruption::onCommitted);
            if (changes.replacesAll()) {
                onStep.accept(Step.RECORDS_REPLACED);
            }
        }

        void clear() {
            try {
                replace(() -> machine.restore(read(emptyData)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void restore(Replacement replacement) throws IOException {
            corruption.ifPresent(SimulatedCorruption::beforeRestore);
            replace(replacement);
        }

        /**
         * Replaces the data in one of the two ways that the contract allows. Either the new data becomes part of the
         * next transaction, or the records are dropped first and the data is then overwritten outside a transaction.
         */
        private void replace(Replacement replacement) throws IOException {
            if (!hasFailedWrite() && !restoreFailed && !hasThrown) {
                requireIdle("restores");
            }
            state = State.RESTORING;
            restoreFailed = true; // unless it returns
            onStep.accept(Step.RESTORE_STARTED);
            if (draws.chance(0.3)) {
                replacement.run();
            } else {
                append(DROP_RECORDS);
                onStep.accept(Step.RECORDS_DROPPED);
                replacement.run();
                append(DROP_RECORDS);
            }
            restoreFailed = false;
            corruption.ifPresent(SimulatedCorruption::onReplaced);
        }

        private boolean hasFailedWrite() {
            return corruption.filter(SimulatedCorruption::hasFailedWrite).isPresent();
        }

        void close() {
            state = State.CLOSED;
        }

        private void append(RecordChanges changes) {
            transactions.add(new Transaction(machine.snapshot().orElseThrow(), changes));
        }

        private void require(boolean holds, String action) {
            if (hasFailedWrite()) {
                throw new Violation("P6", "the node " + action + " a database that has reported its corruption");
            }
            if (!holds) {
                throw new Violation("P3", "the node " + action + " a database that is " + state);
            }
        }
    }
}
