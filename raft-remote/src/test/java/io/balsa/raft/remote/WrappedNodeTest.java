package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.PollingOnlyException;
import io.balsa.raft.internal.shared.access.WatchDigest;
import io.balsa.raft.remote.admin.json.StatusJson;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An endpoint that serves a proxy of a node, such as a dependency injection container provides. */
@Timeout(60)
class WrappedNodeTest {

    private static final Duration LONG = Duration.ofMinutes(1);

    /** Applies {@code key=value}, and answers a key with its value. Any other command throws an error, which stops the node. */
    private static final class Values implements StateMachine, QueryHandler {
        private final Map<String, String> values = new HashMap<>();

        @Override
        public byte[] apply(Command command) {
            String[] parts = text(command.data()).split("=", -1);
            if (parts.length != 2) {
                throw new LinkageError("poison");
            }
            values.put(parts[0], parts[1]);
            return new byte[0];
        }

        @Override
        public byte[] query(byte[] key) {
            return bytes(values.getOrDefault(text(key), ""));
        }
    }

    private final Resources resources = new Resources();
    private final Values values = new Values();
    private final AtomicInteger reads = new AtomicInteger();
    private RaftNode node;

    @BeforeEach
    void start() {
        Nodes nodes = resources.own(new Nodes("values"));
        node = nodes.start(nodes.builder(1, 1).stateMachine(values));
        await().ignoreExceptions().until(() -> node.propose(bytes("a=1")).get().index() > 0);
    }

    @AfterEach
    void stop() throws Exception {
        resources.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWatchParksAtTheNodeAndTheWrapperSeesEachRead(boolean hasOwnHandler) throws Exception {
        RaftEndpoint.Builder endpoint = RaftEndpoint.builder(wrapper(key -> key, answer -> answer));
        if (hasOwnHandler) {
            endpoint.queries((group, query) -> values.query(query));
        }
        var watch = connect(endpoint).awaitChange(bytes("a"), bytes("1"), LONG);
        awaitWatches(1);
        int before = reads.get();

        node.propose(bytes("a=2")).get();

        assertThat(text(watch.get())).isEqualTo("2");
        assertThat(before).isPositive();
        assertThat(reads).hasValueGreaterThan(before);
    }

    @Test
    void aChangedAnswerPassesThroughTheWrapper() throws Exception {
        RaftNode redacting = wrapper(key -> key, answer -> answer.replace("secret", "hidden"));
        var watch = connect(RaftEndpoint.builder(redacting)).awaitChange(bytes("a"), bytes("1"), LONG);
        awaitWatches(1);

        node.propose(bytes("a=secret")).get();

        assertThat(text(watch.get())).isEqualTo("hidden");
    }

    @Test
    void aWrapperThatChangesAnswersIsPolled() throws Exception {
        RaftNode marking = wrapper(key -> key, answer -> answer + "!");
        var watch = connect(RaftEndpoint.builder(marking)).awaitChange(bytes("a"), bytes("1!"), LONG);
        await().until(() -> reads.get() > 2);

        node.propose(bytes("a=2")).get();

        assertThat(text(watch.get())).isEqualTo("2!");
        assertThat(node.health().problems()).isEmpty();
    }

    @Test
    void aWrapperThatChangesQueriesIsPolledThoughBothAnswersAreEqual() {
        NodeAccess tenant = NodeAccess.of(wrapper(key -> "tenant/" + key, answer -> answer));

        var watch = tenant.awaitDigestChange(Optional.empty(), bytes("b"), WatchDigest.of(bytes("")), LONG);

        assertThatThrownBy(watch::get).hasMessageContaining("only polling");
    }

    @Test
    void aCancelledWatchLeavesTheNode() {
        NodeAccess watches = NodeAccess.of(wrapper(key -> key, answer -> answer));
        var watch = watches.awaitDigestChange(Optional.empty(), bytes("a"), WatchDigest.of(bytes("1")), LONG);
        awaitWatches(1);

        watch.cancel(false);

        awaitWatches(0);
    }

    @Test
    void theHealthReportDescribesThePoisonCommand() {
        var _ = node.propose(bytes("poison"));
        await().until(() -> node.terminated().isDone());

        assertThat(StatusJson.applyFacts(wrapper(key -> key, answer -> answer)))
                .containsKey("applyFailure")
                .isEqualTo(StatusJson.applyFacts(node));
    }

    @Test
    void anotherImplementationHasNoInternals() {
        RaftNode stub = proxy((self, method, arguments) -> {
            throw new UnsupportedOperationException();
        });

        assertThat(NodeAccess.of(stub).holdsWatches()).isFalse();
        assertThat(StatusJson.applyFacts(stub)).isEmpty();
        assertThat(NodeAccess.of(stub).profile()).isEmpty();
        assertThat(NodeAccess.of(stub).onlyAwaitsLeader(1)).isFalse();
        assertThat(NodeAccess.of(stub).awaitDigestChange(Optional.empty(), bytes("a"), WatchDigest.of(bytes("")), LONG))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(PollingOnlyException.class);
    }

    @Test
    void theReportsComeFromTheNodeBehindNestedWrappers() {
        RaftNode inner = wrapper(key -> key, answer -> answer);
        NodeAccess access = NodeAccess.of(proxy((self, method, arguments) -> method.invoke(inner, arguments)));

        assertThat(access.holdsWatches()).isTrue();
        assertThat(access.profile()).isPresent().isEqualTo(NodeAccess.of(node).profile());
        assertThat(access.stateMeter())
                .isPresent()
                .isEqualTo(NodeAccess.of(node).stateMeter());
        assertThat(access.diagnosis()).isPresent();
    }

    @Test
    void aForwardingClassSeesTheRequestsAndKeepsEveryFeature() throws Exception {
        List<String> calls = new CopyOnWriteArrayList<>();
        RaftNode forwarding = new ForwardingNode(node, calls);
        RemoteGroup group = connect(RaftEndpoint.builder(forwarding));
        var watch = group.awaitChange(bytes("a"), bytes("1"), LONG);
        awaitWatches(1);

        group.propose(bytes("a=2")).get();

        assertThat(text(watch.get())).isEqualTo("2");
        assertThat(calls).contains("sessions", "query");
        assertThat(NodeAccess.of(forwarding).profile())
                .isPresent()
                .isEqualTo(NodeAccess.of(node).profile());
    }

    /** Forwards every method, counts the reads, and changes the encoded queries and their answers. */
    private RaftNode wrapper(UnaryOperator<String> queries, UnaryOperator<String> answers) {
        return proxy((self, method, arguments) -> {
            if (method.getName().matches("read|query")) {
                reads.incrementAndGet();
            }
            if (!method.getName().equals("query")) {
                return method.invoke(node, arguments);
            }
            int last = arguments.length - 1;
            arguments[last] = bytes(queries.apply(text((byte[]) arguments[last])));
            return ((CompletableFuture<?>) method.invoke(node, arguments))
                    .thenApply(answer -> bytes(answers.apply(text((byte[]) answer))));
        });
    }

    private static RaftNode proxy(InvocationHandler handler) {
        return (RaftNode)
                Proxy.newProxyInstance(RaftNode.class.getClassLoader(), new Class<?>[] {RaftNode.class}, handler);
    }

    private RemoteGroup connect(RaftEndpoint.Builder builder) {
        RaftEndpoint endpoint = resources.own(builder.listen("127.0.0.1:0").start());
        return resources.own(RaftClient.of("values", endpoint.uri().toString())).group(0);
    }

    /** A watch counts as a pending read, and so does the read before it, which a barrier outlasts. */
    private void awaitWatches(int count) {
        await().until(() -> {
            boolean before = node.metrics().queues().reads() == count;
            node.barrier().get();
            return before && node.metrics().queues().reads() == count;
        });
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }
}
