package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.internal.shared.access.WatchDigest;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.WatchBatch;
import io.balsa.raft.remote.routing.JdkExchange;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.Codec;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches of one node. */
@Timeout(60)
@Tag("long")
class WatchTest {

    private static final byte[] TOTAL = "total".getBytes(UTF_8);
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Item READ = new Item(Item.Kind.LINEARIZABLE_READ, 0, 0, TOTAL);

    private final Resources resources = new Resources();

    private final Account account = new Account();
    private volatile int watchStatus = 200;
    private RaftNode node;

    @RegisterExtension
    final RaftCluster<Account> cluster = Account.cluster(1, () -> account).beforeStart(started -> node = started);

    /** Runs before the cluster stops, so that a blocked node is released first. */
    @AfterEach
    void stop() throws Exception {
        resources.close();
    }

    @Test
    void aWatchEndsWithAChangeAStaleAnswerOrItsWait() throws Exception {
        RemoteGroup group = client(endpoint()).group(0);
        var watch = group.awaitChange(TOTAL, total(0), LONG);
        awaitWatches(1);

        deposit(5);

        assertThat(watch.get()).isEqualTo(total(5));
        assertThat(group.awaitChange(TOTAL, total(0), LONG).get()).isEqualTo(total(5));
        assertThat(group.awaitChange(TOTAL, total(5), Duration.ZERO).get()).isEqualTo(total(5));
        long startNanos = System.nanoTime();
        assertThat(group.awaitChange(TOTAL, total(5), Duration.ofMillis(100)).get())
                .isEqualTo(total(5));
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(100));
    }

    @Test
    void aWatchKeepsItsPlaceWhileTheNodeRestsForLongerThanARequestLasts() throws Exception {
        RaftEndpoint endpoint = resources.own(RaftEndpoint.builder(node)
                .queries((group, query) -> new CompletableFuture<byte[]>()
                        .completeOnTimeout(total(5), 150, TimeUnit.MILLISECONDS)
                        .join())
                .start());
        RemoteGroup group = resources
                .own(builder(endpoint)
                        .attemptTimeout(Duration.ofMillis(500))
                        .timeout(Duration.ofSeconds(15))
                        .build())
                .group(0);
        group.awaitChange(TOTAL, total(0), Duration.ZERO).get(); // the first slow evaluation incurs no long rest

        var watch = group.awaitChange(TOTAL, total(0), Duration.ZERO);

        assertThat(watch.get()).isEqualTo(total(5));
    }

    @Test
    void aRequestEndsIfTheApplyThreadHangs() throws Exception {
        WatchBatch.Condition condition = new WatchBatch.Condition(Batch.MAX_WAIT_MILLIS, WatchDigest.of(total(0)));
        Batch batch = new Batch(Account.CLUSTER, 200, 0, List.of(READ));
        Socket socket = send(endpoint(), new WatchBatch(1, List.of(), List.of(condition), batch).encode());
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        resources.onClose(() -> released.complete(true));
        assertThat(socket.getInputStream().read()).isNotNegative();

        var hung = node.read(ReadPolicy.LOCAL, released::join);

        assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8)).contains("no result within");
        released.complete(true);
        assertThat(hung.get()).isTrue();
        awaitWatches(0);
    }

    @Test
    void badWatchesFailWithTheirReason() {
        RaftClient client = client(resources.own(RaftEndpoint.builder(node)
                .limits(new Limits(1 << 20, 2 << 20, 8))
                .start()));
        RemoteGroup group = client.group(0);

        assertThatThrownBy(() -> group.awaitChange(TOTAL, total(0), Duration.ofHours(2)))
                .hasMessageContaining("1 hour");
        assertThatThrownBy(group.awaitChange(new byte[65_537], total(0), LONG)::get)
                .hasMessageContaining("limit of 65536");
        assertThatThrownBy(group.awaitChange(zeros(2_000_000), total(0), LONG)::get)
                .hasMessageContaining("limit of 1048576");
        assertThatThrownBy(group.awaitChange("what".getBytes(UTF_8), total(0), LONG)::get)
                .hasCauseInstanceOf(RequestRejectedException.class)
                .hasMessageContaining("what");
        assertThatThrownBy(client.group(7).awaitChange(TOTAL, total(0), LONG)::get)
                .hasMessageContaining("no group 7");
        RaftClient foreign =
                resources.own(RaftClient.of("shop", client.endpoints().get(0).toString()));
        assertThatThrownBy(foreign.group(0).awaitChange(TOTAL, total(0), LONG)::get)
                .hasMessageContaining("'bank', not 'shop'");
    }

    @Test
    void malformedRequestsAreRefusedAndRunNothing() throws IOException {
        URI uri = endpoint().uri();
        byte[] valid = longWatch(1, List.of());
        byte[] command = valid.clone();
        command[valid.length - READ.sizeBytes()] = 0;

        assertThat(post(uri, valid)).isEqualTo("200");
        assertThat(post(uri, new byte[0])).contains("400", "truncated");
        assertThat(post(uri, new byte[] {2})).contains("400", "version 2");
        assertThat(post(uri, Arrays.copyOf(valid, valid.length + 1))).contains("400", "trailing");
        assertThat(post(uri, command)).contains("400", "must be a linearizable read");
    }

    @Test
    void writesProceedAndWatchesPollWhileTheWatchLimitIsExhausted() throws Exception {
        RaftEndpoint endpoint = resources.own(RaftEndpoint.builder(node)
                .limits(new Limits(1 << 20, 2 << 20, 2))
                .start());
        for (int i = 0; i < 2; i++) {
            var _ = client(endpoint).group(0).awaitChange(zeros(1), new byte[1], LONG);
        }
        awaitWatches(2);
        assertThat(post(endpoint.uri(), new byte[0])).contains("503");
        RaftClient client = client(endpoint);
        var watch = client.group(0).awaitChange(TOTAL, total(0), LONG);
        client.group(0).awaitChange(TOTAL, total(0), Duration.ofMillis(200)).get();

        assertThat(client.typed(Account.PROTOCOL).propose(5L).get()).isEqualTo(5);

        assertThat(watch.get()).isEqualTo(total(5));
        awaitOverload("maxConcurrentRequests");
    }

    private void awaitOverload(String setting) {
        await().untilAsserted(
                        () -> assertThat(node.health().problems()).asString().contains("OVERLOADED", setting));
        assertThat(node.health().ready()).isTrue();
    }

    @Test
    void aWatchPollsWhileTheNodeHasNoSlotForIt() throws Exception {
        cluster.config(config -> config.maxPendingReads(16)).restart(1);
        cluster.leader();
        for (int i = 0; i < 8; i++) {
            var _ = node.awaitChange(zeros(1), new byte[1], LONG);
        }
        assertThatThrownBy(node.awaitChange(TOTAL, total(0), LONG)::get).hasMessageContaining("watches");
        var watch = client(endpoint()).group(0).awaitChange(TOTAL, total(0), LONG);
        awaitOverload("maxPendingReads");

        deposit(5);

        assertThat(watch.get()).isEqualTo(total(5));
    }

    @Test
    void waitingQueriesDoNotUseTheBufferOfCommands() throws Exception {
        RaftEndpoint endpoint = resources.own(RaftEndpoint.builder(node)
                .limits(new Limits(512 << 10, 1 << 20, 64))
                .queries((group, query) -> new byte[0])
                .start());
        RaftClient client =
                resources.own(builder(endpoint).timeout(Timeouts.ABOVE_PAUSES).build());
        for (int i = 1; i <= 10; i++) {
            var _ = client.group(0).awaitChange(new byte[60_000], new byte[0], LONG);
            awaitWatches(i);
        }

        assertThat(client.group(0).propose(new byte[500_000]).get().result()).isEqualTo(total(0));
    }

    @Test
    void aClientCountsItsWatchesApartFromItsRequests() throws Exception {
        RaftClient client =
                resources.own(builder(endpoint()).maxPending(1, 1000).build());
        var watch = client.group(0).awaitChange(TOTAL, total(0), LONG);

        assertThatThrownBy(client.group(0).awaitChange(TOTAL, total(0), LONG)::get)
                .hasMessageContaining("already has 1 watches");
        assertThat(client.typed(Account.PROTOCOL).propose(5L).get()).isEqualTo(5);
        assertThat(watch.get()).isEqualTo(total(5));
    }

    @ParameterizedTest
    @ValueSource(ints = {404, 503})
    void aClientPollsAnEndpointThatRefusesTheRoute(int status) throws Exception {
        watchStatus = status;
        RemoteGroup group = client(mounted()).group(0);
        var watch = group.awaitChange(TOTAL, total(0), LONG);
        assertThat(group.awaitChange(TOTAL, total(0), Duration.ofMillis(200)).get())
                .isEqualTo(total(0));

        deposit(5);

        assertThat(watch.get()).isEqualTo(total(5));
    }

    @Test
    void oneChangeReachesMoreWatchesThanARequestHolds() throws Exception {
        RemoteGroup group = client(endpoint()).group(0);
        var watches = IntStream.range(0, 1100)
                .mapToObj(i -> group.awaitChange(TOTAL, total(0), LONG))
                .toList();
        awaitWatches(1100);

        deposit(5);

        for (var watch : watches) {
            assertThat(watch.get()).isEqualTo(total(5));
        }
    }

    @Test
    void changesThatCloselyFollowEachOtherAllArrive() throws Exception {
        RaftEndpoint endpoint = resources.own(RaftEndpoint.builder(node)
                .queries((group, awaited) -> Arrays.equals(account.query(TOTAL), awaited) ? awaited : total(0))
                .start());
        RemoteGroup group = client(endpoint).group(0);
        var watches = IntStream.rangeClosed(1, 1000)
                .mapToObj(amount -> group.awaitChange(total(amount), total(0), LONG))
                .toList();
        awaitWatches(1000);

        for (int amount = 1; amount <= 10; amount++) {
            deposit(1);
            assertThat(watches.get(amount - 1).get()).isEqualTo(total(amount));
        }

        assertThat(watches.subList(10, 1000)).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void watchesThatStartOneByOneShareFewRequests() throws Exception {
        RaftEndpoint endpoint = resources.own(RaftEndpoint.builder(node)
                .limits(new Limits(1 << 20, 2 << 20, 16))
                .start());
        RemoteGroup group = client(endpoint).group(0);
        List<CompletableFuture<byte[]>> watches = new ArrayList<>();

        for (int i = 1; i <= 60; i++) {
            watches.add(group.awaitChange(TOTAL, total(0), LONG));
            awaitWatches(i);
        }
        assertThat(post(endpoint.uri(), new byte[0])).contains("400");
        deposit(5);

        for (var watch : watches) {
            assertThat(watch.get()).isEqualTo(total(5));
        }
    }

    @Test
    void cancellingAndClosingFreeTheNode() {
        RaftClient client = client(endpoint());
        var watches = IntStream.range(0, 10)
                .mapToObj(i -> client.group(0).awaitChange(TOTAL, total(0), LONG))
                .toList();
        awaitWatches(10);

        watches.subList(0, 9).forEach(watch -> watch.cancel(false));
        awaitWatches(1);
        client.close();

        assertThatThrownBy(watches.get(9)::get).hasCauseInstanceOf(NodeStoppedException.class);
        awaitWatches(0);
    }

    @Test
    void aDisconnectionEndsALongRequest() throws IOException {
        Socket socket = send(endpoint(), longWatch(1, List.of()));
        awaitWatches(1);

        socket.close();

        awaitWatches(0);
    }

    @Test
    void closingAMountedEndpointEndsALongRequest() throws IOException {
        RaftEndpoint endpoint = mounted();
        Socket socket = send(endpoint, longWatch(1, List.of()));
        awaitWatches(1);

        endpoint.close();

        assertThat(socket.getInputStream().readAllBytes()).asString().startsWith("HTTP/1.1 200");
        awaitWatches(0);
    }

    @Test
    void aReplacementEndsALongRequestWhicheverArrivesFirst() throws IOException {
        RaftEndpoint endpoint = endpoint();
        Socket earlier = send(endpoint, longWatch(1, List.of()));
        awaitWatches(1);

        send(endpoint, longWatch(3, List.of(1L, 2L))).getInputStream().readNBytes(1);
        Socket later = send(endpoint, longWatch(2, List.of()));

        assertThat(earlier.getInputStream().readAllBytes()).asString().startsWith("HTTP/1.1 200");
        assertThat(later.getInputStream().readAllBytes()).asString().startsWith("HTTP/1.1 200");
        awaitWatches(1);
    }

    @Test
    void answersBeyondTheBufferAllArrive() throws Exception {
        RaftEndpoint endpoint = resources.own(RaftEndpoint.builder(node)
                .limits(new Limits(1 << 20, 2 << 20, 8))
                .queries((group, query) ->
                        new byte[900_000 * (int) (long) Codec.int64().decode(account.query(TOTAL))])
                .start());
        RemoteGroup group = client(endpoint).group(0);
        var watches = IntStream.range(0, 8)
                .mapToObj(i -> group.awaitChange(zeros(i), new byte[0], LONG))
                .toList();
        awaitWatches(8);

        deposit(1);

        for (var watch : watches) {
            assertThat(watch.get().length).isEqualTo(900_000);
        }
        assertThat(group.read(ReadPolicy.LOCAL, TOTAL).get().length).isEqualTo(900_000);
    }

    private RaftEndpoint endpoint() {
        return resources.own(RaftEndpoint.builder(node).start());
    }

    /** An endpoint in a server that refuses watches unless {@link #watchStatus} is 200. */
    private RaftEndpoint mounted() {
        HttpServer server;
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new AssertionError("no port", e);
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        resources.onClose(threads::shutdownNow);
        resources.onClose(() -> server.stop(0));
        RaftEndpoint endpoint = resources.own(RaftEndpoint.builder(node)
                .advertise("127.0.0.1:" + server.getAddress().getPort())
                .mount());
        server.createContext("/", exchange -> serve(endpoint, exchange));
        server.setExecutor(threads);
        server.start();
        return endpoint;
    }

    private void serve(RaftEndpoint endpoint, HttpExchange exchange) throws IOException {
        if (watchStatus != 200 && exchange.getRequestURI().getPath().equals(WatchBatch.PATH)) {
            Response.error(watchStatus, "refused").sendTo(new JdkExchange(exchange));
        } else {
            endpoint.handler().handle(exchange);
        }
    }

    /** A request that waits for a deposit for longer than a test lasts. */
    private static byte[] longWatch(long id, List<Long> replaces) {
        WatchBatch.Condition condition = new WatchBatch.Condition(Batch.MAX_WAIT_MILLIS, WatchDigest.of(total(0)));
        return new WatchBatch(
                        id,
                        replaces,
                        List.of(condition),
                        new Batch(Account.CLUSTER, Batch.MAX_WAIT_MILLIS, 0, List.of(READ)))
                .encode();
    }

    private Socket send(RaftEndpoint endpoint, byte[] body) throws IOException {
        Socket socket = resources.own(
                new Socket(InetAddress.getLoopbackAddress(), endpoint.uri().getPort()));
        socket.setSoTimeout(20_000);
        String head = "POST /v1/watch HTTP/1.0\r\nHost: localhost\r\nContent-Length: " + body.length + "\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(UTF_8));
        socket.getOutputStream().write(body);
        return socket;
    }

    /** The status, and the body of a refusal. */
    private static String post(URI endpoint, byte[] body) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create(endpoint + WatchBatch.PATH).toURL().openConnection();
        try {
            connection.setDoOutput(true);
            connection.getOutputStream().write(body);
            int status = connection.getResponseCode();
            return status == 200
                    ? "200"
                    : status + " " + new String(connection.getErrorStream().readAllBytes(), UTF_8);
        } finally {
            connection.disconnect();
        }
    }

    private void awaitWatches(int count) {
        await().pollInterval(Duration.ofMillis(2))
                .until(() -> node.metrics().queues().reads() == count);
    }

    private void deposit(long amount) {
        node.propose(total(amount)).join();
    }

    private static byte[] total(long amount) {
        return Codec.int64().encode(amount);
    }

    /** A query for this many zeros. */
    private static byte[] zeros(int count) {
        return String.valueOf(count).getBytes(UTF_8);
    }

    private RaftClient client(RaftEndpoint endpoint) {
        return resources.own(builder(endpoint).build());
    }

    private static RaftClient.Builder builder(RaftEndpoint endpoint) {
        return RaftClient.builder()
                .cluster(Account.CLUSTER)
                .seeds(endpoint.uri().toString());
    }
}
