package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.Applied;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.typed.Codec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LargeCommandsTest {

    private static final int LIMIT = 6 << 20;

    @AutoClose
    private final Resources resources = new Resources();

    private final Nodes nodes = resources
            .own(new Nodes(Account.CLUSTER))
            .config(config -> config.maxCommandBytes(LIMIT).maxPendingBytes(1 << 20));

    private final AtomicInteger uploads = new AtomicInteger();
    private final AtomicInteger validations = new AtomicInteger();

    /** Holds a leader's validation of a large forwarded command. */
    private final CompletableFuture<Void> slowValidation = new CompletableFuture<>();

    @Test
    @Tag("long")
    void theLimitOfTheNodeIsEnough() {
        RemoteGroup group = groupAt(resources.own(builder().start()));

        assertThat(totalOf(group.propose(deposit(LIMIT)))).isEqualTo(1);
        assertThatThrownBy(group.propose(deposit(LIMIT + 1))::join).hasMessageContaining("maxCommandBytes");
        assertThatThrownBy(group.propose(deposit(LIMIT + (1 << 20)))::join)
                .hasMessageContaining("HTTP 413")
                .hasMessageContaining("maxCommandBytes");
    }

    @Test
    void soIsThatOfAHost() {
        RaftHost host = nodes.start(nodes.hostBuilder(1).stateMachines(group -> new Account()));
        host.create(0, List.of(Member.of(1, "local:1"))).join();

        RemoteGroup group = groupAt(resources.own(RaftEndpoint.builder(host).start()));

        assertThat(totalOf(group.propose(deposit(LIMIT)))).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void explicitLimitsKeepTheirMeaning() {
        RemoteGroup group =
                groupAt(resources.own(builder().limits(Limits.defaults()).start()));

        assertThatThrownBy(group.propose(deposit(LIMIT))::join).hasMessageContaining("maxRequestBytes");
    }

    @Test
    void otherRoutesAndChunkedBodiesKeepTheirLimits() throws IOException {
        RaftEndpoint endpoint = resources.own(builder().admin().start());
        Socket chunked = send(endpoint, "/v1/batch", "Transfer-Encoding: chunked");

        chunked.getOutputStream().write((Integer.toHexString(LIMIT) + "\r\n").getBytes(UTF_8));
        chunked.getOutputStream().write(new byte[(4 << 20) + 1]);

        assertThat(status(chunked)).isEqualTo(413);
        assertThat(status(announce(endpoint, "/v1/watch"))).isEqualTo(413);
        assertThat(status(announce(endpoint, "/admin/snapshot"))).isEqualTo(413);
    }

    @Test
    void aCallerThatMayNotWriteIsRefusedBeforeItsUpload() throws IOException {
        RaftNode node = start(1).get(0);
        AccessControl readOnly =
                AccessControl.builder().anonymous(Set.of(Right.READ)).build();
        AccessControl otherGroups = AccessControl.builder()
                .anonymous(Set.of(Right.READ, Right.WRITE))
                .authorize((caller, right, group) -> group != 0)
                .build();

        for (AccessControl access : List.of(readOnly, otherGroups)) {
            try (RaftEndpoint endpoint =
                    RaftEndpoint.builder(node).access(access).start()) {
                assertThat(status(announce(endpoint, "/v1/batch"))).isEqualTo(401);
            }
        }
    }

    @Test
    void oneUploadAtATimeIsAdmittedBesideTheSmallRequests() throws IOException {
        RaftEndpoint endpoint = resources.own(builder().start());
        RemoteGroup group = groupAt(endpoint);
        Socket first = send(endpoint, "/v1/batch", "Expect: 100-continue\r\nContent-Length: " + LIMIT);
        assertThat(status(first)).isEqualTo(100); // the endpoint has begun to read

        assertThat(status(announce(endpoint, "/v1/batch"))).isEqualTo(503);
        CompletableFuture<Applied> refused = group.propose(deposit(LIMIT));
        assertThat(totalOf(group.propose(deposit(8)))).isEqualTo(1);
        first.close();

        assertThat(totalOf(refused)).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void aClientUploadsEachCommandOnceAndOnlyToTheLeader() throws IOException {
        List<RaftNode> all = start(3);
        mount(all.get(1));
        mount(all.get(2));
        RemoteGroup group = groupAt(mount(all.get(0)));
        group.propose(deposit(LIMIT)).join();
        nodes.leader().transferLeadership().join();

        List<CompletableFuture<Applied>> results =
                Stream.generate(() -> group.propose(deposit(LIMIT))).limit(3).toList();

        assertThat(results).map(LargeCommandsTest::totalOf).containsExactlyInAnyOrder(2L, 3L, 4L);
        await().until(() -> uploads.get() >= 4); // each is counted after its response
        assertThat(uploads).hasValue(4);
    }

    @Test
    @Tag("long")
    void aTimeoutSaysWhatToRaise() {
        RaftEndpoint endpoint = resources.own(builder().start());
        RemoteGroup group = resources
                .own(client(endpoint).timeout(Timeouts.ABOVE_PAUSES).build())
                .group(0);
        await().ignoreExceptions().until(() -> group.propose(deposit(5 << 20)).join() != null);
        CompletableFuture<Void> released = stall(nodes.leader());

        assertThatThrownBy(group.propose(deposit(LIMIT))::join).hasMessageContaining("may need a longer timeout");
        released.complete(null);
    }

    @Test
    @Tag("long")
    void aNodeWhoseAllowanceIsInUseDoesNotValidateTheRetries() {
        RaftNode node = start(1).get(0);
        RaftSession session = RaftSession.open(node.sessions()).join();
        CompletableFuture<Void> released = stall(node);
        CompletableFuture<Applied> first = node.propose(deposit(LIMIT));

        assertThatThrownBy(node.propose(deposit(LIMIT))::join).hasMessageContaining("oversized");
        CompletableFuture<Applied> retried = session.propose(deposit(LIMIT));
        assertThat(validations).hasValue(1);
        released.complete(null);

        assertThat(List.of(totalOf(first), totalOf(retried))).containsExactly(1L, 2L);
    }

    @Test
    @Tag("long")
    void theLeaderGoesOnWhileItValidatesAForwardedCommandAndKeepsTheOrder() {
        nodes.config(config -> config.forwardProposals(true));
        List<RaftNode> all = start(3);
        RaftNode leader = nodes.leader();
        RaftNode follower =
                all.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
        RaftSession session = RaftSession.open(follower.sessions()).join();

        CompletableFuture<Applied> large = session.propose(deposit(LIMIT));
        CompletableFuture<Applied> small = session.propose(deposit(8));
        await().until(() -> validations.get() >= 3);
        assertThat(totalOf(leader.propose(deposit(8)))).isEqualTo(1);
        slowValidation.complete(null);

        assertThat(List.of(totalOf(large), totalOf(small))).containsExactly(2L, 3L);
    }

    @Test
    @Tag("long")
    void aCommandWhoseLeaderChangesDuringItsValidationIsAppliedOnce() {
        nodes.config(config -> config.forwardProposals(true));
        List<RaftNode> all = start(3);
        RaftNode leader = nodes.leader();
        RaftNode follower =
                all.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
        CompletableFuture<Applied> large =
                RaftSession.open(follower.sessions()).join().propose(deposit(LIMIT));
        await().until(() -> validations.get() >= 2);

        leader.transferLeadership().join();
        slowValidation.complete(null);

        assertThat(List.of(totalOf(large), totalOf(follower.propose(deposit(8)))))
                .containsExactly(1L, 2L);
    }

    private List<RaftNode> start(int voters) {
        resources.onClose(() -> slowValidation.complete(null));
        for (int id = 1; id <= voters; id++) {
            nodes.start(nodes.builder(id, voters).stateMachine(new Account()).validator(command -> {
                validations.incrementAndGet();
                if (Thread.currentThread().getName().equals("balsa-validation")) {
                    slowValidation.join();
                }
            }));
        }
        nodes.leader();
        return nodes.all();
    }

    /** Occupies the apply thread until the result is completed. */
    private CompletableFuture<Void> stall(RaftNode node) {
        CompletableFuture<Void> stalled = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        resources.onClose(() -> released.complete(null));
        var _ = node.read(ReadPolicy.LOCAL, () -> {
            stalled.complete(null);
            released.join();
            return 0;
        });
        stalled.join();
        return released;
    }

    private RaftEndpoint.Builder builder() {
        return RaftEndpoint.builder(start(1).get(0));
    }

    /** An endpoint in the JDK's server, which counts the large requests that it does not refuse at once. */
    private RaftEndpoint mount(RaftNode node) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        ExecutorService threads = Executors.newCachedThreadPool();
        resources.onClose(threads::shutdownNow);
        resources.onClose(() -> server.stop(0));
        RaftEndpoint endpoint = resources.own(RaftEndpoint.builder(node)
                .advertise("127.0.0.1:" + server.getAddress().getPort())
                .mount());
        server.createContext("/", exchange -> {
            endpoint.handler().handle(exchange);
            if (Long.parseLong(exchange.getRequestHeaders().getFirst("Content-Length")) > LIMIT
                    && exchange.getResponseCode() == 200) {
                uploads.incrementAndGet();
            }
        });
        server.setExecutor(threads);
        server.start();
        return endpoint;
    }

    private RaftClient.Builder client(RaftEndpoint endpoint) {
        return RaftClient.builder()
                .cluster(Account.CLUSTER)
                .seeds(endpoint.uri().toString());
    }

    private RemoteGroup groupAt(RaftEndpoint endpoint) {
        return resources.own(client(endpoint).build()).group(0);
    }

    /** States a large body, and sends none of it. */
    private Socket announce(RaftEndpoint endpoint, String path) throws IOException {
        return send(endpoint, path, "Content-Length: " + LIMIT);
    }

    private Socket send(RaftEndpoint endpoint, String path, String headers) throws IOException {
        Socket socket = resources.own(
                new Socket(InetAddress.getLoopbackAddress(), endpoint.uri().getPort()));
        socket.setSoTimeout(20_000);
        String head = "POST " + path + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(UTF_8));
        return socket;
    }

    private static int status(Socket socket) throws IOException {
        return Integer.parseInt(new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9));
    }

    private static byte[] deposit(int bytes) {
        return ByteBuffer.allocate(bytes).putLong(1).array();
    }

    private static long totalOf(CompletableFuture<Applied> result) {
        return Codec.int64().decode(result.join().result());
    }
}
