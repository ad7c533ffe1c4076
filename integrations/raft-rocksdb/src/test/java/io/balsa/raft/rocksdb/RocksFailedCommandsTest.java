package io.balsa.raft.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.internal.shared.adapter.ChangeScope;
import io.balsa.raft.internal.shared.call.Call;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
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
        Call.leave(Call.NONE);
        machine.close();
    }

    private void open() {
        machine = new RocksStateMachine(directory, (batch, command) -> {
            // A few commands write too much for their writes to be deferred.
            for (int writes = random.nextInt(random.nextInt(10) == 0 ? 80 : 4); writes > 0; writes--) {
                write(batch, (byte) random.nextInt(12), (byte) random.nextInt(100));
                if (random.nextInt(50) == 0) {
                    assertThat(rowsOf(batch)).isEqualTo(model);
                }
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
            byte[] reused = {key};
            byte[] reusedValue = {value};
            batch.put(reused, reusedValue);
            reused[0] = reusedValue[0] = -1;
            model.put(key, value);
        }
    }

    private Map<Byte, Byte> stored() {
        return machine.query(RocksFailedCommandsTest::rowsOf);
    }

    private static Map<Byte, Byte> rowsOf(RocksView view) throws RocksDBException {
        Map<Byte, Byte> rows = new TreeMap<>();
        view.scan(new byte[0], (key, value) -> rows.put(key[0], value[0]) == null);
        return rows;
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    @Tag("long")
    void failuresCommitsAndRestartsAgreeWithAModel(int level) {
        open();
        Call.ofCommand(level).enter();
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
            if (random.nextBoolean()) { // otherwise the next command finds deferred writes
                assertThat(stored()).isEqualTo(model);
            }
        }
    }

    /** A rollback would take time in proportion to the open batch, and so several minutes here. */
    @Test
    @Timeout(60)
    @Tag("long")
    void aSmallFailureCostsTheSameInALargeTransaction() {
        machine = new RocksStateMachine(directory, (batch, command) -> {
            batch.put(command.data(), new byte[1]);
            if (batch.get(command.data()).isPresent() && command.index() % 2 == 0) {
                throw new CommandFailedException(1, "refused", null);
            }
            return new byte[0];
        });
        machine.open((key, value) -> {});
        int failed = 0;

        for (int index = 1; index <= 100_000 && !Thread.currentThread().isInterrupted(); index++) {
            try {
                machine.apply(new Command(index, 1, ByteBuffer.allocate(4).putInt(0, index)));
            } catch (CommandFailedException e) {
                failed++;
            }
        }

        assertThat(failed).isEqualTo(50_000);
    }

    /** A rollback for each call would take several minutes here. */
    @Test
    @Timeout(60)
    void aWrappersFailureAfterManyCallsTakesOneRollback() {
        machine = new RocksStateMachine(directory, (batch, command) -> {
            batch.put(command.data(), new byte[1]);
            return new byte[0];
        });
        machine.open((key, value) -> {});
        machine.apply(new Command(1, 1, ByteBuffer.wrap(new byte[] {7})));

        assertThatThrownBy(() -> ChangeScope.runCommand(() -> {
                    for (int call = 0; call < 50_000; call++) {
                        machine.apply(new Command(2, 1, ByteBuffer.allocate(4).putInt(0, call)));
                    }
                    throw new CommandFailedException(1, "refused", null);
                }))
                .isInstanceOf(CommandFailedException.class);

        assertThat(stored()).containsOnlyKeys((byte) 7);
    }

    @Test
    void aBatchOnAnotherThreadStopsTheCommandEvenIfItCatchesTheException() {
        machine = new RocksStateMachine(directory, (batch, command) -> {
            assertThat(onOtherThread(() -> batch.get(new byte[1]))).failsWithin(Duration.ofSeconds(30));
            return new byte[0];
        });
        machine.open((key, value) -> {});

        assertThatThrownBy(() -> machine.apply(COMMAND))
                .hasMessageContainingAll("on thread \"other\"", "without a parallel stream or an executor");
    }

    @Test
    void nothingIsCommittedAfterAnApplyOnAnotherThread() {
        open();

        assertThatThrownBy(onOtherThread(() -> machine.apply(COMMAND))::get)
                .hasMessageContaining("apply is called on thread \"other\"");

        assertThatThrownBy(() -> machine.commit(POSITION)).hasMessageContaining("without an executor");
    }

    private static <T> FutureTask<T> onOtherThread(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task, "other").start();
        return task;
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
