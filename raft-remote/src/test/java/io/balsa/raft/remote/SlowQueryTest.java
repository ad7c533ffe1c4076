package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.ReplyDecoder;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every query holds the apply thread until the test releases it. */
@Timeout(30)
class SlowQueryTest {

    private final List<String> ran = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private RaftNode node;
    private RaftEndpoint endpoint;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        node = Account.startAlone(directory);
        node.barrier().join();
        endpoint = RaftEndpoint.builder(node)
                .queries((group, query) -> {
                    ran.add(new String(query, UTF_8));
                    release.join();
                    return query;
                })
                .start();
    }

    @AfterEach
    void stop() {
        release.complete(null);
        endpoint.close();
        node.close();
    }

    @Test
    void aRunningQueryOutlastsTheWaitWhileTheRestOfItsBatchDoesNot() throws IOException {
        List<Reply> replies = new ArrayList<>();
        ReplyDecoder decoder = new ReplyDecoder();

        try (InputStream response = post(new Batch(Account.CLUSTER, 500, 0, List.of(read("slow"), read("queued"))))) {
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
    void aClientWaitsForItsRunningQueryBeyondTheAttemptTimeout() {
        try (RaftClient client = client(Duration.ofSeconds(1))) {
            var read = client.group(0).read(ReadPolicy.LINEARIZABLE, "slow".getBytes(UTF_8));
            await().until(() -> !ran.isEmpty());

            await().during(Duration.ofMillis(1400)).until(() -> !read.isDone());
            release.complete(null);

            assertThat(read.join()).asString().isEqualTo("slow");
            assertThat(ran).containsExactly("slow");
        }
    }

    @Test
    void aTimeoutSaysThatTheEndpointWasRunningTheQuery() {
        try (RaftClient client = RaftClient.builder()
                .cluster(Account.CLUSTER)
                .seeds(endpoint.uri().toString())
                .timeout(Duration.ofSeconds(2))
                .build()) {
            var read = client.group(0).read(ReadPolicy.LOCAL, "slow".getBytes(UTF_8));

            assertThatThrownBy(read::join).hasMessageContaining(endpoint.uri() + " was still running the query");
        }
    }

    @Test
    void aQueryWhoseCallerHasGoneDoesNotRun() {
        try (RaftClient client = client(Duration.ofSeconds(60));
                RaftClient closing = client(Duration.ofSeconds(60))) {
            var slow = client.group(0).read(ReadPolicy.LOCAL, "slow".getBytes(UTF_8));
            await().until(() -> !ran.isEmpty());
            var cancelled = client.group(0).read(ReadPolicy.LOCAL, "cancelled".getBytes(UTF_8));
            var unused = closing.group(0).read(ReadPolicy.LOCAL, "closed".getBytes(UTF_8));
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
        HttpURLConnection connection = (HttpURLConnection)
                URI.create(endpoint.uri() + Batch.PATH).toURL().openConnection();
        connection.setDoOutput(true);
        connection.getOutputStream().write(batch.encode());
        return connection.getInputStream();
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
