package io.balsa.raft.typed;

import static io.balsa.raft.typed.TableMachines.restored;
import static io.balsa.raft.typed.TableMachines.saved;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.typed.TableMachines.Bare;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The table of a running node, as other threads than the apply thread use it. */
class TableThreadsTest {

    private static final String OUTSIDE = "table rows is written outside a command";

    private static final class Machine extends Bare {
        final Map<Long, Long> cache = new TreeMap<>();
        final StateTable<Long, Long> rows = declareTable("rows", Codec.int64(), Codec.int64());
        final State<Long> counter = state(0L, Codec.int64());
        final StateTable<ByteBuffer, Long> byBytes = declareTable(
                "rows-by-bytes", Codec.<ByteBuffer>of(key -> new byte[] {key.get(0)}, ByteBuffer::wrap), Codec.int64());
        volatile Runnable next = () -> {};

        @Override
        public Optional<SnapshotWriter> snapshot() {
            flush();
            return super.snapshot();
        }

        @Override
        public Optional<StateContents> captureContents() throws IOException {
            flush();
            return super.captureContents();
        }

        void flush() {
            cache.forEach((key, value) -> rows.put(key, value));
            cache.clear();
        }

        @Override
        protected String execute(String command) {
            next.run();
            return command;
        }
    }

    private final Machine machine = new Machine();
    private final StateTable<Long, Long> rows = machine.rows;
    private final LocalNetwork network = new LocalNetwork(1);
    private final AtomicBoolean mayEnd = new AtomicBoolean();
    private final RaftNode node = RaftNode.builder()
            .cluster("tables")
            .id(1)
            .member(1, "a")
            .stateMachine(machine)
            .storage(new MemoryStorage())
            .transport(network.transport())
            .build();

    @BeforeEach
    void start() {
        node.start();
        node.awaitLeader().join();
        propose(() -> LongStream.range(0, 200).forEach(key -> rows.put(key, 1L)))
                .join();
    }

    @AfterEach
    void close() {
        mayEnd.set(true);
        node.close();
        network.close();
    }

    private CompletableFuture<Applied> propose(Runnable command) {
        machine.next = command;
        return node.propose(new byte[0]);
    }

    private static long sum(Stream<Map.Entry<Long, Long>> scan) {
        return scan.mapToLong(Map.Entry::getValue).sum();
    }

    private static void fail() {
        throw new CommandFailedException(1, "refused", null);
    }

    @Test
    void idleTableCanBeReadButNotWritten() throws IOException {
        byte[] snapshot = saved(machine);
        machine.next = () -> rows.remove(1L);

        assertThatThrownBy(() -> rows.put(1L, 2L)).hasMessageStartingWith(OUTSIDE);
        assertThatThrownBy(() -> rows.remove(1L)).hasMessageStartingWith(OUTSIDE);
        assertThatThrownBy(() -> restored(machine, snapshot)).hasMessageStartingWith(OUTSIDE);
        assertThatThrownBy(() -> machine.apply(new Command(9, 1, ByteBuffer.allocate(0))))
                .hasMessageStartingWith(OUTSIDE);

        assertThat(rows.get(1L)).contains(1L);
        assertThat(rows).hasSize(200);
    }

    @Test
    void tableOfAClosedNodeIsAnOrdinaryObject() {
        node.close();

        assertThat(rows.remove(1L)).isTrue();
    }

    @Test
    void scanOnAnotherThreadKeepsTheStateAtItsStart() {
        Iterator<Map.Entry<Long, Long>> iterator = rows.iterator();
        Stream<Map.Entry<Long, Long>> stream =
                node.read(ReadPolicy.LINEARIZABLE, () -> rows.range().stream()).join();

        propose(() -> rows.range().keys().forEach(rows::remove)).join();

        assertThat(iterator).toIterable().hasSize(200);
        assertThat(sum(stream)).isEqualTo(200);
        assertThat(rows.size()).isZero();
    }

    @Test
    void otherThreadsNeitherSeeNorJoinARunningCommand() throws Exception {
        CompletableFuture<Applied> command = propose(() -> {
            rows.remove(1L);
            while (!mayEnd.get()) {
                Thread.onSpinWait();
            }
            fail();
        });
        await().until(() -> rows.size() == 199);
        assertThat(rows.get(2L)).as("a row that the command has not written").contains(1L);
        FutureTask<Boolean> read = startWaiting(() -> rows.contains(1L));
        FutureTask<Long> scan = startWaiting(() -> sum(rows.range().stream()));
        FutureTask<Boolean> write = startWaiting(() -> rows.remove(2L));

        mayEnd.set(true);

        assertThatThrownBy(command::join).hasRootCauseInstanceOf(CommandFailedException.class);
        assertThat(read.get()).isTrue();
        assertThat(scan.get()).isEqualTo(200);
        assertThatThrownBy(write::get).hasMessageContaining(OUTSIDE);
    }

    @Test
    void readWaitsForAnyRowOfACommandThatWritesMany() throws Exception {
        CompletableFuture<Applied> command = propose(() -> {
            LongStream.range(0, 200).forEach(rows::remove);
            while (!mayEnd.get()) {
                Thread.onSpinWait();
            }
            fail();
        });
        await().until(() -> rows.size() == 0);
        FutureTask<Boolean> read = startWaiting(() -> rows.contains(199L));

        mayEnd.set(true);

        assertThatThrownBy(command::join).hasRootCauseInstanceOf(CommandFailedException.class);
        assertThat(read.get()).isTrue();
    }

    @Test
    void captureMayFlushACacheButAQueryMayNot() {
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            propose(() -> machine.cache.put(1L, 5L)).join();
            node.snapshots().trigger().join();
            propose(() -> machine.cache.put(2L, 6L)).join();
            node.read(ReadPolicy.LINEARIZABLE, () -> {
                        assertThatThrownBy(machine::flush).hasMessageStartingWith(OUTSIDE);
                        return assertDoesNotThrow(machine::captureContents);
                    })
                    .join();

            assertThat(rows.get(1L)).contains(5L);
            assertThat(rows.get(2L)).contains(6L);
            assertThat(log.containing("Table rows is written in snapshot()")).hasSize(1);
        }
    }

    @Test
    void threadForWhichTheCommandPollsMayWrite() {
        propose(() -> {
                    FutureTask<Boolean> helper = new FutureTask<>(() -> rows.remove(1L));
                    new Thread(helper).start();
                    while (!helper.isDone()) {
                        LockSupport.parkNanos(1_000_000_000L / 4);
                    }
                })
                .join();

        assertThat(rows.size()).isEqualTo(199);
    }

    @Test
    void undoFindsTheRowOfAKeyObjectThatTheCommandReuses() {
        ByteBuffer key = ByteBuffer.allocate(1);
        propose(() -> machine.byBytes.put(key, 1L)).join();

        CompletableFuture<Applied> command = propose(() -> {
            machine.byBytes.put(key, 2L);
            key.put(0, (byte) 7);
            fail();
        });

        assertThatThrownBy(command::join).hasRootCauseInstanceOf(CommandFailedException.class);
        assertThat(machine.byBytes).containsExactly(Map.entry(ByteBuffer.allocate(1), 1L));
    }

    private static <T> FutureTask<T> startWaiting(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(task);
        thread.start();
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }

    @Test
    void scanDoesNotWaitForACommandThatHasNotWrittenItsTable() {
        AtomicBoolean isRunning = new AtomicBoolean();
        var command = propose(() -> {
            machine.counter.set(1L);
            isRunning.set(true);
            while (!mayEnd.get()) {
                Thread.onSpinWait();
            }
        });
        await().untilTrue(isRunning);

        var scan = CompletableFuture.supplyAsync(
                () -> rows.from(150L).iterator().next().getKey(), task -> new Thread(task).start());

        assertThat(scan).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(150L);
        assertThat(command).isNotDone();
    }

    @Test
    void workListOnAHelperThreadVisitsTheKeysThatItAdds() {
        List<Long> visited = new ArrayList<>();
        Runnable workList = () -> {
            for (var row : rows.from(197L)) {
                visited.add(row.getKey());
                if (row.getKey() == 198) {
                    rows.remove(199L);
                    rows.put(500L, 1L);
                }
            }
        };

        propose(() -> CompletableFuture.runAsync(workList, task -> new Thread(task).start())
                        .join())
                .join();

        assertThat(visited).containsExactly(197L, 198L, 500L);
    }

    @Test
    void parallelStreamReadsAndWritesForItsCommand() {
        Runnable doubling = () -> {
            rows.put(0L, 5L);
            LongStream.range(0, 200)
                    .parallel()
                    .mapToObj(key -> Map.entry(key, 2 * rows.get(key).orElseThrow()))
                    .forEachOrdered(row -> rows.put(row.getKey(), row.getValue()));
        };

        propose(doubling).join();

        assertThat(sum(rows.range().stream())).isEqualTo(10 + 2 * 199);
    }

    @Test
    void workersOfAFailedParallelStreamWriteIntoNoLaterCommand() {
        AtomicLong commands = new AtomicLong();
        machine.next = () -> {
            boolean fails = commands.incrementAndGet() % 2 == 1;
            LongStream.range(0, 4_000).parallel().forEach(key -> {
                if (fails && key == 2_600) {
                    fail();
                }
                rows.put(fails ? 10_000 + key : -1 - key, 0L);
            });
        };

        Stream.generate(() -> node.propose(new byte[0]))
                .limit(20)
                .toList()
                .get(19)
                .join();

        assertThat(rows.size()).isEqualTo(200 + 4_000);
    }

    @Test
    void failedStreamsThatOnlyReadDoNotEachWaitForABusyPool() {
        ForkJoinPool.commonPool().execute(() -> {
            while (!mayEnd.get()) {
                LockSupport.parkNanos(1_000_000);
            }
        });
        machine.next = () -> LongStream.range(0, 200).parallel().forEach(key -> {
            if (rows.contains(key)) {
                fail();
            }
        });

        var last = Stream.generate(() -> node.propose(new byte[0]))
                .limit(500) // a wait of 200 ms for each would take 100 s
                .toList()
                .get(499);

        assertThat(last)
                .failsWithin(Duration.ofSeconds(20))
                .withThrowableOfType(ExecutionException.class)
                .withRootCauseInstanceOf(CommandFailedException.class);
    }

    @Test
    void holderOfTheCommandsLockMayReadButNotWrite() {
        CompletableFuture<Applied> command;
        synchronized (machine) {
            command = propose(() -> {
                rows.remove(1L);
                synchronized (machine) {
                    rows.remove(2L);
                }
            });
            await().until(() -> rows.size() == 199);

            assertThat(rows.get(3L)).contains(1L);
            assertThatThrownBy(() -> rows.remove(3L)).hasMessageStartingWith(OUTSIDE);
        }

        command.join();
        assertThat(rows.size()).isEqualTo(198);
    }

    @Test
    void threadThatTheCommandJoinsWithATimeoutMayWrite() {
        propose(() -> {
                    rows.remove(0L);
                    Thread helper = new Thread(() -> rows.remove(1L));
                    helper.start();
                    assertThatCode(() -> helper.join(60_000)).doesNotThrowAnyException();
                })
                .join();

        assertThat(rows.size()).isEqualTo(198);
    }

    @Test
    void writesOfAThreadForWhichTheCommandWaitsAreUndoneToo() {
        CompletableFuture<Applied> command = propose(() -> {
            rows.remove(0L);
            CompletableFuture.runAsync(
                            () -> machine.counter.set(rows.put(0L, 7L) && rows.remove(1L) ? 1L : 2L),
                            task -> new Thread(task).start())
                    .join();
            throw new CommandFailedException(1, "set to " + machine.counter.get(), null);
        });

        assertThatThrownBy(command::join).hasRootCauseMessage("set to 1");
        assertThat(sum(rows.range().stream())).isEqualTo(200);
        assertThat(machine.counter.get()).isZero();
    }

    @Test
    void everyScanBesideTransfersFindsTheSameTotal() {
        machine.next = () -> {
            long from = machine.counter.set(machine.counter.get() + 1) * 7 % 200;
            rows.put(from, rows.get(from).orElseThrow() - 1);
            rows.put(199 - from, rows.get(199 - from).orElseThrow() + 1);
        };

        for (int round = 0; round < 100; round++) {
            CompletableFuture<?>[] transfers =
                    Stream.generate(() -> node.propose(new byte[0])).limit(20).toArray(CompletableFuture[]::new);
            do {
                assertThat(sum(rows.range().stream())).isEqualTo(200);
            } while (!transfers[19].isDone());
        }
    }
}
