package io.balsa.raft.typed;

import static io.balsa.raft.typed.TableMachines.restored;
import static io.balsa.raft.typed.TableMachines.saved;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.ApplyFailedException;
import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.Cancellation;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.typed.TableMachines.Bare;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The table of a running node, as other threads than the apply thread use it. */
class TableThreadsTest {

    private static final String OUTSIDE = "table rows is written outside a command";
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final class Machine extends Bare {
        final transient Map<Long, Long> cache = new TreeMap<>();
        final StateTable<Long, Long> rows = declareTable("rows", Codec.int64(), Codec.int64());
        final TableIndex<Long, Long> byValue = rows.index("by-value", (_, value) -> Key.of(value));
        final State<Long> counter = state(0L, Codec.int64());
        final StateTable<ByteBuffer, Long> byBytes = declareTable(
                "rows-by-bytes", Codec.<ByteBuffer>of(key -> new byte[] {key.get(0)}, ByteBuffer::wrap), Codec.int64());
        volatile Runnable next = () -> {};
        volatile boolean isConcurrent;

        @Override
        protected boolean readsConcurrently() {
            return isConcurrent;
        }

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
                .hasMessageStartingWith("apply is called outside a command");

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
            spin();
            fail();
        });
        await().until(() -> rows.size() == 199);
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
    void sizeInAPoolWaitsForNoCommandOfAMachineThatReadsConcurrently() throws Exception {
        machine.isConcurrent = true;
        CompletableFuture<Applied> command = propose(() -> {
            rows.remove(1L);
            spin();
        });
        await().until(() -> rows.size() == 199);
        ForkJoinPool pool = new ForkJoinPool(1);

        try {
            assertThat(CompletableFuture.supplyAsync(rows::size, pool))
                    .succeedsWithin(PATIENCE)
                    .isEqualTo(199L);
        } finally {
            pool.shutdown();
        }
        assertThat(command).isNotDone();
    }

    @Test
    void strayWriteAndReadWaitForACommandThatIsBlockedBriefly() throws Exception {
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        CompletableFuture<Applied> command = propose(() -> {
            rows.remove(1L);
            unblocked.join();
            fail();
        });
        await().until(() -> rows.size() == 199);
        FutureTask<Boolean> read = startWaiting(() -> rows.contains(1L));
        FutureTask<Long> write = startWaiting(() -> machine.counter.set(1L));

        unblocked.complete(null);

        assertThatThrownBy(command::join).hasRootCauseInstanceOf(CommandFailedException.class);
        assertThat(read.get()).isTrue();
        assertThatThrownBy(write::get).hasMessageContainingAll("on thread \"other\"", "propose a command instead");
        assertThat(machine.counter.get()).isZero();
        assertThat(propose(() -> {})).succeedsWithin(PATIENCE);
    }

    @Test
    void interruptDoesNotEndTheWaitAndIsKept() throws Exception {
        var command = propose(() -> {
            rows.remove(1L);
            spin();
        });
        await().until(() -> rows.size() == 199);
        FutureTask<List<Boolean>> read = startWaiting(() -> {
            Thread.currentThread().interrupt();
            return List.of(rows.contains(1L), Thread.interrupted());
        });

        mayEnd.set(true);

        assertThat(command).succeedsWithin(PATIENCE);
        assertThat(read.get()).containsExactly(false, true);
    }

    @Test
    void readerWaitsForOnlyOneCommand() throws Exception {
        AtomicBoolean firstMayEnd = new AtomicBoolean();
        machine.next = () -> {
            long key = machine.counter.set(machine.counter.get() + 1);
            rows.remove(key);
            while (!mayEnd.get() && (key == 2 || !firstMayEnd.get())) {
                Thread.onSpinWait();
            }
        };
        var _ = node.propose(new byte[0]);
        var second = node.propose(new byte[0]);
        await().until(() -> rows.size() == 199);
        FutureTask<Long> scan = startWaiting(() -> sum(rows.range().stream()));

        firstMayEnd.set(true);

        assertThat(scan).succeedsWithin(PATIENCE).isEqualTo(199L);
        assertThat(second).isNotDone();
    }

    @Test
    void captureCannotFlushACache() {
        propose(() -> machine.cache.put(1L, 5L)).join();

        assertThatThrownBy(node.snapshots().trigger()::join).hasStackTraceContaining(OUTSIDE);
        assertThatThrownBy(node.read(ReadPolicy.LINEARIZABLE, () -> {
                    try {
                        return machine.captureContents();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })::join)
                .hasMessageContaining(OUTSIDE);
        assertThat(rows.get(1L)).contains(1L);
    }

    @Test
    void withoutANodeTheStateBelongsToTheThreadThatCreatedIt() {
        Machine alone = new Machine();
        alone.rows.put(1L, 1L);

        assertThat(onOtherThread(() -> alone.rows.get(1L)))
                .succeedsWithin(PATIENCE)
                .isEqualTo(Optional.of(1L));
        assertThatThrownBy(onOtherThread(() -> alone.apply(new Command(1, 1, ByteBuffer.allocate(0))))::join)
                .hasMessageContainingAll("apply is called on thread \"other\"", "the thread that created it");
    }

    private static <T> CompletableFuture<T> onOtherThread(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task, "other").start());
    }

    private void spin() {
        while (!mayEnd.get()) {
            Thread.onSpinWait();
        }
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
        Thread thread = new Thread(task, "other");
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
            spin();
        });
        await().untilTrue(isRunning);

        var scan = CompletableFuture.supplyAsync(
                () -> rows.from(150L).iterator().next().getKey(), task -> new Thread(task).start());

        assertThat(scan).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(150L);
        assertThat(command).isNotDone();
    }

    @Test
    void workListThatAnotherThreadHasBegunVisitsTheKeysThatTheCommandAdds() {
        List<Long> visited = new ArrayList<>();

        propose(() -> onOtherThread(() -> rows.from(197L).iterator()).join().forEachRemaining(row -> {
                    visited.add(row.getKey());
                    if (row.getKey() == 198) {
                        rows.remove(199L);
                        rows.put(500L, 1L);
                    }
                }))
                .join();

        assertThat(visited).containsExactly(197L, 198L, 500L);
    }

    @Test
    void otherThreadsMayLookRowsUpBeforeTheCommandWrites() {
        propose(() -> rows.put(
                        0L, onOtherThread(() -> 1 + rows.get(1L).orElseThrow()).join()))
                .join();

        assertThat(rows.get(0L)).contains(2L);
    }

    @Test
    void otherThreadsMayConsumeAScanThatTheCommandBeganAfterItsWrite() {
        propose(() -> {
                    rows.put(0L, 5L);
                    Stream<Map.Entry<Long, Long>> scan = rows.range().stream().parallel();
                    onOtherThread(() -> scan.map(row -> Map.entry(row.getKey(), 2 * row.getValue()))
                                    .toList())
                            .join()
                            .forEach(row -> rows.put(row.getKey(), row.getValue()));
                })
                .join();

        assertThat(sum(rows.range().stream())).isEqualTo(10 + 2 * 199);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"write, table rows is written", "set, the declared state is set", "apply, apply is called"})
    void commandThatWaitsForAWriterStopsTheNodeEvenIfItCatchesTheException(String use, String message) {
        Supplier<Object> work = () -> switch (use) {
            case "write" -> rows.put(2L, 2L);
            case "set" -> machine.counter.set(1L);
            default -> machine.apply(new Command(9, 1, ByteBuffer.allocate(0)));
        };

        CompletableFuture<Applied> command = propose(() -> {
            rows.remove(1L);
            onOtherThread(work).exceptionally(ignored -> "default").join();
        });

        assertThatThrownBy(command::join).isInstanceOf(CompletionException.class);
        assertThatThrownBy(node.terminated()::join)
                .cause()
                .hasMessageStartingWith(message + " on thread \"other\"")
                .hasMessageContaining("without a parallel stream or an executor")
                .satisfies(e -> assertThat(e.getSuppressed()).singleElement().isInstanceOf(ApplyFailedException.class));
    }

    @Tag("long")
    @Test
    void commandThatPollsForAWriterStopsTheNode() {
        var _ = propose(() -> {
            for (var write = onOtherThread(() -> rows.remove(1L)); !write.isDone(); ) {
                LockSupport.parkNanos(1_000_000);
            }
        });

        assertThatThrownBy(node.terminated()::join).hasMessageContaining("is written on thread \"other\"");
    }

    @Tag("long")
    @Test
    void writerDoesNotStopACommandThatMostlyComputes() {
        var command = propose(() -> {
            rows.remove(1L);
            for (int round = 0; round < 40; round++) { // blocked for four seconds in all
                LockSupport.parkNanos(100_000_000);
                for (long start = System.nanoTime(); System.nanoTime() - start < 150_000_000; ) {
                    Thread.onSpinWait();
                }
            }
        });
        await().until(() -> rows.size() == 199);

        assertThatThrownBy(() -> rows.remove(2L)).hasMessageStartingWith(OUTSIDE);

        assertThat(command).succeedsWithin(PATIENCE);
    }

    @Tag("long")
    @Test
    void commandThatWaitsForAReaderIsReportedWithBothThreadsAndGoesOnOnceItStopsWaiting() {
        CompletableFuture<Boolean> read = new CompletableFuture<>();
        CompletableFuture<Boolean> givenUp = new CompletableFuture<>();
        AtomicReference<String> runner = new AtomicReference<>();
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            var command = propose(() -> {
                runner.set(Thread.currentThread().getName());
                rows.remove(1L);
                var _ = onOtherThread(() -> read.complete(rows.contains(1L)));
                CompletableFuture.anyOf(read, givenUp).join();
            });

            await().until(() -> !log.containing("waits for thread").isEmpty()); // after five seconds
            String health = node.health().toString();
            givenUp.complete(true);

            String waits = "thread \"other\" waits for thread \"" + runner.get() + "\"";
            assertThat(health)
                    .contains(
                            "inside the command", waits, "table rows, which the running command has written, is read");
            assertThat(log.containing(waits))
                    .singleElement()
                    .asString()
                    .contains("The stack of " + runner.get(), "The stack of other", "StateTable.contains");
            assertThat(command).succeedsWithin(PATIENCE);
            assertThat(read).succeedsWithin(PATIENCE).isEqualTo(false);
        } finally {
            givenUp.complete(true);
        }
    }

    @Test
    void cancelledScanEndsAlthoughTheQueryCatchesItsException() {
        List<Supplier<Iterator<?>>> scans = List.of(
                rows::iterator,
                () -> rows.range().iterator(),
                () -> rows.range().keys().iterator(),
                () -> machine.byValue.iterator(),
                () -> machine.byValue.keys().iterator());

        for (Supplier<Iterator<?>> scan : scans) {
            AtomicBoolean isAbandoned = new AtomicBoolean();
            Iterator<?> open =
                    Call.NONE.stoppedBy(new Cancellation(isAbandoned::get)).run(scan);
            assertThat(open.next()).isNotNull();

            isAbandoned.set(true);

            assertThatThrownBy(open::next).isInstanceOf(CancellationException.class);
            assertThat(open.hasNext()).isFalse();
            assertThatThrownBy(open::next).isInstanceOf(NoSuchElementException.class);
        }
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
