package io.balsa.raft.testkit.throwing;

import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.internal.shared.adapter.ChangeScope;
import io.balsa.raft.internal.shared.call.Call;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/** A tally in plain fields, with one timer. It serves in memory, or as the data of a simulated database. */
final class PlainTally implements Tally, TimedStateMachine, BatchStateMachine {

    private static final long TIMER_MILLIS = 100;

    private final Design design;
    private final LongConsumer onOdd;
    private BitSet effects = new BitSet();
    private long deadline = NO_DEADLINE;
    private boolean isTimerOdd;

    /** @param onOdd gets the index of each odd command or timer, and may throw */
    PlainTally(Design design, LongConsumer onOdd) {
        this.design = design;
        this.onOdd = onOdd;
    }

    @Override
    public byte[] apply(Command command) {
        int index = (int) command.index();
        effects.set(index);
        ChangeScope scope = ChangeScope.current();
        if (scope != null && design.home() == Design.Home.UNDOING_DATABASE) {
            scope.coverCommands();
            scope.onUndo(() -> effects.clear(index));
        }
        Order.Kind kind = Order.of(command.buffer().getLong()).kind();
        if (kind == Order.Kind.ODD) {
            onOdd.accept(index);
        } else if (kind != Order.Kind.PLAIN && !hasTimer()) {
            deadline = command.time() + TIMER_MILLIS;
            isTimerOdd = kind == Order.Kind.ODD_TIMER;
        }
        return Tally.format(effects).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public List<byte[]> applyAll(List<Command> commands) {
        if (design.calls() != Design.Calls.OWN_LOOP) {
            return BatchStateMachine.super.applyAll(commands);
        }
        List<byte[]> results = new ArrayList<>();
        for (Command command : commands) {
            results.add(apply(command));
        }
        return results;
    }

    @Override
    public boolean usesTime() {
        return design.isTimed();
    }

    @Override
    public long nextDeadline() {
        return deadline;
    }

    @Override
    public void advance(long now) {
        long index = Call.current().timeIndex();
        effects.set((int) index);
        if (now >= deadline) {
            deadline = NO_DEADLINE;
            if (isTimerOdd) {
                onOdd.accept(index);
            }
        }
    }

    @Override
    public boolean hasTimer() {
        return deadline != NO_DEADLINE;
    }

    @Override
    public BitSet effects() {
        return (BitSet) effects.clone();
    }

    /** A simulated database expects the last index first. */
    @Override
    public Optional<SnapshotWriter> snapshot() {
        byte[] bits = effects.toByteArray();
        byte[] bytes = ByteBuffer.allocate(2 * Long.BYTES + 1 + bits.length)
                .putLong(Math.max(0, effects.length() - 1))
                .putLong(deadline)
                .put((byte) (isTimerOdd ? 1 : 0))
                .put(bits)
                .array();
        return Optional.of(out -> out.write(bytes));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(in.readAllBytes()).position(Long.BYTES);
        deadline = bytes.getLong();
        isTimerOdd = bytes.get() != 0;
        effects = BitSet.valueOf(bytes);
    }
}
