package io.balsa.raft.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.runtime.state.ApplyScope;
import io.balsa.raft.runtime.state.ChangeScope;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

final class RocksFailedCommandsTest {

    private static final Command COMMAND = new Command(1, 1, ByteBuffer.allocate(0));
    private static final RecordChanges POSITION = new RecordChanges(false, List.of(), Map.of(1L, new byte[1]));

    @TempDir
    private Path directory;

    private final SplittableRandom random = new SplittableRandom(1);
    private Map<Byte, Byte> model = new TreeMap<>();
    private boolean fails;
    private RocksStateMachine machine;

    @AfterEach
    void close() {
        ApplyScope.leave();
        machine.close();
    }

    private void open() {
        machine = new RocksStateMachine(directory, (batch, command) -> {
            for (int writes = random.nextInt(4); writes > 0; writes--) {
                write(batch, (byte) random.nextInt(12), (byte) random.nextInt(100));
            }
            if (fails) {
                throw new CommandFailedException(1, "refused", null);
            }
            return new byte[0];
        });
        machine.open((key, value) -> {});
    }

    private void write(RocksBatch batch, byte key, byte value) throws RocksDBException {
        assertThat(batch.get(new byte[] {key}).map(bytes -> bytes[0]).orElse(null))
                .isEqualTo(model.get(key));
        if (value < 30) {
            batch.delete(new byte[] {key});
            model.remove(key);
        } else {
            batch.put(new byte[] {key}, new byte[] {value});
            model.put(key, value);
        }
    }

    private Map<Byte, Byte> stored() {
        Map<Byte, Byte> rows = new TreeMap<>();
        return machine.query(view -> {
            view.scan(new byte[0], (key, value) -> rows.put(key[0], value[0]) == null);
            return rows;
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void failuresCommitsAndRestartsAgreeWithAModel(int level) {
        open();
        ApplyScope.enter(level);
        Map<Byte, Byte> committed = new TreeMap<>();

        for (int step = 1; step <= 1_500; step++) {
            Map<Byte, Byte> before = new TreeMap<>(model);
            fails = random.nextInt(3) == 0;
            try {
                machine.apply(COMMAND);
            } catch (CommandFailedException e) {
                model = level >= 6 ? before : model;
            }
            if (step % 300 == 0) {
                machine.close(); // discards the open transaction, with its save points
                open();
                model = new TreeMap<>(committed);
            } else if (random.nextInt(5) == 0) {
                machine.commit(POSITION);
                committed = new TreeMap<>(model);
            }
            assertThat(stored()).isEqualTo(model);
        }
    }

    @Test
    void aWrappersFailureUndoesEachOfItsCalls() {
        open();

        assertThatThrownBy(() -> ChangeScope.runCommand(() -> {
                    for (int call = 0; call < 10; call++) {
                        machine.apply(COMMAND);
                    }
                    throw new CommandFailedException(1, "refused", null);
                }))
                .isInstanceOf(CommandFailedException.class);

        assertThat(model).isNotEmpty();
        assertThat(stored()).isEmpty();
    }
}
