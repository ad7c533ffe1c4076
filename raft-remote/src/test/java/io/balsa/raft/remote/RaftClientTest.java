package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.ClientAddresses;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.Threads;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.server.Groups;
import io.balsa.raft.transport.http.Tls;
import io.balsa.raft.typed.Codec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class RaftClientTest {

    private static final byte[] TOTAL = "total".getBytes(UTF_8);

    @TempDir
    Path directory;

    @AutoClose
    private final Resources resources = new Resources();

    private RaftNode node;
    private RaftEndpoint endpoint;

    @BeforeEach
    void start() throws IOException {
        node = resources.own(Account.startAlone(directory.resolve("0")));
        endpoint = resources.own(RaftEndpoint.builder(node)
                .limits(new Limits(2 << 20, 4 << 20, 64))
                .start());
    }

    @Test
    @Tag("long")
    void appliesMoreCommandsThanOneSessionWindowHolds() throws Exception {
        var account = resources.own(client().build()).typed(Account.PROTOCOL);

        var deposits =
                IntStream.range(0, 3000).mapToObj(i -> account.propose(1L)).toList();

        assertThat(deposits.stream().map(CompletableFuture::join).distinct()).hasSize(3000);
        for (ReadPolicy policy : ReadPolicy.values()) {
            assertThat(account.read(policy, "total").get()).isEqualTo(3000);
        }
    }

    @Test
    @Tag("long")
    void badRequestsFailWithTheirReasonAndChangeNothing() throws Exception {
        RaftClient client = resources.own(client().build());
        RemoteGroup group = client.group(0);

        assertFails(client.typed(Account.PROTOCOL).propose(-1L), Reason.INVALID, "negative deposit");
        assertFails(group.sessions().propose(new byte[] {2, 1}), Reason.INVALID, "version 2");
        assertFails(group.propose(new byte[(2 << 20) - 1000]), Reason.TOO_LARGE, "bytes");
        assertFails(group.propose(new byte[20 << 20]), Reason.TOO_LARGE, "2097152");
        assertFails(group.read(ReadPolicy.LOCAL, "3000000".getBytes(UTF_8)), Reason.TOO_LARGE, "3000000");
        assertFails(
                group.read(ReadPolicy.LOCAL, "what".getBytes(UTF_8)),
                RequestRejectedException.Reason.QUERY_FAILED,
                "what");
        assertFails(client.group(7).propose(new byte[8]), RequestRejectedException.Reason.UNKNOWN_GROUP, "no group 7");
        assertFails(
                resources.own(client().cluster("shop").build()).group(0).propose(new byte[8]),
                RequestRejectedException.Reason.WRONG_SERVER,
                "'bank', not 'shop'");
        assertThatThrownBy(() -> group.admin().features()).hasMessageContaining("not enabled");

        assertThat(client.typed(Account.PROTOCOL).propose(5L).get()).isEqualTo(5);
    }

    @Test
    @Tag("long")
    void answersBeyondTheBufferArriveThroughRetries() {
        RemoteGroup group = resources.own(client().build()).group(0);

        var reads = IntStream.range(0, 12)
                .mapToObj(i -> group.read(ReadPolicy.LOCAL, "1000000".getBytes(UTF_8)))
                .toList();

        reads.forEach(read -> assertThat(read.join().length).isEqualTo(1_000_000));
    }

    @Test
    @Tag("long")
    void waitingReadsBlockNeitherTheirBatchNorTheConnections() throws Exception {
        RemoteGroup group = resources
                .own(client().attemptTimeout(Duration.ofSeconds(60)).build())
                .group(0);
        long last = group.propose(new byte[8]).get().index();
        long awaited = last + 40;
        List<CompletableFuture<byte[]>> reads = new ArrayList<>();

        while (last < awaited) {
            reads.add(group.read(ReadPolicy.LOCAL, awaited, TOTAL));
            last = group.propose(Codec.int64().encode(1L)).get().index();
        }

        // If one of the library's entries took the awaited index, the reads need not wait for the last deposit.
        long deposits = reads.size();
        long required = last == awaited ? deposits : deposits - 1;
        assertThat(reads)
                .allSatisfy(
                        read -> assertThat(Codec.int64().decode(read.join())).isBetween(required, deposits));
    }

    @Test
    @Tag("long")
    void cancellationFreesCapacityAndCloseFailsTheRest() {
        RaftClient client = resources.own(
                client().maxPending(2, 100).callbackExecutor(Runnable::run).build());
        RemoteGroup group = client.group(0);
        var cancelled = group.read(ReadPolicy.LOCAL, 1000, TOTAL);
        var pending = group.read(ReadPolicy.LOCAL, 1000, TOTAL);
        assertFails(group.propose(new byte[8]), Reason.OVERLOADED, "2 requests");

        cancelled.cancel(false);
        await().ignoreExceptions().until(() -> group.propose(new byte[8]).get().index() > 0);
        client.close();

        assertThatThrownBy(pending::get).hasCauseInstanceOf(NodeStoppedException.class);
        assertThatThrownBy(group.propose(new byte[8])::get).hasCauseInstanceOf(NodeStoppedException.class);
        await().until(() -> Threads.named("raft-client").isEmpty());
    }

    @Test
    @Tag("long")
    void aSilentSeedMeetsTheDeadlineOrIsSkipped() throws Exception {
        String silent = "127.0.0.1:"
                + resources
                        .own(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()))
                        .getLocalPort();

        RaftClient stuck = resources.own(
                client().seeds(silent).timeout(Duration.ofMillis(100)).build());
        RaftClient client = resources.own(client().seeds(silent, endpoint.uri().toString())
                .attemptTimeout(Duration.ofMillis(200))
                .build());

        assertFails(stuck.group(0).propose(new byte[8]), Reason.TIMED_OUT, "no effect");
        assertThat(client.typed(Account.PROTOCOL).propose(1L).get()).isEqualTo(1);
    }

    @Test
    void anExpiredSessionIsReplaced() throws Exception {
        var account = resources.own(client().sessionExpiryEntries(2).build()).typed(Account.PROTOCOL);
        account.propose(1L).get();

        IntStream.range(0, 5).forEach(i -> node.propose(new byte[8]).join());

        assertThat(account.propose(1L).get()).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void aMountedEndpointAppliesOnceBehindAProxyThatReportsErrors() throws Exception {
        endpoint.close();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        resources.onClose(() -> server.stop(0));
        endpoint = resources.own(RaftEndpoint.builder(node)
                .advertise("http://127.0.0.1:" + server.getAddress().getPort() + "/balsa/")
                .mount());
        AtomicInteger errors = new AtomicInteger();
        server.createContext("/balsa", exchange -> {
            if (errors.getAndDecrement() > 0) {
                for (Item item :
                        Batch.decode(exchange.getRequestBody().readAllBytes()).items()) {
                    node.sessions().propose(item.payload()).join();
                }
                exchange.sendResponseHeaders(503, -1);
            } else {
                endpoint.handler().handle(exchange);
            }
        });
        server.start();
        RaftClient client = resources.own(client().build());
        var account = client.typed(Account.PROTOCOL);
        account.propose(1L).get();

        errors.set(3);
        assertThat(account.propose(1L).get()).isEqualTo(2);
        errors.set(1000);
        var unanswered = account.propose(1L);
        await().until(() -> errors.get() < 997);
        client.close();

        assertThatThrownBy(unanswered::get).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(Account.PROTOCOL.client(node).read("total").get()).isEqualTo(3);
    }

    @Test
    @Tag("long")
    void waitsAndCommandsOutlastAProxyThatHasLostItsRoute() throws Exception {
        endpoint.close();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        resources.onClose(() -> server.stop(0));
        endpoint = resources.own(RaftEndpoint.builder(node)
                .advertise("http://127.0.0.1:" + server.getAddress().getPort() + "/balsa/")
                .mount());
        AtomicInteger refusals = new AtomicInteger();
        server.createContext("/balsa", exchange -> {
            if (refusals.getAndDecrement() > 0) {
                exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(404, -1);
            } else {
                endpoint.handler().handle(exchange);
            }
        });
        server.start();
        var account = resources.own(client().build()).typed(Account.PROTOCOL);
        account.propose(1L).get();

        refusals.set(6);
        var waiting = account.await("total", total -> total > 0);
        assertThat(waiting.get()).isOne();
        refusals.set(6);

        assertThat(account.propose(1L).get()).isEqualTo(2);
    }

    @Test
    void groupsShareAClientAndAreAuthorizedSeparately() throws Exception {
        endpoint.close();
        Groups groups = new Several(
                Account.CLUSTER,
                NodeId.of(1),
                node.clientAddresses(),
                Map.of(0, node, 5, node, 9, resources.own(Account.startAlone(directory.resolve("9")))));
        endpoint = resources.own(new RaftEndpoint.Builder(groups)
                .access(AccessControl.builder()
                        .authorize((caller, right, group) -> group > 0)
                        .build())
                .start());
        RaftClient client = resources.own(client().build());

        var five = Account.PROTOCOL.client(client.group(5)).propose(5L);
        var nine = Account.PROTOCOL.client(client.group(9)).propose(9L);

        assertThat(List.of(five.get(), nine.get())).containsExactly(5L, 9L);
        assertFails(client.group(0).propose(new byte[8]), RequestRejectedException.Reason.FORBIDDEN, "group 0");
        assertThat(URI.create(endpoint.uri() + "/groups").toURL().openStream()).hasContent("{\"groups\":[5, 9]}");
    }

    @Test
    void buildersExplainMistakes() {
        String taken = endpoint.uri().getAuthority();
        String notKnownAsLoopback = "[::ffff:127.0.0.1]:" + endpoint.port().orElseThrow();

        assertThatThrownBy(() -> RaftEndpoint.builder(node).listen(taken).start())
                .hasMessageContaining("cannot listen for clients on " + taken);
        assertThatThrownBy(() -> RaftEndpoint.builder(node).listen("8001")).hasMessageContaining("host:port");
        assertThatThrownBy(() -> RaftEndpoint.builder(node).mount()).hasMessageContaining("advertise");
        assertThatThrownBy(() -> RaftEndpoint.builder(node).tls(Tls.sharedSecret(directory)))
                .hasMessageContaining("peers only");
        assertThatThrownBy(
                        () -> client().seeds(notKnownAsLoopback).token("secret").build())
                .hasMessageContaining("unencrypted");
        assertThatThrownBy(() -> client().seeds().build()).hasMessageContaining("seed");
        assertThatThrownBy(() -> client().timeout(Duration.ZERO)).hasMessageContaining("timeout");
    }

    private record Several(String cluster, NodeId self, ClientAddresses clientAddresses, Map<Integer, RaftNode> nodes)
            implements Groups {
        @Override
        public Optional<RaftNode> find(int group) {
            return Optional.ofNullable(nodes.get(group));
        }

        @Override
        public List<Integer> ids() {
            return nodes.keySet().stream().sorted().toList();
        }
    }

    private static void assertFails(Future<?> request, Enum<?> reason, String message) {
        Throwable failure = catchThrowable(request::get).getCause();
        assertThat(failure).hasMessageContaining(message);
        Object actual = failure instanceof RequestRejectedException rejected
                ? rejected.reason()
                : ((ProposalRefusedException) failure).reason();
        assertThat(actual).isEqualTo(reason);
    }

    private RaftClient.Builder client() {
        return RaftClient.builder()
                .cluster(Account.CLUSTER)
                .seeds(endpoint.uri().toString())
                .timeout(Duration.ofSeconds(10));
    }
}
