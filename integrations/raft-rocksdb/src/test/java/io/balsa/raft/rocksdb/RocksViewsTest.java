package io.balsa.raft.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.CorruptStateException;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.Cancellation;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDBException;

@DisplayName("RocksViewsTest: A concurrent query")
class RocksViewsTest {

    private static final Codec<Long> LONG = Codec.int64();
    private static final Protocol<Long, Long, Long, Long> PROTOCOL = new Protocol<>(LONG, LONG, LONG, LONG);
    private static final int ROWS = 100;

    /** A command writes its number into all rows. */
    private final class Service extends RocksService<Long, Long, Long, Long> {

        Service() {
            super(PROTOCOL);
        }

        @Override
        protected boolean readsConcurrently() {
            return true;
        }

        @Override
        public void configure(DBOptions database, ColumnFamilyOptions data) {
            database.setUnorderedWrite(true);
        }

        @Override
        protected Long execute(RocksBatch batch, Long value) throws RocksDBException {
            for (long key = 0; key < ROWS; key++) {
                batch.put(LONG.encode(key), LONG.encode(value));
            }
            return value;
        }

        @Override
        protected Long read(RocksView view, Long unused) throws RocksDBException {
            return reader.run(view);
        }
    }

    private final CompletableFuture<Void> began = new CompletableFuture<>();
    private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    private volatile RocksStateMachine.Query<Long> reader = RocksViewsTest::sum;

    @TempDir
    private Path directory;

    private RocksStateMachine machine;

    @BeforeEach
    void open() {
        machine = new Service().stateMachine(directory);
        machine.open((key, value) -> {});
        write(1);
        commit();
    }

    @AfterEach
    void close() {
        mayEnd.complete(null);
        machine.close();
    }

    private void write(long value) {
        machine.apply(new Command(1, 1, ByteBuffer.wrap(LONG.encode(value))));
    }

    private void commit() {
        machine.commit(new RecordChanges(false, List.of(), Map.of(1L, new byte[1])));
    }

    private QueryHandler capture() {
        return ((QueryHandler) machine).captureView().orElseThrow();
    }

    private static long ask(QueryHandler view) {
        return LONG.decode(view.query(LONG.encode(0L)));
    }

    private static long sum(RocksView view) throws RocksDBException {
        AtomicLong sum = new AtomicLong();
        view.scan(new byte[0], (key, value) -> sum.addAndGet(LONG.decode(value)) > 0);
        return sum.get();
    }

    private FutureTask<Long> startHeld(QueryHandler view) {
        FutureTask<Long> query = new FutureTask<>(() -> ask(view));
        new Thread(query).start();
        began.join();
        return query;
    }

    private void hold() {
        began.complete(null);
        mayEnd.join();
    }

    private List<Path> files(String part) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("live"))) {
            return files.filter(file -> file.getFileName().toString().contains(part))
                    .toList();
        }
    }

    @Test
    void seesHeldTransactionsButNotTheOpenOne() {
        QueryHandler view = capture();

        write(2);

        assertThat(ask(view)).isEqualTo(ROWS);
    }

    @Test
    void stopsItsScanAtTheNextRowOnceItIsAbandonedAsOneOnTheApplyThreadDoes() {
        AtomicLong visited = new AtomicLong();
        reader = view -> {
            view.scan(new byte[0], (key, value) -> visited.incrementAndGet() > 0);
            return 0L;
        };

        for (QueryHandler handler : List.of(capture(), (QueryHandler) machine)) {
            visited.set(0);
            Call call = Call.NONE.stoppedBy(new Cancellation(() -> visited.get() >= 3));

            assertThatThrownBy(() -> call.run(() -> ask(handler))).isInstanceOf(CancellationException.class);
            assertThat(visited).hasValue(3);
        }
    }

    @Test
    void cancelledScanEndsAlthoughItsVisitorCatchesTheException() {
        AtomicInteger caught = new AtomicInteger();
        AtomicInteger visited = new AtomicInteger();
        reader = view -> {
            view.scan(new byte[0], (key, _) -> {
                visited.incrementAndGet();
                try {
                    return view.get(key).isPresent();
                } catch (CancellationException e) {
                    return caught.incrementAndGet() > 0;
                }
            });
            return 0L;
        };

        for (QueryHandler handler : List.of(capture(), (QueryHandler) machine)) {
            visited.set(0);
            caught.set(0);
            Call call = Call.NONE.stoppedBy(new Cancellation(() -> visited.get() >= 3));

            assertThatThrownBy(() -> call.run(() -> ask(handler))).isInstanceOf(CancellationException.class);
            assertThat(caught).hasValue(1);
        }
    }

    @Test
    void seesOneStateEvenInANestedQuery() throws Exception {
        reader = view -> {
            hold();
            return LONG.decode(view.get(LONG.encode(0L)).orElseThrow())
                    + sum(view)
                    + machine.query(RocksViewsTest::sum);
        };
        FutureTask<Long> query = startHeld(capture());

        write(2);
        commit();
        machine.flush();
        mayEnd.complete(null);

        assertThat(query.get()).isEqualTo(1 + 2 * ROWS);
        assertThat(ask(capture())).isEqualTo(2 + 4 * ROWS);
    }

    @Test
    void isInterruptedAndAwaitedWhenTheDatabaseCloses() throws InterruptedException {
        QueryHandler view = capture();
        AtomicLong visited = new AtomicLong();
        reader = rows -> {
            try {
                rows.scan(new byte[0], (key, value) -> {
                    hold();
                    return visited.incrementAndGet() > 0;
                });
            } catch (RocksDBException e) {
                return -1L;
            }
            return 0L;
        };
        FutureTask<Long> query = startHeld(view);
        Thread closer = new Thread(machine::close);
        closer.start();
        await().until(() -> closer.getState() == Thread.State.WAITING);

        mayEnd.complete(null);
        closer.join();

        assertThatThrownBy(query::get).hasMessageContaining("closed or restored");
        assertThat(visited).hasValue(1);
        assertThatThrownBy(() -> ask(view)).hasMessageContaining("closed or restored");
        assertThat(((QueryHandler) machine).captureView()).isEmpty();
    }

    @Test
    void cannotKeepItsViewOrPassItToAnotherThread() {
        AtomicReference<RocksView> kept = new AtomicReference<>();
        reader = view -> {
            kept.set(view);
            FutureTask<Long> helper = new FutureTask<>(() -> sum(view));
            new Thread(helper).start();
            assertThatThrownBy(helper::get).hasMessageContaining("on that thread");
            return 0L;
        };

        ask(capture());

        assertThatThrownBy(() -> sum(kept.get())).hasMessageContaining("only during the call");
    }

    @Test
    void reportsCorruptionThatItHasCaught() throws IOException {
        machine.close();
        Path table = files(".sst").stream()
                .max((one, other) ->
                        Long.compare(one.toFile().length(), other.toFile().length()))
                .orElseThrow();
        byte[] bytes = Files.readAllBytes(table);
        bytes[10] ^= 4;
        Files.write(table, bytes);
        machine = new Service().stateMachine(directory);
        machine.open((key, value) -> {});
        reader = view -> {
            try {
                return sum(view);
            } catch (RocksDBException e) {
                return -1L;
            }
        };

        assertThatThrownBy(() -> ask(capture())).isInstanceOf(CorruptStateException.class);
    }

    @Test
    void runsWithoutUnorderedWrites() throws IOException {
        assertThat(files("OPTIONS"))
                .isNotEmpty()
                .allSatisfy(file -> assertThat(file).content().contains("unordered_write=false"));
    }

    @Test
    void needsTheOptIn() {
        machine.close();
        machine = RocksService.of(PROTOCOL, (batch, value) -> value, (view, query) -> query)
                .stateMachine(directory);
        machine.open((key, value) -> {});

        assertThat(((QueryHandler) machine).captureView()).isEmpty();
    }
}
