package io.balsa.raft.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.typed.TableMachines.Bare;
import io.balsa.raft.typed.TableMachines.OneTable;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a command keeps for its undoing does not grow with the number of times that it rewrites the same data. */
class UndoHeapTest {

    private static final int ROW_BYTES = 100_000;

    private static long liveBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    @Test
    void commandKeepsFewVersionsOfARowThatItRewrites() {
        long[] growthBytes = {0};
        var machine = new OneTable<Long, byte[]>(Codec.int64(), TableMachines.RAW) {
            @Override
            protected String execute(String command) {
                long before = liveBytes();
                rows.remove(1L);
                for (int version = 0; version < 2_000; version++) {
                    rows.put(2L + version % 2, new byte[ROW_BYTES]);
                }
                rows.remove(4L);
                growthBytes[0] = liveBytes() - before;
                throw new CommandFailedException(1, "refused", null);
            }
        };
        machine.rows.put(1L, new byte[] {1});
        machine.rows.put(2L, new byte[] {2});
        machine.rows.put(4L, new byte[] {4});

        assertThatThrownBy(() -> machine.apply(new Command(1, 1, ByteBuffer.allocate(0))))
                .isInstanceOf(CommandFailedException.class);

        assertThat(growthBytes[0]).isLessThan(500L * ROW_BYTES);
        assertThat(machine.rows.range().stream().map(row -> Map.entry(row.getKey(), (int) row.getValue()[0])))
                .containsExactly(Map.entry(1L, 1), Map.entry(2L, 2), Map.entry(4L, 4));
    }

    @Test
    void commandKeepsOnlyTheStateFromBeforeItsFirstSet() {
        var machine = new Bare() {
            final State<byte[]> value = state(new byte[] {1}, TableMachines.RAW);
            transient boolean keptVersion = true;

            @Override
            protected String execute(String command) {
                WeakReference<byte[]> version = new WeakReference<>(value.set(new byte[] {2}));
                value.set(new byte[] {3});
                System.gc();
                keptVersion = version.get() != null;
                throw new CommandFailedException(1, "refused", null);
            }
        };

        assertThatThrownBy(() -> machine.apply(new Command(1, 1, ByteBuffer.allocate(0))))
                .isInstanceOf(CommandFailedException.class);

        assertThat(machine.keptVersion).isFalse();
        assertThat(machine.value.get()).containsExactly(1);
    }
}
