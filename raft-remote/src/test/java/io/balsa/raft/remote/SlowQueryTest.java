package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.ReplyDecoder;
import io.balsa.raft.remote.protocol.Withdrawal;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every query holds the apply thread until the test releases it. */
@Timeout(60)
class SlowQueryTest {

    private static final int WAIT_MILLIS = (int) Timeouts.ABOVE_PAUSES.toMillis();

    private final List<String> ran = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final CompletableFuture<Void> releaseLate = new CompletableFuture<>();
    private RaftNode node;
    private RaftEndpoint endpoint;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        node = Account.startAlone(directory);
        node.barrier().join();
        endpoint = RaftEndpoint.builder(node)
                .queries((group, query) -> {
                    ran.add(new String(query, UTF_8));
                    (new String(query, UTF_8).startsWith("late") ? releaseLate : release).join();
                    return query;
                })
                .start();
    }

    @AfterEach
    void stop() {
        releaseLate.complete(null);
        release.complete(null);
        endpoint.close();
        node.close();
    }

    @Test
    @Tag("long")
    void aRunningQueryOutlastsTheWaitWhileTheRestOfItsBatchDoesNot() throws IOException {
        List<Reply> replies = new ArrayList<>();
        ReplyDecoder decoder = new ReplyDecoder();

        try (InputStream response =
                post(new Batch(Account.CLUSTER, WAIT_MILLIS, 0, List.of(read("slow"), read("queued"))))) {
            readUntil(response, decoder, replies, reply -> reply.status() == Reply.Status.UNAVAILABLE);
            readUntil(response, decoder, replies, reply -> reply.status() == Reply.Status.DIRECTORY);
            release.complete(null);
            readUntil(response, decoder, replies, reply -> reply.status() == Reply.Status.OK);
        }
        node.barrier().join();

        assertThat(replies)
                .filteredOn(reply -> reply.status() != Reply.Status.DIRECTORY)
                .extracting(reply -> reply.item() + " " + reply.status())
                .containsExactly("1 UNAVAILABLE", "0 OK");
        assertThat(ran).containsExactly("slow");
    }

    @Test
    @Tag("long")
    void aClientWaitsForItsRunningQueryBeyondTheAttemptTimeout() {
        try (RaftClient client = client(Timeouts.ABOVE_PAUSES)) {
            var read = client.group(0).read(ReadPolicy.LINEARIZABLE, "slow".getBytes(UTF_8));
            await().until(() -> !ran.isEmpty());

            await().during(Timeouts.ABOVE_PAUSES.plusSeconds(1)).until(() -> !read.isDone());
            release.complete(null);

            assertThat(read.join()).asString().isEqualTo("slow");
            assertThat(ran).containsExactly("slow");
        }
    }

    @Test
    @Tag("long")
    void aTimeoutSaysThatTheEndpointWasRunningTheQuery() {
        try (RaftClient client = RaftClient.builder()
                .cluster(Account.CLUSTER)
                .seeds(endpoint.uri().toString())
                .timeout(Timeouts.ABOVE_PAUSES)
                .build()) {
            var read = client.group(0).read(ReadPolicy.LOCAL, "slow".getBytes(UTF_8));

            assertThatThrownBy(read::join).hasMessageContaining(endpoint.uri() + " was still running the query");
        }
    }

    @Test
    @Tag("long")
    void aQueryWhoseCallerHasGoneDoesNotRun() {
        try (RaftClient client = client(Duration.ofSeconds(60));
                RaftClient closing = client(Duration.ofSeconds(60))) {
            var slow = client.group(0).read(ReadPolicy.LOCAL, "slow".getBytes(UTF_8));
            await().until(() -> !ran.isEmpty());
            var cancelled = client.group(0).read(ReadPolicy.LOCAL, "cancelled".getBytes(UTF_8));
            var _ = closing.group(0).read(ReadPolicy.LOCAL, "closed".getBytes(UTF_8));
            await().until(() -> pendingReads() == 3);

            cancelled.cancel(false);
            close(closing);
            await().until(() -> pendingReads() == 1);
            release.complete(null);
            slow.join();
            node.barrier().join();

            assertThat(ran).containsExactly("slow");
        }
    }

    @Test
    @Tag("long")
    void aCancelledQueryLeavesTheNodeWhileTheRestOfItsBatchStays() {
        try (RaftClient client = client(Duration.ofSeconds(60))) {
            RemoteGroup group = client.group(0);
            var together = group.read(ReadPolicy.LOCAL, "slow".getBytes(UTF_8))
                    .thenApply(onClientThread -> List.of(
                            group.read(ReadPolicy.LOCAL, "late, cancelled".getBytes(UTF_8)),
                            group.read(ReadPolicy.LOCAL, "late, wanted".getBytes(UTF_8))));
            release.complete(null);
            var reads = together.join();
            await().until(() -> ran.size() == 2 && pendingReads() == 2);

            reads.get(0).cancel(false);
            await().until(() -> pendingReads() == 1);
            releaseLate.complete(null);

            assertThat(reads.get(1).join()).asString().isEqualTo("late, wanted");
            assertThat(ran).containsExactly("slow", "late, cancelled", "late, wanted");
        }
    }

    @Test
    @Tag("long")
    void aRunningQueryIsWithdrawnAfterItsTimeoutAlthoughItsConnectionStaysOpen() throws IOException {
        List<Reply> replies = new ArrayList<>();
        Batch batch = new Batch(Account.CLUSTER, WAIT_MILLIS, 0, List.of(read("slow")));

        try (InputStream response =
                post(batch, Map.of(Batch.QUERY_TIMEOUT_HEADER, "0")).getInputStream()) {
            readUntil(response, new ReplyDecoder(), replies, reply -> reply.status() == Reply.Status.UNAVAILABLE);
        }

        assertThat(replies.get(replies.size() - 1).text()).contains("outlasted the client's timeout");
        await().until(() -> pendingReads() == 0);
    }

    @Test
    void aMalformedWithdrawalIsRefusedAndOneOfAnUnknownBatchIsIgnored() throws IOException {
        Batch empty = new Batch(Account.CLUSTER, 0, 0, List.of());
        List<Integer> statuses = new ArrayList<>();

        for (String header : List.of("id", "id 1", "id zz", "id 01")) {
            HttpURLConnection connection = post(empty, Map.of(Withdrawal.HEADER, header));
            statuses.add(connection.getResponseCode());
            connection.disconnect();
        }

        assertThat(statuses).containsExactly(400, 400, 400, 200);
    }

    private static void close(RaftClient client) {
        client.close();
    }

    private long pendingReads() {
        return node.metrics().queues().reads();
    }

    private RaftClient client(Duration attemptTimeout) {
        return RaftClient.builder()
                .cluster(Account.CLUSTER)
                .seeds(endpoint.uri().toString())
                .attemptTimeout(attemptTimeout)
                .build();
    }

    private static Item read(String query) {
        return new Item(Item.Kind.LOCAL_READ, 0, 0, query.getBytes(UTF_8));
    }

    private InputStream post(Batch batch) throws IOException {
        return post(batch, Map.of()).getInputStream();
    }

    private HttpURLConnection post(Batch batch, Map<String, String> headers) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create(endpoint.uri() + Batch.PATH).toURL().openConnection();
        headers.forEach(connection::setRequestProperty);
        connection.setDoOutput(true);
        connection.getOutputStream().write(batch.encode());
        return connection;
    }

    private static void readUntil(InputStream in, ReplyDecoder decoder, List<Reply> replies, Predicate<Reply> last)
            throws IOException {
        List<Reply> decoded;
        do {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("the response ended after " + replies.size() + " replies");
            }
            decoded = decoder.accept(ByteBuffer.wrap(new byte[] {(byte) next}));
            replies.addAll(decoded);
        } while (decoded.stream().noneMatch(last));
    }
}
