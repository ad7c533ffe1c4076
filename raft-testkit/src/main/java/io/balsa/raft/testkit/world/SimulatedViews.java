package io.balsa.raft.testkit.world;

import io.balsa.raft.QueryHandler;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.ReadEvent;
import io.balsa.raft.testkit.oracle.Violation;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes the views of one built-in state machine as unkind as {@link QueryHandler#captureView} allows. A {@link Scan} takes time, and a
 * database's view follows the commits. Once the state has been restored, cleared or migrated, an earlier view returns garbage or throws.
 */
public final class SimulatedViews {

    private final World world;
    private final SimulatedQueryThreads threads;
    private final Coverage coverage;
    private final Set<Long> startedScans = new HashSet<>(); // never iterated
    private @Nullable QueryHandler committed; // null unless a database has had a view
    private int invalidations;
    private Optional<ReadEvent> lastInvalidation = Optional.empty();
    private long garbageAnswers;

    public SimulatedViews(World world, SimulatedQueryThreads threads, Coverage coverage) {
        this.world = world;
        this.threads = threads;
        this.coverage = coverage;
    }

    /** Wraps a view that shows the state at its capture. */
    QueryHandler ofMemory(QueryHandler captured) {
        int validAt = invalidations;
        return query -> run(captured, validAt, query);
    }

    /** Wraps a view of a database, which shows the last commit before the query reads. */
    QueryHandler ofDatabase(QueryHandler captured, SimulatedDatabase.Connection database) {
        committed = captured;
        return ofMemory(query -> {
            Scan.decode(query).ifPresent(_ -> database.beforeScan()); // other clients expect no corruption
            return Objects.requireNonNull(committed).query(query);
        });
    }

    void onCommitted(QueryHandler machine) {
        if (committed != null) {
            committed = machine.captureView().orElseThrow();
        }
    }

    /** Called before the change of the state that this event names. */
    void invalidate(ReadEvent cause) {
        invalidations++;
        lastInvalidation = Optional.of(cause);
    }

    void onClosed() {
        invalidations++;
        lastInvalidation = Optional.empty();
    }

    /** Runs a check of a capture. The node would only log its failure. */
    void check(Runnable rule) {
        try {
            rule.run();
        } catch (Violation found) {
            world.failRun(found);
        }
    }

    /** Called before a query that uses no view. */
    void requireApplyThread() {
        if (threads.isCurrent()) {
            throw new Violation("R7", "a query thread reads the state that commands change");
        }
    }

    private byte[] run(QueryHandler view, int validAt, byte[] query) {
        ReadEvent.QUERY_ON_VIEW.countIn(coverage);
        Optional<Scan> scan = Scan.decode(query);
        if (scan.isPresent() && !startedScans.add(scan.get().id())) {
            ReadEvent.ANSWER_DISCARDED.countIn(coverage);
        }
        threads.sleep(scan.map(Scan::beforeNanos).orElse(0L));
        if (invalidations != validAt) {
            return garbage();
        }
        byte[] answer = view.query(query);
        threads.sleep(scan.map(Scan::afterNanos).orElse(0L));
        return invalidations == validAt ? answer : garbage();
    }

    private byte[] garbage() {
        lastInvalidation.ifPresent(cause -> cause.countIn(coverage));
        if (++garbageAnswers % 2 == 0) {
            throw new Violation("R7", "a client gets the exception of a query whose state was replaced meanwhile");
        }
        return ByteBuffer.allocate(Long.BYTES).putLong(-1).array();
    }
}
