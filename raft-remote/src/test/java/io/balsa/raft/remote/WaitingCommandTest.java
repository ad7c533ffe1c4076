package io.balsa.raft.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.ReplyDecoder;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A remote command waits behind local commands, which the test lets through one by one. */
@Timeout(60)
@Tag("long")
class WaitingCommandTest {
    private static final int WAIT_MILLIS = 1000;
    private static final int LOCAL_COMMANDS = 1000;

    private final Semaphore permits = new Semaphore(0);
    private RaftNode node;
    private RaftEndpoint endpoint;

    @BeforeEach
    void start() {
        node = RaftNode.builder()
                .cluster("queue")
                .id(1)
                .member(1, "n1")
                .config(RaftConfig.builder()
                        .electionTimeout(Timeouts.ABOVE_PAUSES)
                        .build())
                .storage(new MemoryStorage())
                .transport(new LocalNetwork(1).transport())
                .stateMachine(command -> {
                    permits.acquireUninterruptibly();
                    return new byte[0];
                })
                .build();
        node.start();
        node.awaitLeader().join();
        node.barrier().join();
        endpoint = RaftEndpoint.builder(node).start();
        IntStream.range(0, LOCAL_COMMANDS).forEach(i -> {
            var _ = node.propose(new byte[1]);
        });
    }

    @AfterEach
    void stop() {
        permits.release(LOCAL_COMMANDS);
        endpoint.close();
        node.close();
    }

    @Test
    void keepsItsPlaceWhileTheNodeMakesProgress() {
        CompletableFuture<List<Reply.Status>> replies =
                post((int) Timeouts.ABOVE_PAUSES.toMillis(), /* patienceMillis= */ 60_000);

        await().pollInterval(Duration.ofMillis(100))
                .during(Timeouts.ABOVE_PAUSES.plusSeconds(2))
                .until(() -> step() && !replies.isDone());
        permits.release(LOCAL_COMMANDS);

        assertThat(replies.join()).containsExactly(Reply.Status.OK);
    }

    @Test
    void keepsItsPlaceDuringALongCommandOfTheLeader() {
        CompletableFuture<List<Reply.Status>> replies = post(/* patienceMillis= */ 60_000);

        await().during(Duration.ofMillis(WAIT_MILLIS * 5 / 2)).until(() -> !replies.isDone());
        permits.release(LOCAL_COMMANDS);

        assertThat(replies.join()).containsExactly(Reply.Status.OK);
    }

    @Test
    void endsWithoutAResultOnceTheNodeStallsBeyondTheClientsPatience() {
        assertThat(post(/* patienceMillis= */ WAIT_MILLIS * 3 / 2).join()).isEmpty();
    }

    @Test
    void endsInTimeIfTheRequestStatesNoPatience() {
        CompletableFuture<List<Reply.Status>> replies = post(/* patienceMillis= */ 0);

        await().pollInterval(Duration.ofMillis(20)).until(() -> step() && replies.isDone());

        assertThat(replies.join()).isEmpty();
    }

    @Test
    void endsWithItsAttemptAtAFollowerThatAppliesEntriesButLags() {
        Semaphore slow = new Semaphore(0);
        AtomicLong slowId = new AtomicLong();
        try (Nodes nodes = new Nodes("queue").config(config -> config.forwardProposals(true))) {
            IntStream.rangeClosed(1, 3)
                    .forEach(id -> nodes.start(nodes.builder(id, 3).stateMachine(command -> {
                        slow.acquireUninterruptibly(id == slowId.get() ? 1 : 0);
                        return new byte[0];
                    })));
            await().until(() ->
                    nodes.all().stream().allMatch(each -> each.health().ready()));
            RaftNode leader = nodes.leader();
            slowId.set(leader.identity().node().value() % 3 + 1);
            endpoint.close();
            endpoint = RaftEndpoint.builder(nodes.get(slowId.get())).start();
            CompletableFuture.allOf(IntStream.range(0, 150)
                            .mapToObj(i -> leader.propose(new byte[1]))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();

            CompletableFuture<List<Reply.Status>> replies = post(/* patienceMillis= */ 60_000);
            await().pollInterval(Duration.ofMillis(25)).until(() -> {
                slow.release();
                return replies.isDone();
            });
            slow.release(LOCAL_COMMANDS);

            assertThat(replies.join()).isEmpty();
        }
    }

    private boolean step() {
        permits.release();
        return true;
    }

    private CompletableFuture<List<Reply.Status>> post(int patienceMillis) {
        return post(WAIT_MILLIS, patienceMillis);
    }

    private CompletableFuture<List<Reply.Status>> post(int waitMillis, int patienceMillis) {
        Item item = new Item(Item.Kind.SESSION, 0, 0, new SessionRequest.KeepAlive(1, 0).encode());
        byte[] batch = new Batch("queue", waitMillis, 0, List.of(item)).encode();
        return CompletableFuture.supplyAsync(() -> statusesOf(batch, patienceMillis));
    }

    private List<Reply.Status> statusesOf(byte[] batch, int patienceMillis) {
        try {
            HttpURLConnection connection = (HttpURLConnection)
                    URI.create(endpoint.uri() + Batch.PATH).toURL().openConnection();
            if (patienceMillis > 0) {
                connection.setRequestProperty(Batch.PATIENCE_HEADER, Integer.toString(patienceMillis));
            }
            connection.setDoOutput(true);
            connection.getOutputStream().write(batch);
            try (InputStream in = connection.getInputStream()) {
                return new ReplyDecoder()
                        .accept(ByteBuffer.wrap(in.readAllBytes())).stream()
                                .map(Reply::status)
                                .filter(status -> status != Reply.Status.DIRECTORY)
                                .toList();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
