package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.typed.TypedClient;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("alone")
@Timeout(300)
class RemoteProcessesIT {

    private static final int DEPOSITS = Integer.getInteger("remote.deposits", 100_000);
    private static final int FLOOD_REQUESTS = Integer.getInteger("remote.flood", 600);
    private static final int OUTSTANDING = 256;

    @TempDir
    Path directory;

    @Tag("soak")
    @Test
    void depositsAddUpWhileLeadersAreKilledAndEveryNodeIsReplaced() throws Exception {
        try (AccountProcesses nodes = new AccountProcesses(directory)) {
            nodes.start(1, 2, 3);
            String seed = nodes.endpoint(1).toString();
            try (RaftClient client = RaftClient.of(Account.CLUSTER, seed);
                    RaftClient idle = RaftClient.of(Account.CLUSTER, seed)) {
                await().until(() ->
                        idle.endpoints().size() == 3 && client.endpoints().size() == 3);
                Deposits deposits = new Deposits(client.typed(Account.PROTOCOL));

                for (int old = 1; old <= 3; old++) {
                    AdminClient admin = client.group(0).admin();
                    if (leader(nodes, admin) != old) {
                        admin.transferLeadership(old);
                    }
                    nodes.start(old + 3);
                    deposits.awaitMore(DEPOSITS / 4);
                    if (old == 3) {
                        await().until(() -> idle.endpoints().size() > 3);
                    }
                    nodes.kill(old);
                    deposits.awaitMore(2 * OUTSTANDING);
                    admin.replace(old, old + 3, nodes.peerAddress(old + 3));
                    URI added = nodes.endpoint(old + 3);
                    await().until(() -> client.endpoints().contains(added));
                }
                deposits.awaitMore(DEPOSITS / 4);
                long count = deposits.stop();

                assertThat(count).isGreaterThanOrEqualTo(DEPOSITS);
                assertThat(idle.typed(Account.PROTOCOL).read("total").get()).isEqualTo(count);
                assertThat(deposits.balances.cardinality())
                        .as("distinct results")
                        .isEqualTo(count);
                assertThat(deposits.balances.length()).isEqualTo(count + 1);
            }
        }
    }

    @Test
    void overloadCausesRefusalsButNoOutOfMemoryErrorOrElection() throws Exception {
        try (AccountProcesses nodes = new AccountProcesses(directory)) {
            nodes.start(1, 2, 3);
            try (RaftClient client =
                    RaftClient.of(Account.CLUSTER, nodes.endpoint(1).toString())) {
                long term = client.group(0).propose(new byte[8]).get().term();
                URI leader = nodes.endpoint(leader(nodes, client.group(0).admin()));
                long session = RaftSession.open(client.group(0).sessions(), 1 << 20, SessionRetry.backoff())
                        .get()
                        .id();

                Set<Integer> statuses = flood(leader, session);

                assertThat(statuses).containsExactlyInAnyOrder(200, 503);
                assertThat(client.group(0).propose(new byte[8]).get().term())
                        .as("term after%n%s%s%s", nodes.output(1), nodes.output(2), nodes.output(3))
                        .isEqualTo(term);
                for (int id : nodes.ids()) {
                    assertThat(nodes.output(id)).doesNotContain("OutOfMemoryError", "ERROR");
                }
            }
        }
    }

    /** 300 connections send large commands, many small ones, queries with large answers, and reads that never end. */
    private static Set<Integer> flood(URI endpoint, long session) throws InterruptedException {
        List<byte[]> bodies = List.of(
                batch(6, command(session, 512 << 10)),
                batch(1024, command(session, 8)),
                batch(256, new Item(Item.Kind.LINEARIZABLE_READ, 0, 0, "1000000".getBytes(UTF_8))),
                batch(1024, new Item(Item.Kind.LOCAL_READ, 0, Long.MAX_VALUE, new byte[1000])));
        // The default pool would add hundreds of threads on the CPUs that the nodes run on.
        HttpClient http = HttpClient.newBuilder()
                .executor(Runnable::run)
                .version(HttpClient.Version.HTTP_1_1)
                .build();
        List<HttpRequest> requests = bodies.stream()
                .map(body -> HttpRequest.newBuilder(URI.create(endpoint + Batch.PATH))
                        .timeout(Duration.ofSeconds(30))
                        .POST(HttpRequest.BodyPublishers.fromPublisher(
                                HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body)),
                                body.length))
                        .build())
                .toList();
        Set<Integer> statuses = ConcurrentHashMap.newKeySet();
        Semaphore connections = new Semaphore(300);
        for (int i = 0; i < FLOOD_REQUESTS; i++) {
            connections.acquire();
            var _ = http.sendAsync(requests.get(i % requests.size()), response -> {
                        statuses.add(response.statusCode());
                        return HttpResponse.BodySubscribers.discarding();
                    })
                    .whenComplete((response, failure) -> connections.release());
        }
        connections.acquire(300);
        return statuses;
    }

    private static Item command(long session, int bytes) {
        return Item.session(0, new SessionRequest.Command(session, 1, 0, ByteBuffer.allocate(bytes)).encode());
    }

    private static byte[] batch(int count, Item item) {
        return new Batch(Account.CLUSTER, 200, 0, Collections.nCopies(count, item)).encode();
    }

    private static int leader(AccountProcesses nodes, AdminClient admin) {
        return await().until(
                        () -> nodes.ids().stream()
                                .filter(id -> admin.status(nodes.endpoint(id))
                                        .findPath("role")
                                        .asString()
                                        .equalsIgnoreCase("leader"))
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** A closed loop of deposits of 1, so every balance from 1 to the total must be returned exactly once. */
    private static final class Deposits {
        private final TypedClient<Long, Long, String, Long> account;
        private final BitSet balances = new BitSet();
        private final AtomicLong count = new AtomicLong();
        private final CountDownLatch users = new CountDownLatch(OUTSTANDING);
        private volatile Throwable failure;
        private volatile boolean stopped;

        Deposits(TypedClient<Long, Long, String, Long> account) {
            this.account = account;
            IntStream.range(0, OUTSTANDING).forEach(user -> deposit());
        }

        private void deposit() {
            var _ = account.propose(1L).whenComplete(this::onResult);
        }

        private synchronized void onResult(Long balance, Throwable problem) {
            if (problem == null) {
                balances.set(balance.intValue());
                count.incrementAndGet();
            } else {
                failure = problem;
            }
            if (stopped || problem != null) {
                users.countDown();
            } else {
                deposit();
            }
        }

        void awaitMore(int more) {
            long target = count.get() + more;
            await().atMost(Duration.ofMinutes(2)).until(() -> count.get() >= target || failure != null);
            assertThat(failure).isNull();
        }

        long stop() throws InterruptedException {
            stopped = true;
            users.await();
            assertThat(failure).isNull();
            return count.get();
        }
    }
}
