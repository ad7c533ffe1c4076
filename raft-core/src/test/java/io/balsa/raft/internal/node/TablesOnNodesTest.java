package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.raft.Applied;
import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.Levels;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TableIndex;
import io.balsa.raft.typed.TimedTypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What three nodes do with the tables of a typed state machine, at library levels 5 and 6. */
class TablesOnNodesTest {

    private static final Levels NEXT = new Levels(6, 2);
    private static final Codec<String> TEXT = Codec.utf8();

    private record Name(String text) implements Comparable<Name> {
        @Override
        public int compareTo(Name other) {
            return text.compareTo(other.text);
        }
    }

    private final Map<Long, Machine> machines = new TreeMap<>();
    private final List<Consumer<Machine>> commands = new ArrayList<>();
    private Supplier<Machine> constructor = Machine::new;
    private Function<Machine, StateMachine> wrapper = machine -> machine;
    private Consumer<Machine> migration = machine -> {};
    private Consumer<Machine> inNextDeadline = machine -> {};
    private boolean wantsTrial;
    private SteppedCluster cluster;
    private long leader;

    private class Machine extends TimedTypedStateMachine<String, String, String, String> {
        final StateTable<String, Long> rows = declareTable("rows", TEXT, Codec.int64());
        final StateTable<Name, Long> names = declareTable(
                "names", Codec.<Name>of(name -> TEXT.encode(name.text), b -> new Name(TEXT.decode(b))), Codec.int64());
        final StateTable<BigDecimal, Long> prices = declareTable(
                "prices",
                Codec.<BigDecimal>of(key -> TEXT.encode(key.toString()), b -> new BigDecimal(TEXT.decode(b))),
                Codec.int64());
        final State<StringBuilder> note = state(
                new StringBuilder("old"),
                Codec.of(text -> TEXT.encode(text.toString()), b -> new StringBuilder(TEXT.decode(b))));

        Machine() {
            super(new Protocol<>(TEXT, TEXT, TEXT, TEXT));
        }

        @Override
        protected String execute(String command) {
            commands.get(Integer.parseInt(command)).accept(this);
            return command;
        }

        @Override
        protected String read(String query) {
            return execute(query);
        }

        @Override
        public void levelChanged(int from, int to) {
            migration.accept(this);
        }

        @Override
        protected boolean wantsFullTrial() {
            return wantsTrial;
        }

        @Override
        public long nextDeadline() {
            inNextDeadline.accept(this);
            return NO_DEADLINE;
        }

        @Override
        protected void expire() {}

        String contents() {
            return note.get() + " " + rows.range().stream().toList();
        }
    }

    private final class Batching extends Machine implements BatchStateMachine {}

    private final class Indexed extends Machine {
        final TableIndex<String, Long> byShare = rows.index("by-share", (key, value) -> Key.of(100 / value));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void create(int libraryLevel) {
        cluster = new SteppedCluster(
                SteppedNode.voters(1, 2, 3),
                SteppedNode.config().build(),
                new SupportedLevels(libraryLevel, 1, 2),
                parts -> {
                    Machine machine = constructor.get();
                    machines.put(parts.self().value(), machine);
                    return SteppedNode.replacing(parts, wrapper.apply(machine), parts.options());
                });
    }

    private void start(int libraryLevel) {
        create(libraryLevel);
        leader = cluster.awaitLeader();
        cluster.advance(Duration.ofSeconds(1));
    }

    private String register(Consumer<Machine> command) {
        commands.add(command);
        return Integer.toString(commands.size() - 1);
    }

    private CompletableFuture<Applied> propose(Consumer<Machine> command) {
        CompletableFuture<Applied> result = cluster.propose(leader, register(command));
        cluster.advance(Duration.ofMillis(300));
        return result;
    }

    private static StateMachine wrap(Machine machine) {
        return new StateMachine() {
            @Override
            public byte[] apply(Command command) {
                return machine.apply(command).clone();
            }

            @Override
            public void levelChanged(int from, int to) {
                machine.levelChanged(from, to);
            }
        };
    }

    private static void writeAndFail(Machine machine) {
        machine.rows.remove("a");
        machine.rows.put("b", 2L);
        machine.note.set(new StringBuilder("new"));
        throw new CommandFailedException(1, "refused", null);
    }

    private void expectEverywhere(String contents) {
        assertThat(machines.values()).extracting(Machine::contents).containsOnly(contents);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "batching", "wrapped"})
    void aFailedCommandIsUndoneButItsNeighboursStay(String kind) {
        constructor = kind.equals("batching") ? Batching::new : Machine::new;
        wrapper = kind.equals("wrapped") ? TablesOnNodesTest::wrap : wrapper;
        start(6);
        List<Consumer<Machine>> batch = List.of(
                machine -> machine.rows.put("a", 1L),
                TablesOnNodesTest::writeAndFail,
                machine -> machine.rows.put("c", 3L));

        var results = batch.stream()
                .map(command -> cluster.node(leader).propose(SteppedNode.bytes(register(command))))
                .toList();
        cluster.advance(Duration.ofSeconds(1));

        assertThat(failureOf(results.get(1))).hasCauseInstanceOf(CommandFailedException.class);
        expectEverywhere("old [a=1, c=3]");
    }

    @Test
    void belowLevel6AFailedCommandKeepsItsWritesAlsoInAReplay() {
        start(5);
        assertThat(propose(TablesOnNodesTest::writeAndFail)).isCompletedExceptionally();

        cluster.levels = new SupportedLevels(6, 1, 2);
        restartAll();
        assertThat(activate(new Levels(6, 1))).isCompleted();
        restartAll();

        expectEverywhere("new [b=2]");
    }

    @ParameterizedTest
    @CsvSource({"5, true", "5, false", "6, true", "6, false"})
    void aWrapperThatAppliesOnItsOwnThreadStopsTheNode(int level, boolean rebuilds) {
        wrapper = machine -> command -> applyOnNewThread(machine, rebuilds ? rebuilt(command) : command);
        start(level);

        assertThat(propose(machine -> machine.rows.put("a", 1L))).isCompletedExceptionally();

        assertThat(failureOf(cluster.node(leader).terminated()))
                .hasMessageStartingWith("apply is called on thread \"executor\"")
                .hasMessageContaining("without an executor");
    }

    @Test
    void aStateMachineWhoseWrapperHidesARefusalServesNothingAndStopsItsNodeOnceTheyMeet() {
        String write = register(machine -> machine.rows.put("a", 1L));
        wrapper = machine -> command -> {
            if (!TEXT.decode(command.data()).equals(write)) {
                return machine.apply(command);
            }
            assertThatIllegalStateException().isThrownBy(() -> applyOnNewThread(machine, command));
            return new byte[0];
        };
        start(6);
        CompletableFuture<Applied> hidden = cluster.propose(leader, write);
        cluster.advance(Duration.ofMillis(300));
        Machine machine = machines.get(leader);

        assertThat(hidden).isCompleted();
        assertThatIllegalStateException().isThrownBy(() -> machine.rows.get("a"));
        assertThatIllegalStateException().isThrownBy(() -> machine.query(SteppedNode.bytes(register(same -> {}))));
        assertThatIllegalStateException().isThrownBy(machine::snapshot);
        assertThatIllegalStateException().isThrownBy(machine::captureContents);
        assertThat(propose(same -> {})).isCompletedExceptionally();
        assertThat(failureOf(cluster.node(leader).terminated())).hasMessageContaining("on thread \"executor\"");
    }

    @Test
    void aWriteBehindAWrapperBeforeTheFirstCommandStopsThatNode() {
        wrapper = TablesOnNodesTest::wrap;
        start(6);
        long follower = leader % 3 + 1;
        machines.get(follower).rows.put("default", 1L);

        assertThat(propose(machine -> {})).isCompleted();

        assertThat(failureOf(cluster.node(follower).terminated()))
                .hasMessageContaining("outside a command after its node had started");
        assertThat(cluster.node(leader).terminated()).isNotDone();
    }

    @Test
    void aStateMachineThatItsWrapperCreatesLateMaySetItsStateFirst() {
        cluster = new SteppedCluster(
                SteppedNode.voters(1),
                SteppedNode.config().build(),
                new SupportedLevels(6, 1, 2),
                parts ->
                        SteppedNode.replacing(parts, command -> machines.get(1L).apply(command), parts.options()));
        leader = cluster.awaitLeader();
        machines.put(1L, new Machine());
        machines.get(1L).note.set(new StringBuilder("late"));

        assertThat(propose(machine -> machine.rows.put("a", 1L))).isCompleted();

        expectEverywhere("late [a=1]");
    }

    private static byte[] applyOnNewThread(Machine machine, Command command) {
        try {
            return CompletableFuture.supplyAsync(
                            () -> machine.apply(command), task -> new Thread(task, "executor").start())
                    .join();
        } catch (CompletionException e) {
            throw (RuntimeException) e.getCause();
        }
    }

    private static Command rebuilt(Command command) {
        return new Command(command.index(), command.term(), command.buffer());
    }

    private static byte[] applyCatching(Machine machine, Command command) {
        try {
            return machine.apply(command);
        } catch (CommandFailedException e) {
            return new byte[0];
        }
    }

    @ParameterizedTest
    @CsvSource({"5, true, new [b=2]", "5, false, new [b=2]", "6, true, new [b=2]", "6, false, old []"})
    void anEnvelopesFailureIsUndoneOnlyIfItReachesTheNode(int level, boolean catches, String contents) {
        wrapper = machine ->
                command -> catches ? applyCatching(machine, rebuilt(command)) : machine.apply(rebuilt(command));
        start(level);

        assertThat(propose(TablesOnNodesTest::writeAndFail).isCompletedExceptionally())
                .isEqualTo(!catches);

        expectEverywhere(contents);
    }

    private static Command built(String text) {
        return new Command(0, 0, ByteBuffer.wrap(SteppedNode.bytes(text)));
    }

    @Test
    void aStateMachineThatACommandCreatesSharesThatCommandsFate() {
        start(6);

        assertThat(propose(outer -> {
                    Machine inner = new Machine();
                    applyCatching(inner, built(register(TablesOnNodesTest::writeAndFail)));
                    outer.note.set(new StringBuilder(inner.contents()));
                }))
                .isCompleted();

        expectEverywhere("new [b=2] []");
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void aCaughtFailureInARestoreKeepsItsWrites(int level) {
        String failing = register(TablesOnNodesTest::writeAndFail);
        wrapper = machine -> new StateMachine() {
            @Override
            public byte[] apply(Command command) {
                return new byte[0];
            }

            @Override
            public Optional<SnapshotWriter> snapshot() {
                return Optional.of(out -> out.write(1));
            }

            @Override
            public void restore(InputStream in) throws IOException {
                assertThat(in.readAllBytes()).hasSize(1);
                applyCatching(machine, built(failing));
            }
        };
        start(level);
        assertThat(propose(machine -> {})).isCompleted();
        for (long id = 1; id <= 3; id++) {
            var taken = cluster.node(id).snapshots().trigger();
            cluster.settle();
            assertThat(taken).isCompleted();
        }

        restartAll();

        expectEverywhere("new [b=2]");
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void aCaughtFailureInABatchKeepsItsWrites(int level) {
        wrapper = machine -> new BatchStateMachine() {
            @Override
            public byte[] apply(Command command) {
                return applyCatching(machine, rebuilt(command));
            }

            @Override
            public List<byte[]> applyAll(List<Command> batch) {
                return batch.stream().map(this::apply).toList();
            }
        };
        start(level);

        assertThat(propose(TablesOnNodesTest::writeAndFail)).isCompleted();

        expectEverywhere("new [b=2]");
    }

    @Test
    void aWrappedStateMachineStaysWithItsNodeIfACommandCallsItAgainOrAnUnrelatedThreadDoes() {
        wrapper = TablesOnNodesTest::wrap;
        start(6);
        Command write = built(register(machine -> machine.rows.put("part", 1L)));

        assertThat(propose(machine -> {
                    machine.apply(write);
                    writeAndFail(machine);
                }))
                .isCompletedExceptionally();
        assertThatIllegalStateException().isThrownBy(() -> applyOnNewThread(machines.get(leader), write));

        expectEverywhere("old []");
    }

    @Test
    void aCommandCannotChangeTheStateOfAnotherNode() {
        start(6);
        Command empty = built(register(machine -> {}));

        assertThat(propose(machine -> machines.values().stream()
                        .filter(other -> !other.equals(machine))
                        .forEach(other -> {
                            assertThatIllegalStateException().isThrownBy(() -> other.rows.put("audit", 1L));
                            assertThatIllegalStateException().isThrownBy(() -> other.note.set(new StringBuilder()));
                            assertThatIllegalStateException().isThrownBy(() -> other.apply(empty));
                        })))
                .isCompleted();

        expectEverywhere("old []");
    }

    private void restartAll() {
        List.of(1L, 2L, 3L).forEach(cluster::stop);
        List.of(1L, 2L, 3L).forEach(cluster::start);
        leader = cluster.awaitLeader();
        cluster.advance(Duration.ofSeconds(1));
    }

    @Test
    void theWritesOfAnOverriddenApplyAreUndoneToo() {
        constructor = () -> new Machine() {
            @Override
            public byte[] apply(Command command) {
                rows.put("before", command.index());
                super.apply(command);
                throw new CommandFailedException(1, "refused afterwards", null);
            }
        };
        start(6);

        assertThat(propose(machine -> machine.rows.put("a", 1L))).isCompletedExceptionally();

        expectEverywhere("old []");
    }

    @Test
    void anUndoneRemovalGivesTheStoredKeyBack() {
        start(6);
        assertThat(propose(machine -> machine.prices.put(new BigDecimal("1.0"), 1L)))
                .isCompleted();

        assertThat(propose(machine -> {
                    machine.prices.remove(new BigDecimal("1.00"));
                    writeAndFail(machine);
                }))
                .isCompletedExceptionally();

        assertThat(machines.get(leader).prices.range().keys()).containsExactly(new BigDecimal("1.0"));
    }

    @Test
    void theFirstCommandOfANewClusterIsUndone() {
        create(6);
        leader = cluster.awaitLeader();

        CompletableFuture<Applied> first = cluster.propose(leader, register(TablesOnNodesTest::writeAndFail));
        cluster.advance(Duration.ofSeconds(1));

        assertThat(first).isCompletedExceptionally();
        expectEverywhere("old []");
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void aQueryCannotWrite(int level) {
        start(level);
        Machine machine = machines.get(leader);

        var typed = cluster.node(leader)
                .query(ReadPolicy.LOCAL, SteppedNode.bytes(register(same -> same.rows.put("a", 1L))));
        var direct = cluster.node(leader).read(ReadPolicy.LOCAL, () -> machine.rows.remove("a"));
        var state = cluster.node(leader).read(ReadPolicy.LOCAL, () -> machine.note.set(new StringBuilder()));
        cluster.settle();

        assertThat(failureOf(typed)).hasMessageContaining("only this replica would change");
        assertThat(failureOf(state)).hasMessageStartingWith("the declared state is set outside a command");
        assertThat(failureOf(direct)).hasMessageContaining("only this replica would change");
        expectEverywhere("old []");
    }

    @Test
    void aWriteInNextDeadlineChangesNothingAndStopsNoNode() {
        inNextDeadline = machine -> machine.rows.remove("a");
        start(6);

        assertThat(propose(machine -> machine.rows.put("a", 1L))).isCompleted();

        expectEverywhere("old [a=1]");
        assertThat(cluster.node(leader).terminated()).isNotDone();
    }

    @Test
    void aKeyThatIsNotComparableStopsTheNodeAtItsOwnCommand() {
        start(6);

        assertThat(propose(machine -> machine.names.put(new Name(null), 1L))).isCompletedExceptionally();

        assertThat(failureOf(cluster.node(leader).terminated()))
                .hasMessageContaining("a key that cannot be compared with itself");
    }

    @Test
    void belowLevel6SuchAKeyIsStored() {
        start(5);

        assertThat(propose(machine -> machine.names.put(new Name(null), 1L))).isCompleted();

        assertThat(machines.get(leader).names.size()).isOne();
    }

    @Test
    void anUnpairedSurrogateEntersSnapshotsOnlyFromLevel6() {
        start(5);
        assertThat(propose(machine -> machine.rows.put("\ud83d", 1L))).isCompleted();
        var refused = cluster.node(leader).snapshots().trigger();
        cluster.settle();
        assertThat(refused).isCompletedExceptionally();

        cluster.levels = new SupportedLevels(6, 1, 2);
        restartAll();
        assertThat(activate(new Levels(6, 1))).isCompleted();
        var taken = cluster.node(leader).snapshots().trigger();
        cluster.settle();
        restartAll();

        assertThat(taken).isCompleted();
        expectEverywhere("old [\ud83d=1]");
    }

    private CompletableFuture<Levels> activate(Levels levels) {
        CompletableFuture<Levels> activation = cluster.node(leader).features().activate(levels);
        cluster.advance(Duration.ofSeconds(2));
        return activation;
    }

    private static void backFill(Machine machine) {
        machine.note.get().append("+");
        machine.rows.range().keys().forEach(key -> machine.rows.put(key.substring(key.lastIndexOf('.')), 0L));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedTrialRefusesTheActivationAndChangesNothing(boolean wrapped) {
        wantsTrial = true;
        migration = TablesOnNodesTest::backFill;
        wrapper = wrapped ? TablesOnNodesTest::wrap : wrapper;
        start(6);
        List.of("a.txt", "readme")
                .forEach(key -> propose(machine -> machine.rows.put(key, 1L)).join());

        Throwable refusal = failureOf(activate(NEXT));

        assertThat(refusal)
                .isInstanceOf(ChangeRefusedException.class)
                .hasRootCauseInstanceOf(StringIndexOutOfBoundsException.class);
        assertThat(propose(machine -> machine.rows.put("z", 2L))).isCompleted();
        expectEverywhere("old [a.txt=1, readme=1, z=2]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theMigrationTakesEffectOnceAndIsTriedOnlyOnRequest(boolean tried) {
        List<Machine> calls = new ArrayList<>();
        wantsTrial = tried;
        migration = ((Consumer<Machine>) calls::add).andThen(TablesOnNodesTest::backFill);
        start(6);
        assertThat(propose(machine -> machine.rows.put("a.txt", 1L))).isCompleted();

        assertThat(activate(NEXT)).isCompletedWithValue(NEXT);

        expectEverywhere("old+ [.txt=0, a.txt=1]");
        assertThat(calls).hasSize(tried ? 4 : 3);
    }

    @Test
    void aTrialRefusesAKeyThatWouldStopLaterCommands() {
        wantsTrial = true;
        migration = machine -> machine.names.put(new Name(null), 1L);
        start(6);

        assertThat(failureOf(activate(NEXT))).hasStackTraceContaining("cannot be compared with itself");
    }

    @Test
    void aTrialSeesItsWritesInAnIndexAndRefusesARowWithoutAKey() {
        List<String> seen = new ArrayList<>();
        wantsTrial = true;
        constructor = Indexed::new;
        migration = machine -> {
            machine.rows.remove("a");
            machine.rows.put("c", 50L);
            ((Indexed) machine).byShare.keys().forEach(seen::add);
            machine.rows.put("d", 0L);
        };
        start(6);
        List.of("a", "b")
                .forEach(key -> propose(machine -> machine.rows.put(key, 1L)).join());

        Throwable refusal = failureOf(activate(NEXT));

        assertThat(refusal).hasStackTraceContaining("index by-share of table rows has no key for row d");
        assertThat(seen).containsExactly("c", "b");
        assertThat(machines.values())
                .allSatisfy(machine ->
                        assertThat(((Indexed) machine).byShare.keys()).containsExactly("a", "b"));
    }

    @Test
    void aLongTrialKeepsTheLeaderButEndsAfterAMinute() {
        List<Long> seconds = new ArrayList<>();
        wantsTrial = true;
        migration = machine -> {
            cluster.server(leader).agents.block("apply");
            try {
                for (long second = 0; second < 100; second++) {
                    machine.rows.put("a", second);
                    seconds.add(second);
                    cluster.advance(Duration.ofSeconds(1));
                }
            } finally {
                cluster.server(leader).agents.unblock("apply");
            }
        };
        start(6);

        CompletableFuture<Levels> activation = activate(NEXT);
        cluster.advance(Duration.ofSeconds(1));

        assertThat(failureOf(activation)).hasStackTraceContaining("did not end within 60 seconds");
        assertThat(seconds).hasSizeBetween(59, 62);
        assertThat(propose(machine -> {})).isCompleted();
        expectEverywhere("old []");
    }
}
