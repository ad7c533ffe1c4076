package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Applied;
import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.Levels;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.shared.access.ApplyFailure;
import io.balsa.raft.internal.shared.access.Diagnosis;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.adapter.UndoOffer;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.session.SessionScope;
import io.balsa.raft.internal.shared.session.SessionTable;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that fail on every replica, and commands that stop every replica below library level 8. */
@Isolated("sets system properties that every starting node reads")
class FailedCommandsTest {

    private static final List<Long> ALL = List.of(1L, 2L, 3L);

    private final Map<Long, SumDatabase> databases = new TreeMap<>();
    private LongFunction<StateMachine> machines = id -> databases.computeIfAbsent(id, any -> new SumDatabase());
    private SteppedCluster cluster;
    private long leader;

    @AfterEach
    void close() {
        System.clearProperty("balsa.skipCommand");
        System.clearProperty("balsa.applySingly");
        cluster.close();
    }

    @Test
    void aFailedCommandGivesItsProposerTheCauseAndChangesNothing() {
        start();

        List<CompletableFuture<Applied>> writes = proposeTogether("1", "duplicate", "2");
        CompletableFuture<Applied> forwarded = cluster.propose(cluster.follower(), "duplicate");
        cluster.advance(Duration.ofSeconds(3));

        assertThat(codeOf(writes.get(1))).isEqualTo(19);
        assertThat(writes.get(2).join().result()).asString().isEqualTo("3");
        assertThat(codeOf(forwarded)).isEqualTo(19);
        assertThat(failureOf(forwarded))
                .hasMessageContaining(
                        "duplicate key in " + databases.get(leader).hashCode());
        ALL.forEach(id -> assertThat(cluster.node(id).health().problems()).isEmpty());
        cluster.assertNothingWaits();
    }

    @Test
    void aBatchGoesOnAfterAFailedCommand() {
        machines = id -> (BatchStateMachine) new SumDatabase()::apply;
        start();

        List<CompletableFuture<Applied>> writes = proposeTogether("duplicate", "1", "duplicate", "2");

        assertThat(List.of(codeOf(writes.get(0)), codeOf(writes.get(2)))).containsOnly(19);
        assertThat(writes.get(1).join().result()).asString().isEqualTo("1");
        assertThat(writes.get(3).join().result()).asString().isEqualTo("3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aRetryGetsTheSameFailureAfterARestartWithoutRunningTheCommand(boolean fromSnapshot) {
        start();
        RaftSession session = openSession();
        CompletableFuture<Applied> first = session.propose(bytes("duplicate"));
        cluster.advance(Duration.ofSeconds(1));
        if (fromSnapshot) {
            ALL.forEach(id -> {
                var _ = cluster.node(id).snapshots().trigger();
            });
            cluster.settle();
            databases.clear();
        }
        restartAll();

        CompletableFuture<Applied> retry = retry(session, "duplicate");

        assertThat(List.of(codeOf(first), codeOf(retry))).containsOnly(19);
        assertThat(databases.get(leader).calls).doesNotContain("+duplicate");
    }

    @Test
    void aSessionStoresOnlyTheCode() throws IOException {
        start();
        SessionTable table = new SessionTable();
        SessionScope scope = new SessionScope(5, 0);
        SessionTable.Execution failing = command -> {
            throw new SessionTable.ExecutionFailed(0x813);
        };
        SessionAnswer.Opened opened = (SessionAnswer.Opened)
                table.apply(scope, 1, 1, ByteBuffer.wrap(new SessionRequest.Open(9).encode()), failing);
        byte[] command = new SessionRequest.Command(opened.session(), 1, 0, ByteBuffer.allocate(0)).encode();

        SessionAnswer answer = table.apply(scope, 2, 1, ByteBuffer.wrap(command), failing);

        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        table.capture().writeTo(new DataOutputStream(stored));
        assertThat(HexFormat.of().formatHex(answer.encode())).isEqualTo("01080813");
        assertThat(HexFormat.of().formatHex(stored.toByteArray()))
                .isEqualTo("0200000001"
                        + "4000000000000001000000000000000900000000000000020000000000000000" + "00000001"
                        + "0000000000000001000000000000000200000000000000010000000000000000" + "80000813");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 5, 8})
    @Tag("long")
    void aCommandFailsAtEveryLevel(int level) {
        startAt(level);

        CompletableFuture<Applied> forwarded = cluster.propose(cluster.follower(), "duplicate");
        cluster.advance(Duration.ofSeconds(1));

        SteppedNode.assertRefused(forwarded, ProposalRefusedException.Reason.INVALID);
        assertThat(codeOf(forwarded)).isEqualTo(19);
        assertThat(codeOf(cluster.propose(leader, "duplicate"))).isEqualTo(19);
        assertThat(cluster.propose(leader, "2").join().result()).asString().isEqualTo("2");
    }

    @ParameterizedTest
    @CsvSource({"4, false", "4, true", "5, false", "5, true"})
    @Tag("long")
    void anOfferedUndoIsTakenOnlyWhereAnEarlierReleaseWouldStop(int level, boolean batches) {
        List<String> undone = new ArrayList<>();
        machines = id -> {
            StateMachine wrapper = command -> {
                String text = new String(command.data(), UTF_8);
                RuntimeException thrown = new IllegalStateException("bad value");
                new UndoOffer(command.index() - (text.equals("stale") ? 1 : 0), thrown, () -> {
                            undone.add(text);
                            return new CommandFailedException(1, "bad value", thrown);
                        })
                        .make();
                return switch (text) {
                    case "passed" -> throw thrown;
                    case "wrapped" -> throw new IllegalArgumentException("context", thrown);
                    case "caught" -> bytes("error");
                    default -> throw new CommandFailedException(7, text, thrown);
                };
            };
            return batches ? (BatchStateMachine) wrapper::apply : wrapper;
        };
        startAt(level);

        List<CompletableFuture<Applied>> writes = proposeTogether("caught", "stale", "translated", "passed", "wrapped");

        assertThat(writes.get(0).join().result()).asString().isEqualTo("error");
        assertThat(writes.subList(1, 5)).map(FailedCommandsTest::codeOf).containsExactly(7, 7, 1, 1);
        assertThat(Set.copyOf(undone))
                .isEqualTo(level == 5 ? Set.of("passed", "wrapped") : Set.of("passed", "wrapped", "translated"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    @Tag("long")
    void aPoisonCommandIsSkippedBelowLevel5(int level) {
        startAt(level);
        assertThat(cluster.propose(leader, "5")).isCompleted();
        assertThat(cluster.propose(leader, "poison")).isCompletedExceptionally();
        ApplyFailure failure = fatal();
        assertThat(failure.skippable()).isTrue();

        skip(failure, failure.term());
        restartAll();

        assertThat(cluster.propose(leader, "2").join().result()).asString().isEqualTo("7");
        assertThat(facts(leader).skippedIndexes()).containsExactly(failure.firstIndex());
    }

    @ParameterizedTest
    @CsvSource({"6, 0", "7, 1"})
    @Tag("long")
    void theLeaderLogsASkipFromLevel7(int level, int records) {
        startAt(level);
        var _ = cluster.propose(leader, "poison");
        ApplyFailure failure = fatal();

        skip(failure, failure.term());
        restartAll();

        for (long id : ALL) {
            assertThat(facts(id).loggedSkips()).hasSize(records).isSubsetOf(failure.firstIndex());
            assertThat(cluster.node(id).status().lastIndex()).isEqualTo(failure.firstIndex() + 1 + records);
            assertThat(cluster.node(id).health().problems())
                    .extracting(RaftHealth.Problem::kind)
                    .containsExactly(RaftHealth.Kind.COMMAND_SKIPPED);
        }
    }

    @Test
    @Tag("long")
    void aSkipIsLoggedEvenIfItsNodesStoppedFirstAndNeverApplyTheCommandAgain() {
        start();
        var _ = proposeTogether("poison", "poison");
        ApplyFailure first = fatal();
        skip(first, first.term());
        restartAll();
        ApplyFailure second = fatal();
        assertThat(second.firstIndex()).isEqualTo(first.firstIndex() + 1);

        String both = System.getProperty("balsa.skipCommand") + "," + second.history() + ":" + second.firstIndex() + ":"
                + second.term();
        System.setProperty("balsa.skipCommand", both);
        restartAll();

        ALL.forEach(id -> assertThat(facts(id).loggedSkips()).containsExactly(first.firstIndex(), second.firstIndex()));
    }

    @Test
    @Tag("long")
    void aSettingThatSkippedNothingIsNotLogged() {
        start();
        long applied = cluster.propose(leader, "5").join().index();
        var _ = cluster.propose(leader, "poison");
        ApplyFailure failure = fatal();

        String prefix = failure.history() + ":";
        System.setProperty(
                "balsa.skipCommand",
                prefix + applied + ":" + failure.term() + "," + prefix + failure.firstIndex() + ":" + failure.term());
        restartAll();

        assertThat(cluster.propose(leader, "2").join().result()).asString().isEqualTo("7");
        assertThat(facts(leader).loggedSkips()).containsExactly(failure.firstIndex());
    }

    @Test
    void aNodeWhoseLogHasTheRecordSkipsWithoutTheSetting() {
        machines = id -> (BatchStateMachine) new SumDatabase()::apply;
        start();
        var _ = proposeTogether("1", "poison", "2");
        skip(fatal(), fatal().term());
        restartAll();

        System.clearProperty("balsa.skipCommand");
        restartAll();

        assertThat(cluster.propose(leader, "4").join().result()).asString().isEqualTo("7");
        ALL.forEach(id -> assertThat(cluster.node(id).health().problems()).isEmpty());
    }

    @Test
    void anOperatorSkipsAPoisonCommandAndItsRetryFails() {
        start();
        RaftSession session = openSession();
        assertThat(cluster.propose(leader, "5")).isCompleted();
        CompletableFuture<Applied> poison = session.propose(bytes("poison"));
        cluster.settle();
        ApplyFailure failure = fatal();
        assertThat(failureOf(poison)).hasRootCauseInstanceOf(NumberFormatException.class);
        assertThat(failure.replayed()).isFalse();
        assertThat(failure.skippable()).isTrue();

        skip(failure, failure.term() + 1);
        restartAll();
        assertThat(fatal().replayed()).isTrue();

        skip(failure, failure.term());
        restartAll();
        assertThat(codeOf(retry(session, "poison"))).isZero();
        assertThat(cluster.propose(leader, "2").join().result()).asString().isEqualTo("7");
        assertThat(cluster.node(leader).health().ready()).isTrue();
        assertThat(cluster.node(leader).health().problems())
                .extracting(RaftHealth.Problem::kind)
                .containsExactly(RaftHealth.Kind.COMMAND_SKIPPED);
    }

    @Test
    void aSkipOfLevel7ReplaysAtLevel8() {
        machines = id -> (BatchStateMachine) new SumDatabase()::apply;
        start();
        var _ = proposeTogether("1", "poison", "2");
        skip(fatal(), fatal().term());
        restartAll();
        System.clearProperty("balsa.skipCommand");
        cluster.levels = SupportedLevels.DEFAULT;
        restartAll();
        CompletableFuture<?> activation = cluster.node(leader).features().activate(new Levels(8, 1));
        cluster.advance(Duration.ofSeconds(2));
        assertThat(activation).isCompleted();

        restartAll();

        assertThat(cluster.propose(leader, "4").join().result()).asString().isEqualTo("7");
    }

    @Test
    void fromLevel8TheSettingIsNeededForOneStartOnly() {
        machines = id -> {
            SumDatabase sum = new SumDatabase();
            return command -> {
                if (Arrays.equals(command.data(), bytes("huge"))) {
                    throw new OutOfMemoryError();
                }
                return sum.apply(command);
            };
        };
        startAt(8);
        var _ = proposeTogether("1", "huge", "2");
        ApplyFailure failure = fatal();
        skip(failure, failure.term());
        restartAll();
        assertThat(facts(leader).firstFailed()).isEqualTo(failure.firstIndex());

        System.clearProperty("balsa.skipCommand");
        restartAll();

        assertThat(cluster.propose(leader, "4").join().result()).asString().isEqualTo("7");
        ALL.forEach(id -> assertThat(cluster.node(id).health().problems()).isEmpty());
    }

    @Test
    void theProposerOfAForwardedPoisonCommandLearnsTheCause() {
        start();

        CompletableFuture<Applied> poison = cluster.propose(cluster.follower(), "poison");
        cluster.advance(Duration.ofSeconds(10));

        assertThat(failureOf(poison))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("NumberFormatException");
    }

    @Test
    void aBatchThatThrowsLeadsToOneIndex() {
        machines = id -> new BatchStateMachine() {
            private final SumDatabase sum = new SumDatabase();

            @Override
            public byte[] apply(Command command) {
                return sum.apply(command);
            }

            @Override
            public List<byte[]> applyAll(List<Command> commands) {
                return commands.stream().map(this::apply).toList();
            }
        };
        start();
        var _ = proposeTogether("1", "2", "poison", "4");
        ApplyFailure batch = fatal();
        assertThat(batch.lastIndex() - batch.firstIndex()).isEqualTo(3);
        assertThat(batch.skippable()).isFalse();

        System.setProperty("balsa.applySingly", batch.firstIndex() + ":" + batch.lastIndex());
        restartAll();
        ApplyFailure single = fatal();
        assertThat(List.of(single.firstIndex(), single.lastIndex())).containsOnly(batch.firstIndex() + 2);

        System.clearProperty("balsa.applySingly");
        skip(single, single.term());
        restartAll();
        assertThat(cluster.propose(leader, "8").join().result()).asString().isEqualTo("15");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "12",
                "abc:1:1",
                "0123456789abcdef:0:1",
                "0123456789abcdef:1:1,",
                "0123456789abcdef:99999999999999999999:1"
            })
    @Tag("long")
    void aMalformedSettingPreventsTheStart(String setting) {
        start();
        cluster.stop(1);
        System.setProperty("balsa.skipCommand", setting);

        assertThatThrownBy(() -> cluster.start(1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("BALSA_SKIP_COMMAND", "HISTORY:INDEX:TERM");
    }

    private void start() {
        startAt(7);
    }

    private void startAt(int libraryLevel) {
        cluster = new SteppedCluster(
                SteppedNode.voters(1, 2, 3),
                SteppedNode.config()
                        .forwardProposals(true)
                        .divergenceInterval(1)
                        .build(),
                new SupportedLevels(libraryLevel, 1, 1),
                parts ->
                        SteppedNode.replacing(parts, machines.apply(parts.self().value()), parts.options()));
        awaitLeader();
    }

    /** The leader is 0 if a poison command has stopped it. */
    private void awaitLeader() {
        cluster.advance(Duration.ofSeconds(10));
        leader = ALL.stream()
                .filter(id -> cluster.node(id).status().isLeader())
                .findAny()
                .orElse(0L);
    }

    private void restartAll() {
        ALL.forEach(cluster::stop);
        ALL.forEach(cluster::start);
        awaitLeader();
    }

    private List<CompletableFuture<Applied>> proposeTogether(String... commands) {
        List<CompletableFuture<Applied>> writes = Arrays.stream(commands)
                .map(command -> cluster.node(leader).propose(bytes(command)))
                .toList();
        cluster.advance(Duration.ofMillis(100));
        return writes;
    }

    private RaftSession openSession() {
        CompletableFuture<RaftSession> session = RaftSession.open(
                cluster.node(leader).sessions(), 1000, (channel, attempts, failure) -> Optional.empty());
        cluster.advance(Duration.ofMillis(100));
        return session.getNow(null);
    }

    private CompletableFuture<Applied> retry(RaftSession session, String command) {
        CompletableFuture<Applied> retry = RaftSession.resume(
                        cluster.node(cluster.follower()).sessions(),
                        session.id(),
                        2,
                        new TreeMap<>(Map.of(1L, bytes(command))),
                        SessionRetry.backoff())
                .resolve(1);
        cluster.advance(Duration.ofMillis(100));
        return retry;
    }

    private Diagnosis facts(long id) {
        return NodeAccess.of(cluster.server(id).node).diagnosis().orElseThrow();
    }

    private ApplyFailure fatal() {
        return ALL.stream()
                .flatMap(id -> facts(id).applyFailure().stream())
                .findFirst()
                .orElseThrow();
    }

    private static void skip(ApplyFailure failure, long term) {
        System.setProperty("balsa.skipCommand", failure.history() + ":" + failure.firstIndex() + ":" + term);
    }

    private static int codeOf(CompletableFuture<?> write) {
        SteppedNode.assertRefused(write, ProposalRefusedException.Reason.INVALID);
        return ((CommandFailedException) failureOf(write).getCause()).code();
    }
}
