package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.LocalCluster.applied;
import static io.balsa.raft.internal.node.LocalCluster.get;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.internal.feature.watch.Watch;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.WatchDigest;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("WatchesTest: A watch on real nodes")
class WatchesTest {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Protocol<String, String, String, String> TEXT =
            new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8());

    @AutoClose
    private LocalCluster cluster;

    /** Starts a single node, whose queries return the number of commands. */
    private RaftNode single() {
        cluster = new LocalCluster(1).startAll();
        return cluster.node(cluster.awaitServingLeader());
    }

    private static CompletableFuture<byte[]> parked(RaftNode node, String known) {
        CompletableFuture<byte[]> watch = node.awaitChange(bytes("q"), bytes(known), HOUR);
        await().until(((Watch<byte[]>) watch)::isParked);
        return watch;
    }

    /** Completes with the subscription's error; cancelling it ends the subscription. */
    private static CompletableFuture<Throwable> subscribe(RaftNode node, String query, Consumer<String> action) {
        CompletableFuture<Throwable> error = new CompletableFuture<>();
        TEXT.client(node).watch(query).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                var _ = error.whenComplete((value, failure) -> subscription.cancel());
                subscription.request(Long.MAX_VALUE);
            }

            @Override
            public void onNext(String value) {
                action.accept(value);
            }

            @Override
            public void onError(Throwable failure) {
                error.complete(failure);
            }

            @Override
            public void onComplete() {
                error.complete(new AssertionError("completed"));
            }
        });
        return error;
    }

    @Test
    @DisplayName("ends at once with the query's exception, even if that looks like a network failure")
    void queryThrowsIo() throws Exception {
        cluster = new LocalCluster(1);
        UncheckedIOException thrown = new UncheckedIOException(new IOException("a stored document is malformed"));
        StateMachine failing = TEXT.stateMachine("", Codec.utf8(), (state, command) -> "", (state, query) -> {
            throw thrown;
        });
        try (RaftNode node = cluster.builder(1, failing).build()) {
            node.start();

            assertThat(get(subscribe(node, "q", value -> {}))).isSameAs(thrown);
        }
    }

    @Test
    @DisplayName("follows a follower's state across the loss of the leader, without going back")
    @Tag("long")
    void failover() throws Exception {
        cluster = new LocalCluster(3).startAll();
        int leader = cluster.awaitServingLeader();
        List<Integer> seen = new CopyOnWriteArrayList<>();
        var error = subscribe(cluster.node(leader % 3 + 1), "q", value -> seen.add(Integer.valueOf(value)));

        write(50);
        cluster.stop(leader);
        int last = write(50);

        await().until(() -> seen.contains(last));
        assertThat(seen).isSorted().doesNotHaveDuplicates();
        assertThat(error).isNotDone();
    }

    /** Returns the number of commands afterwards. On a busy machine the leader may change, and a command is then repeated. */
    private int write(int commands) throws Exception {
        int count = 0;
        for (int left = commands; left > 0; ) {
            RaftNode leader = cluster.node(cluster.leader().orElseGet(cluster::awaitServingLeader));
            try {
                count = Integer.parseInt(new String(applied(leader, "c").result(), UTF_8));
                left--;
            } catch (ExecutionException e) {
                assertThat(e).cause().isInstanceOfAny(NotLeaderException.class, OutcomeUnknownException.class);
            }
        }
        return count;
    }

    @Test
    @DisplayName("sees a change that arrives as a snapshot")
    @Tag("long")
    void restored() throws Exception {
        cluster = new LocalCluster(3)
                .config(RaftConfig.builder()
                        .electionTimeout(Timeouts.ABOVE_PAUSES)
                        .heartbeatInterval(Duration.ofMillis(50))
                        .snapshots(SnapshotConfig.builder().trailingEntries(0).build())
                        .build())
                .startAll();
        int leader = cluster.awaitServingLeader();
        RaftNode follower = cluster.node(leader % 3 + 1);
        get(follower.awaitLeader());
        CompletableFuture<byte[]> watch = parked(follower, "0");
        cluster.network().partition(Set.of(NodeId.of(leader % 3 + 1)));
        await().until(() -> follower.status().leader().isEmpty());
        applied(cluster.node(leader), "c");
        get(cluster.node(leader).snapshots().trigger());

        cluster.network().heal();

        assertThat(get(watch)).isEqualTo(bytes("1"));
        assertThat(follower.metrics().snapshots().received()).isPositive();
    }

    @Test
    @DisplayName("returns the unchanged answer of an idle node after the longest wait")
    void idle() throws Exception {
        RaftNode node = single();

        assertThat(get(node.awaitChange(bytes("q"), bytes("0"), Duration.ofMillis(50))))
                .isEqualTo(bytes("0"));
    }

    @Test
    @DisplayName("gives each caller its own array")
    @Tag("long")
    void ownArray() throws Exception {
        RaftNode node = single();
        CompletableFuture<byte[]> first = parked(node, "0");
        CompletableFuture<byte[]> second = parked(node, "0");

        applied(node, "c");

        assertThat(get(first)).isEqualTo(get(second)).isNotSameAs(get(second));
    }

    @Test
    @DisplayName("keeps equal queries of different handlers apart")
    void handlers() throws Exception {
        NodeAccess node = NodeAccess.of(single());
        QueryHandler other = query -> bytes("other");
        byte[] known = WatchDigest.of(bytes("0"));

        var own = node.awaitDigestChange(Optional.empty(), bytes("q"), known, Duration.ofMillis(50));
        var foreign = node.awaitDigestChange(Optional.of(other), bytes("q"), known, HOUR);

        assertThat(get(own)).isEmpty();
        assertThat(get(foreign)).contains(bytes("other"));
    }

    @Test
    @DisplayName(
            "delays neither commands nor other subscribers if its subscriber blocks, and then skips to the last answer")
    @Tag("long")
    void blocked() throws Exception {
        RaftNode node = single();
        CompletableFuture<Void> gate = new CompletableFuture<>();
        List<String> slow = new CopyOnWriteArrayList<>();
        List<String> fast = new CopyOnWriteArrayList<>();
        var _ = subscribe(node, "q", value -> {
            slow.add(value);
            gate.join();
        });
        var unusedToo = subscribe(node, "q", fast::add);

        try {
            await().until(() -> !slow.isEmpty());
            for (int i = 0; i < 10; i++) {
                applied(node, "c");
            }
            await().until(() -> fast.contains("10"));
        } finally {
            gate.complete(null);
        }

        await().until(() -> slow.equals(List.of("0", "10")));
    }

    @Tag("long")
    @Test
    @DisplayName("is one of ten thousand with the default settings, whose slots all return")
    void tenThousand() throws Exception {
        RaftNode node = single();
        List<CompletableFuture<Void>> changes = new ArrayList<>();
        List<CompletableFuture<Throwable>> errors = new ArrayList<>();
        IntStream.range(0, 10_000).forEach(i -> {
            CompletableFuture<Void> changed = new CompletableFuture<>();
            changes.add(changed);
            errors.add(subscribe(node, "q" + i % 5000, value -> {
                if (value.equals("1")) {
                    changed.complete(null);
                }
            }));
        });
        await().until(() -> node.metrics().queues().reads() == 10_000);

        applied(node, "c");
        get(CompletableFuture.allOf(changes.toArray(CompletableFuture<?>[]::new)));

        assertThat(errors).allMatch(error -> error.cancel(false));
        await().until(() -> node.metrics().queues().reads() == 0);
    }

    @Test
    @DisplayName("fails when its node closes")
    void closed() throws Exception {
        RaftNode node = single();
        CompletableFuture<byte[]> watch = parked(node, "0");
        CompletableFuture<Throwable> error = subscribe(node, "q", value -> {});

        node.close();

        assertThat(SteppedNode.failureOf(watch)).isInstanceOf(NodeStoppedException.class);
        assertThat(get(error)).isInstanceOf(NodeStoppedException.class);
    }

    @Test
    @DisplayName("is refused if its query or wait is too long")
    void limits() {
        RaftNode node = single();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.awaitChange(bytes("q"), bytes("0"), HOUR.plusNanos(1)));
        assertThatThrownBy(node.awaitChange(new byte[WatchDigest.MAX_QUERY_BYTES + 1], bytes("0"), HOUR)::join)
                .hasCauseInstanceOf(ProposalRefusedException.class)
                .hasMessageContaining("exceeds the limit of 65536");
        assertThat(node.metrics().commands().refused()).containsEntry("TOO_LARGE", 1L);
    }
}
