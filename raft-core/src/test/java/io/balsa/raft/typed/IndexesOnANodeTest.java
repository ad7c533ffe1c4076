package io.balsa.raft.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.typed.TableMachines.Bare;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The index of a running node: what a function that throws does there, and what other threads see. */
class IndexesOnANodeTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final List<Consumer<Machine>> commands = new CopyOnWriteArrayList<>();
    private final LocalNetwork network = new LocalNetwork(1);
    private final MemoryStorage storage = new MemoryStorage();
    private final AtomicInteger step = new AtomicInteger();
    private Machine machine;
    private RaftNode node;

    private final class Machine extends Bare {
        final StateTable<Long, Long> rows = declareTable("rows", Codec.int64(), Codec.int64());
        final TableIndex<Long, Long> byKey = rows.index("by-key", (key, value) -> Key.of(-key));
        final TableIndex<Long, Long> byValue;

        Machine(LongFunction<Key> function) {
            byValue = rows.index("by-value", (key, value) -> function.apply(value));
        }

        @Override
        protected String execute(String command) {
            commands.get(Integer.parseInt(command)).accept(this);
            return command;
        }
    }

    @BeforeEach
    void addRows() {
        start(value -> Key.of(value * value / value));
        propose(own -> List.of(1L, 2L, 3L).forEach(key -> own.rows.put(key, 10 - key)))
                .join();
    }

    @AfterEach
    void close() {
        step.set(Integer.MAX_VALUE);
        node.close();
        network.close();
    }

    private void start(LongFunction<Key> function) {
        machine = new Machine(function);
        node = RaftNode.builder()
                .cluster("indexes")
                .id(1)
                .member(1, "a")
                .stateMachine(machine)
                .storage(storage)
                .transport(network.transport())
                .build();
        node.start();
        node.awaitLeader().join();
    }

    private void restart(LongFunction<Key> function) {
        node.close();
        start(function);
        propose(own -> {}).join();
    }

    private CompletableFuture<Applied> propose(Consumer<Machine> command) {
        commands.add(command);
        return node.propose(Codec.utf8().encode(Integer.toString(commands.size() - 1)));
    }

    private void awaitStep(int wanted) {
        while (step.get() < wanted) {
            Thread.onSpinWait();
        }
    }

    private void assertOnlyTheIndexIsUnreadable() {
        TableIndex<Long, Long> index = machine.byValue.with(9);
        List<Runnable> reads = List.of(
                index::isEmpty, index::first, () -> index.forEach(row -> {}), index::keys, () -> index.page("", 1));
        reads.forEach(read -> assertThatIllegalStateException()
                .isThrownBy(read::run)
                .withMessageStartingWith("index by-value of table rows has no key for row 4")
                .withCauseInstanceOf(ArithmeticException.class));
        assertThat(machine.byKey.keys()).containsExactly(4L, 3L, 2L, 1L);
    }

    /** A build whose function takes 0 stores the row, and the next build replays that. */
    private void inheritRowWithoutAKey(LongFunction<Key> function) {
        restart(Key::of);
        propose(own -> own.rows.put(4L, 0L)).join();
        restart(function);
    }

    @Test
    void newCommandFailsForARowWithoutAKeyEvenIfItCatchesExceptions() {
        var failed = propose(own -> {
            own.rows.remove(1L);
            var _ = catchThrowable(() -> own.rows.put(4L, 0L));
        });

        assertThatThrownBy(failed::join)
                .hasMessageContaining("the state machine threw java.lang.IllegalStateException");
        assertThat(machine.byValue.keys()).containsExactly(3L, 2L, 1L);
        restart(Key::of);
        assertThat(machine.byValue.keys()).containsExactly(3L, 2L, 1L);
    }

    @Test
    void rowWithoutAKeyIsReplayedAndRestoredButBlocksItsIndexUntilItIsReplaced() {
        inheritRowWithoutAKey(value -> Key.of(value * value / value));
        assertOnlyTheIndexIsUnreadable();

        node.snapshots().trigger().join();
        commands.replaceAll(inSnapshot -> own -> {});
        restart(value -> Key.of(value * value / value));
        assertOnlyTheIndexIsUnreadable();

        propose(own -> own.rows.put(4L, 1L)).join();
        assertThat(machine.byValue.keys()).containsExactly(4L, 3L, 2L, 1L);
    }

    @Test
    void anErrorOfTheFunctionBlocksOnlyItsIndex() {
        inheritRowWithoutAKey(value -> {
            if (value == 0) {
                throw new StackOverflowError();
            }
            return Key.of(value);
        });

        assertThat(machine.byKey.keys()).containsExactly(4L, 3L, 2L, 1L);
        assertThatIllegalStateException()
                .isThrownBy(machine.byValue::isEmpty)
                .withCauseInstanceOf(StackOverflowError.class);
    }

    @Test
    void failedCommandTakesItsRowWithoutAKeyBack() {
        var failed = propose(own -> {
            own.rows.put(2L, 0L);
            throw new CommandFailedException(1, "refused", null);
        });

        assertThatThrownBy(failed::join).hasRootCauseInstanceOf(CommandFailedException.class);
        assertThat(machine.byValue.keys()).containsExactly(3L, 2L, 1L);
    }

    @Test
    void commandThatReadsTheBlockedIndexFailsAlsoInTheReplayOfACorrectedBuild() {
        inheritRowWithoutAKey(value -> Key.of(value * value / value));

        var failed = propose(
                own -> own.rows.put(5L, own.byValue.first().orElseThrow().getKey()));

        assertThatThrownBy(failed::join)
                .hasMessageContaining("the state machine threw java.lang.IllegalStateException");
        restart(Key::of);
        assertThat(machine.byValue.keys()).containsExactly(4L, 3L, 2L, 1L);
    }

    @Test
    void lookupWithAWrongTypeFindsNothing() {
        assertThat(machine.byValue.with("9")).isEmpty();
        assertThat(machine.byValue.atMost("9")).isEmpty();
        assertThat(machine.byValue.with(9, 9)).isEmpty();
    }

    @Test
    void waitingReaderSeesTheIndexAndTheRowsFromBetweenTwoCommands() {
        var _ = propose(own -> {
            own.rows.remove(1L);
            awaitStep(1);
        });
        var second = propose(own -> {
            own.rows.put(2L, 1L);
            own.rows.remove(3L);
            awaitStep(2);
        });
        await().until(() -> machine.rows.size() == 2);
        FutureTask<List<Long>> read =
                new FutureTask<>(() -> machine.byValue.page("", 5).values());
        Thread reader = new Thread(read);
        reader.start();
        await().until(() -> reader.getState() == Thread.State.TIMED_WAITING);

        step.set(1);

        assertThat(read).succeedsWithin(PATIENCE).isEqualTo(List.of(7L, 8L));
        assertThat(second).isNotDone();
    }

    @Test
    void streamThatAReadHasReturnedKeepsItsRows() {
        Stream<Long> values = node.read(
                        ReadPolicy.LINEARIZABLE, () -> machine.byValue.stream().map(row -> row.getValue()))
                .join();

        propose(own -> own.byValue.keys().forEach(own.rows::remove)).join();

        assertThat(values).containsExactly(7L, 8L, 9L);
        assertThat(machine.byValue).isEmpty();
    }

    @Test
    void cancelledReadStopsItsScanAndItsNextLookup() {
        CompletableFuture<Iterator<?>> begun = new CompletableFuture<>();
        CompletableFuture<Throwable> ofLookup = new CompletableFuture<>();
        var read = node.read(ReadPolicy.LOCAL, () -> {
            begun.complete(machine.byValue.iterator());
            awaitStep(1);
            return ofLookup.complete(catchThrowable(machine.byValue::isEmpty));
        });
        Iterator<?> scan = begun.join();
        assertThat(scan.next()).isNotNull();

        read.cancel(false);
        Throwable ofScan = catchThrowable(scan::next);
        step.set(1);

        assertThat(ofScan).isInstanceOf(CancellationException.class);
        assertThat(ofLookup.join()).isInstanceOf(CancellationException.class);
        assertThat(propose(own -> own.byValue.keys().forEach(own.rows::remove))).succeedsWithin(PATIENCE);
    }
}
