package io.balsa.raft.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.fixtures.RecordingSubscriber;
import io.balsa.raft.internal.node.LocalCluster;
import io.balsa.raft.internal.node.SteppedNode;
import io.balsa.raft.storage.StorageException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@DisplayName("FollowLifecycleTest: A follow of a local node")
final class FollowLifecycleTest {

    private static final String ENDED = "A follow has ended";
    private static final Protocol<Long, Long, String, Long> PROTOCOL =
            new Protocol<>(Codec.int64(), Codec.int64(), Codec.utf8(), Codec.int64());

    private static final class Register extends TypedStateMachine<Long, Long, String, Long> {
        private final State<Long> value = state(0L, Codec.int64());

        Register() {
            super(PROTOCOL);
        }

        @Override
        protected Long execute(Long next) {
            if (next == 13) {
                throw new InternalError("unlucky");
            }
            return value.set(next);
        }

        @Override
        protected Long read(String query) {
            return value.get();
        }
    }

    private final CapturedLog log = CapturedLog.ofWarnings();
    private final List<Long> seen = new CopyOnWriteArrayList<>();
    private final LocalCluster cluster = new LocalCluster(1);
    private final RaftNode node = cluster.builder(1, new Register()).build();
    private final TypedClient<Long, Long, String, Long> client = PROTOCOL.client(node);

    @AfterEach
    void close() {
        node.close();
        cluster.close();
        log.close();
    }

    @Test
    void waitsForTheStartAsAwaitDoes() throws Exception {
        var following = follow(client);
        var waiting = client.await("value", value -> value == 5);

        start();
        client.propose(5L).get();

        assertThat(waiting.get()).isEqualTo(5);
        await().until(() -> seen.contains(5L));
        assertThat(following).isNotDone();
    }

    @Test
    void differsFromAPublisherWhichFailsBeforeTheStart() {
        RecordingSubscriber<Long> subscriber = new RecordingSubscriber<>();
        client.watch("value", Runnable::run, delay -> new CompletableFuture<>()).subscribe(subscriber);

        subscriber.subscription().request(1);

        assertThat(subscriber.errors).singleElement().isInstanceOf(NodeStoppedException.class);
    }

    @Test
    void endsQuietlyIfTheNodeIsClosedBeforeItsStart() {
        var following = follow(client);

        node.close();

        assertThatThrownBy(following::get)
                .cause()
                .isInstanceOf(NodeStoppedException.class)
                .hasMessage("the node is closed");
        assertThat(log.containing(ENDED)).isEmpty();
    }

    @Test
    void endsQuietlyIfTheRunningNodeIsClosed() throws Exception {
        start();
        var following = follow(client);
        await().until(() -> !seen.isEmpty());

        node.close();

        assertThatThrownBy(following::get).hasCauseInstanceOf(NodeStoppedException.class);
        assertThat(log.containing(ENDED)).isEmpty();
    }

    @Test
    void endsQuietlyIfItsCallerEndsIt() {
        follow(client).cancel(false);
        follow(client).completeExceptionally(new TimeoutException());

        assertThat(log.containing(ENDED)).isEmpty();
    }

    @Test
    void endsAndLogsWhyIfTheStartFails() {
        try (SteppedNode broken = new SteppedNode(1)) {
            var following = follow(PROTOCOL.client(broken.node));
            broken.storage.fail("open");

            assertThatThrownBy(broken::start).isInstanceOf(StorageException.class);

            assertThatThrownBy(following::get).hasCauseInstanceOf(NodeStoppedException.class);
            await().untilAsserted(() ->
                    assertThat(log.containing(ENDED)).singleElement().asString().contains("StorageException"));
        }
    }

    @Test
    void logsWhyItsNodeHasFailed() throws Exception {
        start();
        var following = follow(client);
        await().until(() -> !seen.isEmpty());

        var _ = client.propose(13L);

        assertThatThrownBy(following::get).hasCauseInstanceOf(NodeStoppedException.class);
        await().untilAsserted(() ->
                assertThat(log.containing(ENDED)).singleElement().asString().contains("unlucky"));
        assertThat(log.withStack()).isNotEmpty().noneMatch(line -> line.contains(ENDED));
    }

    @Test
    void logsThatItsConsumerThrew() throws Exception {
        start();

        var following = client.follow("value", value -> {
            throw new IllegalStateException("a faulty consumer");
        });

        assertThatThrownBy(following::get).hasRootCauseMessage("a faulty consumer");
        assertThat(log.containing(ENDED))
                .singleElement()
                .asString()
                .contains("FollowLifecycleTest", "a faulty consumer");
    }

    private void start() throws Exception {
        node.start();
        node.awaitLeader().get();
    }

    /** The direct executor has handled a refusal when this returns. */
    private CompletableFuture<Void> follow(TypedClient<Long, Long, String, Long> source) {
        return source.follow("value", Runnable::run, seen::add);
    }
}
