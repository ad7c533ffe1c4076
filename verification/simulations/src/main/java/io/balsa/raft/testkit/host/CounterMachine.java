package io.balsa.raft.testkit.host;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.IndexedSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The state machine of a simulated group, which counts commands. Its snapshot starts with the last index, as
 * {@link IndexedSnapshot} requires, followed by the count, the application level and filler bytes that make the
 * snapshot larger.
 */
final class CounterMachine implements StateMachine, QueryHandler {

    private static final int STATE_BYTES = 2 * Long.BYTES + Integer.BYTES;

    private final SimulatedGroup group;
    private final BlockingPoint applyBlockingPoint;
    private long lastIndex;
    private long count;
    private int level = 1;

    CounterMachine(SimulatedGroup group, BlockingPoint applyBlockingPoint) {
        this.group = group;
        this.applyBlockingPoint = applyBlockingPoint;
    }

    long count() {
        return count;
    }

    int level() {
        return level;
    }

    @Override
    public byte[] apply(Command command) {
        applyBlockingPoint.reach();
        checkLevel(level);
        lastIndex = command.index();
        group.onCounted(ByteBuffer.wrap(command.data()).getLong(), ++count, command.index());
        return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
    }

    @Override
    public byte[] query(byte[] query) {
        checkLevel(level);
        return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
    }

    @Override
    public Optional<QueryHandler> captureView() {
        if (!group.application.has(Trait.VIEWS)) {
            return Optional.empty();
        }
        byte[] captured = ByteBuffer.allocate(Long.BYTES).putLong(count).array();
        int capturedLevel = level;
        return Optional.of(query -> {
            checkLevel(capturedLevel);
            return captured;
        });
    }

    @Override
    public void levelChanged(int from, int to) {
        if (from != level || to <= from) {
            throw new Violation("F2", "a state machine at level " + level + " changes from " + from + " to " + to);
        }
        level = to;
        checkLevel(level);
    }

    /** The groups of a host share their threads, but not their levels. */
    private static void checkLevel(int level) {
        if (ApplicationLevel.current() != level) {
            throw new Violation(
                    "F4", "a state machine at level " + level + " sees level " + ApplicationLevel.current());
        }
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        byte[] state = ByteBuffer.allocate(STATE_BYTES)
                .putLong(lastIndex)
                .putLong(count)
                .putInt(level)
                .array();
        return Optional.of(out -> {
            out.write(state);
            out.write(group.application.padding());
        });
    }

    @Override
    public void restore(InputStream in) throws IOException {
        ByteBuffer state = ByteBuffer.wrap(in.readNBytes(STATE_BYTES));
        if (!Arrays.equals(in.readAllBytes(), group.application.padding())) {
            throw new Violation("S5", "a state machine is restored from bytes that no snapshot had");
        }
        lastIndex = state.getLong();
        count = state.getLong();
        level = state.getInt();
    }
}
