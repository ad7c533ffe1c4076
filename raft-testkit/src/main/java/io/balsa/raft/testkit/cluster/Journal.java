package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.workload.IndexedSnapshot;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * The state machine of a {@code ScriptedRun}. It lists the script's commands and the level changes, and passes the commands of the
 * simulated clients on to the workload's state machine.
 */
final class Journal implements StateMachine {

    /** The only command of a script that returns a result: the number of lines. */
    static final String COUNT_COMMAND = "count";

    private static final Pattern CLIENT_COMMAND = Pattern.compile("(put|delete|cas) ");

    final List<String> lines = new ArrayList<>();

    private final StateMachine registers;
    private final BooleanSupplier isChecked;
    private final Runnable beforeRestore;
    private long lastIndex;

    /** The registers are left alone once {@code isChecked} is false, because they would report a second history as a violation. */
    Journal(StateMachine registers, BooleanSupplier isChecked, Runnable beforeRestore) {
        this.registers = registers;
        this.isChecked = isChecked;
        this.beforeRestore = beforeRestore;
    }

    @Override
    public byte[] apply(Command command) {
        lastIndex = command.index();
        String line = new String(command.data(), StandardCharsets.UTF_8);
        if (CLIENT_COMMAND.matcher(line).lookingAt()) {
            return isChecked.getAsBoolean() ? registers.apply(command) : new byte[0];
        }
        lines.add(line);
        return line.equals(COUNT_COMMAND) ? new byte[] {(byte) lines.size()} : new byte[0];
    }

    @Override
    public void levelChanged(int from, int to) {
        lines.add("level " + from + " to " + to);
    }

    /** The snapshot begins with the last index, as {@link IndexedSnapshot#readIndex} requires. */
    @Override
    public Optional<SnapshotWriter> snapshot() {
        long capturedIndex = lastIndex;
        byte[] text = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
        SnapshotWriter wrapped = registers.snapshot().orElseThrow();
        return Optional.of(out -> {
            out.write(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                    .putLong(capturedIndex)
                    .putInt(text.length)
                    .array());
            out.write(text);
            wrapped.writeTo(out);
        });
    }

    @Override
    public void restore(InputStream in) throws IOException {
        beforeRestore.run();
        DataInputStream data = new DataInputStream(in);
        lastIndex = data.readLong();
        lines.clear();
        new String(data.readNBytes(data.readInt()), StandardCharsets.UTF_8)
                .lines()
                .forEach(lines::add);
        if (isChecked.getAsBoolean()) {
            registers.restore(in);
        } else {
            in.transferTo(OutputStream.nullOutputStream());
        }
    }
}
