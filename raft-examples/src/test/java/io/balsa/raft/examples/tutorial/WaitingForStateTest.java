package io.balsa.raft.examples.tutorial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.fixtures.RecordingSubscriber;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.TypedClient;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@code await} and {@code follow} on each kind of channel. */
@Tag("long")
class WaitingForStateTest {

    private static final Protocol<Long, Long, String, Long> PROTOCOL =
            new Protocol<>(Codec.int64(), Codec.int64(), Codec.utf8(), Codec.int64());

    /** Decodes the answer 0 as null, as a JSON codec does with a missing value. */
    private static final Protocol<Long, Long, String, Long> ZERO_IS_NULL =
            new Protocol<>(Codec.int64(), Codec.int64(), Codec.utf8(), Codec.of(Codec.int64()::encode, bytes -> {
                Long value = Codec.int64().decode(bytes);
                return value == 0 ? null : value;
            }));

    enum Channel {
        NODE,
        REMOTE,
        CLUSTER
    }

    final class Register extends TypedStateMachine<Long, Long, String, Long> {
        private final State<Long> value = state(0L, Codec.int64());

        Register() {
            super(PROTOCOL);
        }

        @Override
        protected Long execute(Long next) {
            return value.set(next);
        }

        @Override
        protected Long read(String query) {
            queries.add(query);
            if (query.equals("faulty")) {
                throw new UncheckedIOException(new IOException("a faulty query"));
            }
            return value.get();
        }
    }

    private final List<String> queries = new CopyOnWriteArrayList<>();
    private final List<Long> seen = new CopyOnWriteArrayList<>();
    private final Deque<Runnable> closers = new ArrayDeque<>();

    @RegisterExtension
    final RaftCluster<Register> cluster = RaftCluster.of(1, Register::new);

    @AfterEach
    void closeClients() {
        closers.forEach(Runnable::run);
    }

    @ParameterizedTest
    @EnumSource
    void awaitSeesAConditionThatHoldsAgain(Channel channel) throws Exception {
        var register = client(channel);
        var first = register.await("value", value -> seen.add(value) && value == 1);
        await().until(() -> seen.contains(0L));
        set(1);
        assertThat(first.get()).isOne();

        set(0);
        set(1);

        assertThat(register.await("value", value -> value == 1).get()).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void awaitAndFollowPassOnANullAnswer(Channel channel) throws Exception {
        var register = client(channel, ZERO_IS_NULL);
        assertThat(register.await("value", Objects::isNull).get()).isNull();
        var present = register.await("value", Objects::nonNull);
        var following = register.follow("value", seen::add);
        await().until(() -> !seen.isEmpty());

        set(1);

        assertThat(present.get()).isOne();
        await().untilAsserted(() -> assertThat(seen).containsExactly(null, 1L));
        following.cancel(false);
    }

    @ParameterizedTest
    @EnumSource
    void publisherFailsOnANullAnswer(Channel channel) {
        RecordingSubscriber<Long> subscriber = new RecordingSubscriber<>();
        client(channel, ZERO_IS_NULL)
                .watch("value", Runnable::run, delay -> new CompletableFuture<>())
                .subscribe(subscriber);

        subscriber.subscription().request(1);

        await().until(() -> !subscriber.errors.isEmpty());
        assertThat(subscriber.errors.get(0))
                .isInstanceOf(IllegalStateException.class)
                .cause()
                .hasMessageContaining("use follow");
    }

    @ParameterizedTest
    @EnumSource
    void faultyQueryIsNotRetried(Channel channel) {
        var following = client(channel).follow("faulty", seen::add);

        assertThatThrownBy(following::get).hasMessageContaining("a faulty query");
        assertThat(queries).containsExactly("faulty");
    }

    @ParameterizedTest
    @EnumSource
    void cancellationLeavesNoReadOnTheNode(Channel channel) {
        var following = client(channel).follow("cancelled", seen::add);
        await().until(() -> queries.size() >= 2);

        following.cancel(false);

        await().during(Duration.ofMillis(500)).until(() -> {
            set(0); // a parked query is evaluated after each entry
            return !queries.removeIf("cancelled"::equals);
        });
    }

    @Test
    void clusterIsFollowedThroughARestart() {
        var register = client(Channel.CLUSTER);
        cluster.kill(1);
        var following = register.follow("value", seen::add);
        register.follow("cancelled", seen::add).cancel(false);

        cluster.restart(1);
        set(7);

        await().until(() -> seen.contains(7L));
        assertThat(following).isNotDone();
        assertThat(queries).doesNotContain("cancelled");
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE", "REMOTE"})
    void closingEndsTheWait(Channel channel) {
        var following = client(channel).follow("value", seen::add);
        await().until(() -> !seen.isEmpty());

        closeClients();
        cluster.kill(1);

        assertThatThrownBy(following::get).hasCauseInstanceOf(NodeStoppedException.class);
    }

    @Test
    void consumerFailsOnItsOwnExecutor() {
        var following = client(Channel.NODE).follow("value", task -> new Thread(task, "own").start(), value -> {
            throw new IllegalStateException(Thread.currentThread().getName());
        });

        assertThatThrownBy(following::get).hasRootCauseMessage("own");
    }

    @Test
    void applyThreadCannotWaitForItself() {
        var register = client(Channel.NODE);

        CompletableFuture<Long> read = cluster.node(1)
                .read(
                        ReadPolicy.LOCAL,
                        () -> register.await("value", value -> true).join());

        assertThatThrownBy(read::get).hasMessageContaining("would never end");
    }

    private void set(long value) {
        PROTOCOL.client(cluster).propose(value).join();
    }

    private TypedClient<Long, Long, String, Long> client(Channel channel) {
        return client(channel, PROTOCOL);
    }

    private TypedClient<Long, Long, String, Long> client(Channel channel, Protocol<Long, Long, String, Long> protocol) {
        return switch (channel) {
            case NODE -> protocol.client(cluster.node(1));
            case CLUSTER -> protocol.client(cluster);
            case REMOTE -> {
                RaftEndpoint endpoint = RaftEndpoint.builder(cluster.node(1)).start();
                closers.push(endpoint::close);
                RaftClient client = RaftClient.of("test", endpoint.uri().toString());
                closers.push(client::close);
                yield client.typed(protocol);
            }
        };
    }
}
