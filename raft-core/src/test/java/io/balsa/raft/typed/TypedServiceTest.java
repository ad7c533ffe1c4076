package io.balsa.raft.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.raft.Applied;
import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.internal.node.LocalCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class TypedServiceTest {

    private static final Protocol<Long, Long, String, Long> PROTOCOL =
            new Protocol<>(Codec.int64(), Codec.int64(), Codec.utf8(), Codec.int64());

    private static final class Counter extends TypedStateMachine<Long, Long, String, Long> {

        final State<Long> total = state(0L, Codec.int64());

        Counter() {
            super(PROTOCOL);
        }

        @Override
        protected void check(Long amount) {
            if (amount < 0) {
                throw new IllegalArgumentException("negative amount");
            }
        }

        @Override
        protected Long execute(Long amount) {
            return total.set(Math.addExact(total.get(), amount));
        }

        @Override
        protected Long read(String divisor) {
            return total.get() / Long.parseLong(divisor);
        }
    }

    private final LocalCluster cluster = new LocalCluster(1);
    private final RaftNode node = cluster.builder(1, new Counter())
            .validator(command -> {
                if (command.getLong() == 13) {
                    throw new IllegalArgumentException("unlucky");
                }
            })
            .build();
    private final TypedClient<Long, Long, String, Long> client = PROTOCOL.client(node);

    @AfterEach
    void close() {
        node.close();
        cluster.close();
    }

    private void start() throws Exception {
        node.start();
        node.awaitLeader().get();
    }

    @Test
    void invalidRequestsFailAloneAndUnwrapped() throws Exception {
        start();

        assertThat(failureOf(client.propose(-1L))).hasMessage("invalid command: negative amount");
        assertThat(failureOf(client.propose(13L))).hasMessage("invalid command: unlucky");
        assertThat(failureOf(node.propose(new byte[9]))).hasMessage("invalid command: expected 8 bytes, not 9");
        assertThat(failureOf(client.read("0"))).isInstanceOf(ArithmeticException.class);
        assertThat(failureOf(node.query(ReadPolicy.LOCAL, new byte[] {-1}))).hasMessage("not UTF-8 text");
        assertThat(PROTOCOL.client(node, RaftSession.open(node.sessions()).get())
                        .propose(6L)
                        .get())
                .isEqualTo(6);
        assertThat(client.read("2").get()).isEqualTo(3);
    }

    @Test
    void anUndecodableResultDoesNotLookLikeARefusal() throws Exception {
        start();
        var mismatched = new Protocol<>(Codec.int64(), Codec.utf8(), Codec.utf8(), Codec.utf8()).client(node);

        assertThat(failureOf(mismatched.propose(255L))).hasMessageStartingWith("the request succeeded");
    }

    @Test
    void cancellationReachesTheRequest() {
        CompletableFuture<Applied> request = new CompletableFuture<>();

        PROTOCOL.client(new NodeChannel(node, command -> request, node::query))
                .propose(1L)
                .cancel(false);

        assertThat(request).isCancelled();
    }

    @Test
    void aSnapshotHoldsTheStateAtItsCapture() throws Exception {
        Counter source = new Counter();
        Counter target = new Counter();
        var bytes = new ByteArrayOutputStream();
        source.execute(5L);

        try (SnapshotWriter writer = source.snapshot().orElseThrow()) {
            source.execute(1L);
            writer.writeTo(bytes);
        }
        target.restore(new ByteArrayInputStream(bytes.toByteArray()));

        assertThatIOException().isThrownBy(() -> target.restore(InputStream.nullInputStream()));
        assertThat(target.total.get()).isEqualTo(5);
    }

    @Test
    void aPlainObjectIsCopiedAndReplacedByARestore() throws Exception {
        AtomicLong initial = new AtomicLong();
        Codec<Long> numbers = Codec.int64();
        Codec<AtomicLong> codec =
                Codec.of(total -> numbers.encode(total.get()), bytes -> new AtomicLong(numbers.decode(bytes)));
        var machine = PROTOCOL.stateMachine(initial, codec, AtomicLong::addAndGet, (total, query) -> total.get());

        assertThat(machine.execute(2L)).isEqualTo(2);
        machine.restore(new ByteArrayInputStream(numbers.encode(7L)));

        assertThat(machine.read("")).isEqualTo(7);
        assertThat(initial).hasValue(0);
    }

    @Test
    void aListenerMayWaitForTheNodeAndCloseWaitsForTheListener() throws Exception {
        BlockingQueue<Long> totals = new LinkedBlockingQueue<>();
        node.onLeadership(new LeadershipListener() {
            @Override
            public void leadershipGained(long term) {
                totals.add(client.proposeInTerm(term, 2L).join());
            }

            @Override
            public void leadershipLost(long term) {
                totals.add(client.read("2").join());
            }
        });
        start();
        assertThat(totals.take()).isEqualTo(2);

        node.close();

        assertThat(totals).containsExactly(1L);
    }

    private static Throwable failureOf(CompletableFuture<?> request) throws Exception {
        return request.handle((value, failure) -> failure).get();
    }
}
