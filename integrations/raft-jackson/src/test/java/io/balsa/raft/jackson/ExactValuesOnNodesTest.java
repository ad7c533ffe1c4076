package io.balsa.raft.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedClient;
import io.balsa.raft.typed.TypedStateMachine;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Values that a codec would change, on a node below library level 7, at its activation, and above. */
final class ExactValuesOnNodesTest {

    private static final Timestamp PRECISE = Timestamp.from(Instant.parse("2020-01-01T00:00:00.123456Z"));
    private static final Timestamp ROUNDED = Timestamp.from(Instant.parse("2020-01-01T00:00:00.123Z"));
    private static final String HALF = "photo \uD83D";

    static class Account {
        long cents;
    }

    static final class Savings extends Account {
        long interest = 1;
    }

    static final class Bank {
        final Map<Long, Account> byId = new LinkedHashMap<>();
        final Map<String, Account> byName = new LinkedHashMap<>();
    }

    enum Step {
        SHARE,
        UNSHARE,
        PUT_SUBCLASS,
        CATCH_PUT,
        REMOVE,
        PUT_HALF,
        CATCH_ON_OTHER_THREAD,
        RETURN_PRECISE
    }

    record Reply(String text, Timestamp at) {}

    private static final Protocol<Step, Reply, String, Reply> PROTOCOL =
            JacksonCodec.protocol(Step.class, Reply.class, String.class, Reply.class);

    private static final class Service extends TypedStateMachine<Step, Reply, String, Reply> {
        private final State<Bank> bank = state(new Bank(), JacksonCodec.of(Bank.class));
        private final StateTable<Long, Account> accounts =
                declareTable("accounts", Codec.int64(), JacksonCodec.canonical(Account.class));
        private final StateTable<Long, String> texts = declareTable("texts", Codec.int64(), Codec.utf8());

        private final transient CompletableFuture<Void> givenUp;

        Service(CompletableFuture<Void> givenUp) {
            super(PROTOCOL);
            this.givenUp = givenUp;
        }

        @Override
        protected Reply execute(Step step) {
            switch (step) {
                case SHARE -> bank.get().byName.put("ann", bank.get().byId.computeIfAbsent(1L, id -> new Account()));
                case UNSHARE -> bank.get().byName.clear();
                case PUT_SUBCLASS -> accounts.put(1L, new Savings());
                case CATCH_PUT -> {
                    try {
                        accounts.put(1L, new Savings());
                    } catch (IllegalArgumentException e) {
                        return new Reply(accounts.size() + " rows: " + e.getMessage(), ROUNDED);
                    }
                }
                case REMOVE -> accounts.remove(1L);
                case PUT_HALF -> texts.put(1L, HALF);
                case CATCH_ON_OTHER_THREAD ->
                    CompletableFuture.runAsync(
                                    () -> Codec.utf8().encode(HALF), task -> new Thread(task, "other").start())
                            .exceptionally(ignored -> null)
                            .applyToEither(givenUp, _ -> true)
                            .join();
                case RETURN_PRECISE -> {
                    texts.put(1L, "applied");
                    return new Reply("", PRECISE);
                }
            }
            return new Reply("", ROUNDED);
        }

        @Override
        public void levelChanged(int from, int to) {
            accounts.put(1L, new Savings());
        }

        @Override
        protected Reply read(String query) {
            return new Reply(texts.get(1L).orElse(""), query.equals("precise") ? PRECISE : ROUNDED);
        }
    }

    @AutoClose
    private final Nodes nodes = new Nodes("c");

    private final CompletableFuture<Void> givenUp = new CompletableFuture<>();
    private RaftNode node;
    private TypedClient<Step, Reply, String, Reply> client;

    private void startAt(int level) throws Exception {
        node = nodes.start(nodes.builderAtLevelOne(1, 1).applicationLevels(1, 2).stateMachine(new Service(givenUp)));
        client = PROTOCOL.client(nodes.leader());
        await().ignoreExceptions().until(() -> activate(level).library() == level);
    }

    @Test
    void belowLevel7ASharedObjectIsReportedAndBlocksTheActivationUntilItIsGone() throws Exception {
        startAt(6);
        get(client.propose(Step.SHARE));

        snapshot();

        assertThat(losses()).singleElement().asString().contains("Bank.byName", "held twice");
        assertThat(node.health().ready()).isTrue();
        assertThatThrownBy(() -> activate(7)).hasMessageContainingAll("level 7", "Bank.byName", "held twice");
        assertThat(node.levels()).contains(new Levels(6, 1));

        get(client.propose(Step.UNSHARE));
        snapshot();

        assertThat(losses()).isEmpty();
        assertThat(activate(7)).isEqualTo(new Levels(7, 1));
    }

    @Test
    void theActivationFindsALossThatNoSnapshotHasMet() throws Exception {
        startAt(6);
        get(client.propose(Step.SHARE));

        assertThatThrownBy(() -> activate(7)).hasMessageContaining("Bank.byName");

        assertThat(node.snapshots().latest()).isEmpty();
    }

    @Test
    void fromLevel7ASharedObjectFailsTheSnapshot() throws Exception {
        startAt(7);
        get(client.propose(Step.SHARE));

        assertThatThrownBy(this::snapshot).hasStackTraceContaining("held twice");

        assertThat(node.snapshots().latest()).isEmpty();
    }

    @Test
    void belowLevel7ALossyRowIsStoredAndBlocksTheActivationUntilItIsRemoved() throws Exception {
        startAt(6);

        assertThat(get(client.propose(Step.CATCH_PUT)).text()).isEmpty();

        assertThat(losses()).singleElement().asString().contains("row 1 of table accounts");
        assertThatThrownBy(() -> activate(7)).hasMessageContaining("row 1 of table accounts");
        get(client.propose(Step.REMOVE));
        assertThat(activate(7)).isEqualTo(new Levels(7, 1));
        assertThat(losses()).isEmpty();
    }

    @Test
    void fromLevel7ALossyPutThrowsAndStoresNothing() throws Exception {
        startAt(7);

        assertThat(get(client.propose(Step.CATCH_PUT)).text()).startsWith("0 rows: row 1 of table accounts");

        assertThatThrownBy(() -> get(client.propose(Step.PUT_SUBCLASS))).hasStackTraceContaining("table accounts");
    }

    @Test
    void aChangeOfLevelStoresAndFlagsALossyRow() throws Exception {
        startAt(7);

        get(node.features().activate(new Levels(7, 2)));

        assertThatThrownBy(this::snapshot).hasStackTraceContaining("row 1 of table accounts");
        get(client.propose(Step.REMOVE));
        snapshot();
        assertThat(losses()).isEmpty();
    }

    @Test
    void halfASurrogatePairIsKeptFromLevel7() throws Exception {
        startAt(6);
        get(client.propose(Step.PUT_HALF));
        assertThat(losses()).singleElement().asString().contains("surrogate");

        activate(7);

        assertThat(get(client.read("")).text()).isEqualTo("photo ?");
        get(client.propose(Step.PUT_HALF));
        snapshot();
        assertThat(get(client.read("")).text()).isEqualTo(HALF);
    }

    @Test
    void belowLevel7ALossyResultKeepsItsBytes() throws Exception {
        startAt(6);

        assertThat(get(client.propose(Step.RETURN_PRECISE)).at()).isEqualTo(ROUNDED);
        assertThat(get(client.read("precise")).at()).isEqualTo(ROUNDED);
        assertThat(losses()).singleElement().asString().contains("Timestamp");
    }

    @Test
    void fromLevel7ALossyResultFailsOnlyItsCaller() throws Exception {
        startAt(7);

        assertThatThrownBy(() -> get(client.propose(Step.RETURN_PRECISE)))
                .hasStackTraceContaining("the command was applied, but its result's codec would lose data");
        assertThatThrownBy(() -> get(client.read("precise"))).hasStackTraceContaining("in at is a java.sql.Timestamp");

        assertThat(get(client.read("")).text()).isEqualTo("applied");
        assertThat(node.health().problems()).isEmpty();
    }

    @Test
    @Tag("long")
    void aCommandCannotHideThatOnlyAnotherThreadRefusesAValue() throws Exception {
        startAt(6);

        var command = client.propose(Step.CATCH_ON_OTHER_THREAD);

        try {
            await().untilAsserted(() -> assertThat(node.health().toString())
                    .contains("thread \"other\" waits for", "a value that its codec would change is encoded"));
            assertThat(command).isNotDone();
        } finally {
            givenUp.complete(null);
        }
    }

    private Levels activate(int library) throws Exception {
        return get(node.features().activate(new Levels(library, 1)));
    }

    private void snapshot() throws Exception {
        get(node.snapshots().covering(get(node.readIndex())));
    }

    private List<String> losses() {
        return node.health().problems().stream()
                .filter(problem -> problem.kind() == RaftHealth.Kind.LOSSY_VALUE)
                .map(RaftHealth.Problem::sentence)
                .toList();
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }
}
