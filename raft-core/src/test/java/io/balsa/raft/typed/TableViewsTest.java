package io.balsa.raft.typed;

import static io.balsa.raft.typed.TableMachines.restored;
import static io.balsa.raft.typed.TableMachines.saved;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.typed.TableMachines.Bare;
import io.balsa.raft.typed.TableMachines.Tables;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("TableViewsTest: A view of the tables")
class TableViewsTest {

    private static final int ROWS = 5_000; // enough for a parallel stream to split

    private static final class Machine extends TimedTypedStateMachine<String, String, String, String> {
        final StateTable<Long, Long> right = declareTable("right", Codec.int64(), Codec.int64());
        final StateTable<Long, Long> left = declareTable("left", Codec.int64(), Codec.int64());
        final State<Long> counter = state(0L, Codec.int64());
        volatile Runnable command = () -> {};
        volatile Supplier<?> query = () -> "";

        Machine() {
            super(new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8()));
        }

        @Override
        protected boolean readsConcurrently() {
            return true;
        }

        @Override
        protected String execute(String unused) {
            command.run();
            return "";
        }

        @Override
        protected String read(String unused) {
            return String.valueOf(query.get());
        }

        @Override
        public long nextDeadline() {
            return NO_DEADLINE;
        }

        @Override
        protected void expire() {}

        long logTime() {
            return now();
        }
    }

    private final Machine machine = new Machine();
    private final StateTable<Long, Long> left = machine.left;
    private final StateTable<Long, Long> right = machine.right;
    private final LocalNetwork network = new LocalNetwork(1);
    private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    private final RaftNode node = RaftNode.builder()
            .cluster("views")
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
        propose(() -> fill(1)).join();
    }

    @AfterEach
    void close() {
        mayEnd.complete(null);
        node.close();
        network.close();
    }

    private void fill(long value) {
        LongStream.range(0, ROWS).forEach(key -> {
            left.put(key, value);
            right.put(key, -value);
        });
    }

    private CompletableFuture<?> propose(Runnable command) {
        machine.command = command;
        return node.propose(new byte[0]);
    }

    private QueryHandler capture() {
        return node.read(ReadPolicy.LINEARIZABLE, machine::captureView).join().orElseThrow();
    }

    private String ask(QueryHandler view, Supplier<?> query) {
        machine.query = query;
        return new String(view.query(new byte[0]), UTF_8);
    }

    private static long sum(Stream<Map.Entry<Long, Long>> rows) {
        return rows.mapToLong(Map.Entry::getValue).sum();
    }

    private static <T> FutureTask<T> onAnotherThread(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    private FutureTask<String> holdQuery() {
        QueryHandler view = capture();
        CompletableFuture<Void> began = new CompletableFuture<>();
        FutureTask<String> query = onAnotherThread(() -> ask(view, () -> {
            began.complete(null);
            mayEnd.join();
            return left.get(1L).orElseThrow();
        }));
        began.join();
        return query;
    }

    @Test
    void everyWayToReadSeesTheCapturedRows() {
        QueryHandler view = capture();
        TableRange<Long, Long> madeOutside = left.range();
        propose(() -> {
                    fill(2);
                    left.remove(0L);
                })
                .join();

        String seen = ask(
                view,
                () -> List.of(
                        left.get(1L).orElseThrow(),
                        right.get(1L).orElseThrow(),
                        left.contains(0L),
                        left.size(),
                        left.iterator().next(),
                        left.from(7L).iterator().next(),
                        left.range().first().orElseThrow(),
                        right.range().reversed().iterator().next(),
                        left.range().keys().count(),
                        sum(madeOutside.stream()),
                        left.range()
                                .keys()
                                .parallel()
                                .mapToLong(key -> right.get(key).orElseThrow())
                                .sum()));

        assertThat(seen).isEqualTo("[1, -1, true, 5000, 0=1, 7=1, 0=1, 4999=-1, 5000, 5000, -5000]");
        assertThat(left.get(1L)).contains(2L);
    }

    @Test
    void codecSeesTheCapturedRowsOfALazyResult() {
        Codec<Iterable<Map.Entry<Long, Long>>> firstRow =
                Codec.of(rows -> rows.iterator().next().toString().getBytes(UTF_8), bytes -> List.of());
        var lazy =
                new TypedStateMachine<String, String, String, Iterable<Map.Entry<Long, Long>>>(
                        new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), firstRow)) {
                    final StateTable<Long, Long> rows = declareTable("rows", Codec.int64(), Codec.int64());

                    @Override
                    protected boolean readsConcurrently() {
                        return true;
                    }

                    @Override
                    protected String execute(String command) {
                        return command;
                    }

                    @Override
                    protected Iterable<Map.Entry<Long, Long>> read(String query) {
                        return rows.range();
                    }
                };
        lazy.rows.put(1L, 1L);
        QueryHandler view = lazy.captureView().orElseThrow();

        lazy.rows.put(1L, 2L);

        assertThat(view.query(new byte[0])).asString(UTF_8).isEqualTo("1=1");
    }

    @Test
    void queryNeitherWaitsForNorSeesNorJoinsACommandThatIsUndone() {
        QueryHandler view = capture();
        CompletableFuture<Void> written = new CompletableFuture<>();
        CompletableFuture<?> command = propose(() -> {
            fill(2);
            written.complete(null);
            mayEnd.join();
            throw new CommandFailedException(1, "refused", null);
        });
        written.join();

        assertThat(ask(view, () -> sum(left.range().stream()))).isEqualTo("5000");
        assertThatThrownBy(() -> ask(view, () -> left.put(1L, 3L))).hasMessageEndingWith("propose a command instead");
        assertThatThrownBy(() -> ask(view, () -> left.remove(1L))).hasMessageEndingWith("propose a command instead");
        assertThatThrownBy(() -> ask(view, () -> machine.counter.set(1L))).hasMessageEndingWith("a command instead");
        assertThatThrownBy(() -> ask(view, machine.counter::get)).hasMessageContaining("keep the value in a table");
        assertThatThrownBy(() -> ask(view, machine::logTime)).hasMessageContaining("store it in a table");

        mayEnd.complete(null);
        assertThatThrownBy(command::join).hasRootCauseInstanceOf(CommandFailedException.class);
        assertThat(ask(view, () -> sum(left.range().stream()))).isEqualTo("5000");
        assertThat(ask(capture(), () -> sum(left.range().stream()))).isEqualTo("5000");
    }

    @Test
    @Tag("long")
    void helperOfAQueryCanConsumeAScanButNotReadTheTable() {
        QueryHandler view = capture();
        propose(() -> fill(2)).join();

        String consumed = ask(view, () -> {
            Stream<Map.Entry<Long, Long>> scan = left.range().stream();
            return CompletableFuture.supplyAsync(() -> sum(scan)).join();
        });

        assertThat(consumed).isEqualTo("5000");
        assertThatThrownBy(() -> ask(
                        view,
                        () -> CompletableFuture.supplyAsync(() -> left.get(1L)).join()))
                .hasMessageContaining("only the query's own thread sees its view");
    }

    @Test
    void unrelatedThreadReadsOnceTheRunningQueryHasEnded() throws Exception {
        FutureTask<String> query = holdQuery();
        propose(() -> fill(2)).join();
        FutureTask<Long> gauge = new FutureTask<>(() -> left.get(1L).orElseThrow());
        Thread thread = new Thread(gauge);
        thread.start();
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> thread.getState() == Thread.State.TIMED_WAITING);

        mayEnd.complete(null);

        assertThat(query.get()).isEqualTo("1");
        assertThat(gauge.get()).isEqualTo(2);
    }

    @Test
    void gaugeGetsTheCurrentSizeBesideAQuery() throws Exception {
        FutureTask<String> query = holdQuery();
        propose(() -> left.remove(0L)).join();

        assertThat(left.size()).isEqualTo(ROWS - 1);

        mayEnd.complete(null);
        assertThat(query.get()).isEqualTo("1");
    }

    @Test
    @Tag("long")
    void workerOfAQuerysParallelStreamCannotReadTheCurrentSize() {
        QueryHandler view = capture();
        CompletableFuture<Long> size = new CompletableFuture<>();
        ForkJoinPool workers = ForkJoinPool.commonPool();
        Supplier<Long> query = () -> size.completeAsync(left::size, workers).join();

        assertThatThrownBy(() -> ask(view, query)).hasMessageContaining("only the query's own thread sees its view");
    }

    @Test
    void commandUsesTheCurrentStateBesideAQuery() throws Exception {
        FutureTask<String> query = holdQuery();

        propose(() -> left.put(1L, machine.counter.get() + right.get(1L).orElseThrow()))
                .join();

        assertThat(node.read(ReadPolicy.LINEARIZABLE, () -> left.get(1L)).join())
                .contains(-1L);
        mayEnd.complete(null);
        assertThat(query.get()).isEqualTo("1");
    }

    @Test
    void viewOutlastsARestore() throws IOException {
        Machine alone = new Machine();
        byte[] empty = saved(alone);
        alone.left.put(1L, 1L);
        alone.query = alone.left::size;
        QueryHandler view = alone.captureView().orElseThrow();

        restored(alone, empty);

        assertThat(view.query(new byte[0])).asString(UTF_8).isEqualTo("1");
        assertThat(alone.left.size()).isZero();
    }

    @Test
    void thereIsNoViewWithoutTheOptInOrWithoutTables() {
        Bare stateOnly = new Bare() {
            final State<Long> total = state(0L, Codec.int64());

            @Override
            protected boolean readsConcurrently() {
                return true;
            }

            @Override
            protected String read(String query) {
                return total.get().toString();
            }
        };

        assertThat(new Tables().captureView()).isEmpty();
        assertThat(stateOnly.captureView()).isEmpty();
        assertThat(stateOnly.query(new byte[0])).asString(UTF_8).isEqualTo("0");
    }
}
