package io.balsa.raft.jackson;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures the figures in the guide to tables. It prints the times, and asserts what does not depend on the machine's speed. */
@Tag("soak")
class MillionRowsTest {

    private static final long ROWS = 1_000_000;

    record Line(String item, int count, long cents) {}

    record Order(long id, String customer, String status, List<Line> lines) {}

    @Test
    void millionRowsAreCapturedWithoutACopyAndRestoredIn300Megabytes(@TempDir Path folder) throws IOException {
        Launcher launcher = Launcher.jdkTool("java", "-XX:+UseG1GC", "-Xmx286m")
                .mainClass(Orders.class, folder.resolve("snapshot").toString());

        try (ChildProcess child = launcher.start(folder)) {
            String output = child.result(Duration.ofMinutes(5)).succeeded().out();

            System.out.print(output);
            assertThat(output).contains("restored 1000000 rows");
        }
    }

    static final class Orders extends TypedStateMachine<Long, Boolean, Long, Order> {
        private final StateTable<Long, Order> orders =
                declareTable("orders", Codec.int64(), JacksonCodec.canonical(Order.class));

        Orders() {
            super(JacksonCodec.protocol(Long.class, Boolean.class, Long.class, Order.class));
        }

        @Override
        protected Boolean execute(Long id) {
            return orders.put(id, order(id));
        }

        @Override
        protected Order read(Long id) {
            return orders.get(id).orElseThrow();
        }

        private static Order order(long id) {
            List<Line> lines = List.of(new Line("item-" + id % 101, 2, 1999), new Line("item-" + id % 103, 1, 450));
            return new Order(id, "customer-" + id % 9973, "OPEN", lines);
        }

        /** Restores over a full table, as a follower that receives a snapshot does. */
        public static void main(String[] args) throws IOException {
            Path file = Path.of(args[0]);
            Orders machine = new Orders();
            LongStream.range(0, ROWS).forEach(machine::execute);
            for (int round = 0; round < 3; round++) {
                machine.save(file);
            }
            long start = System.nanoTime();
            try (InputStream in = Files.newInputStream(file)) {
                machine.restore(in);
            }
            long millis = (System.nanoTime() - start) / 1_000_000;
            System.gc();
            long heap =
                    Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
            System.out.println("restored " + machine.orders.size() + " rows from " + Files.size(file) + " bytes in "
                    + millis + " ms; heap in use: " + heap);
            assertThat(LongStream.range(0, ROWS)
                            .filter(id -> machine.read(id).equals(order(id)))
                            .count())
                    .isEqualTo(ROWS);
        }

        private void save(Path file) throws IOException {
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long before = threads.getCurrentThreadAllocatedBytes();
            long start = System.nanoTime();
            SnapshotWriter writer = snapshot().orElseThrow();
            long micros = (System.nanoTime() - start) / 1_000;
            long allocated = threads.getCurrentThreadAllocatedBytes() - before;
            System.out.println("captured in " + micros + " us, allocating " + allocated + " bytes");
            assertThat(allocated).as("less than a byte for each row").isLessThan(ROWS);
            try (OutputStream out = Files.newOutputStream(file)) {
                writer.writeTo(out);
            }
        }
    }
}
