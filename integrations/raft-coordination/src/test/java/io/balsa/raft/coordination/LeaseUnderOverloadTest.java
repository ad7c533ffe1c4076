package io.balsa.raft.coordination;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.typed.ServiceChannel;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Four clients hold 5 s leases on real sockets, while one of them writes ten times the group's capacity for a minute. */
@Tag("soak")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LeaseUnderOverloadTest {

    private static final int WRITES = 60_000;

    enum Place {
        IN_LEADER,
        IN_FOLLOWER,
        REMOTE_AT_LEADER,
        REMOTE_AT_FOLLOWER
    }

    private record Client(ServiceChannel channel, Coordinator coordinator, Lease lease) {}

    /** Followers are a little slower than the leader, so they fall behind while it works at its capacity. */
    private record Slow(CoordinationStateMachine machine, BooleanSupplier leads) implements TimedStateMachine {
        @Override
        public byte[] apply(Command command) {
            LockSupport.parkNanos(MILLISECONDS.toNanos(leads.getAsBoolean() ? 10 : 12));
            return machine.apply(command);
        }

        @Override
        public boolean isRenewal(ByteBuffer command) {
            return machine.isRenewal(command);
        }

        @Override
        public long nextDeadline() {
            return machine.nextDeadline();
        }

        @Override
        public void advance(long now) {
            machine.advance(now);
        }
    }

    /** The default timing, from which the limits of an overload follow. */
    private final Nodes nodes = new Nodes("overload")
            .config(config -> config.electionTimeout(RaftConfig.defaults().electionTimeout())
                    .heartbeatInterval(RaftConfig.defaults().heartbeatInterval()))
            .config(config -> config.forwardProposals(true));

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Map<Place, Client> clients = new EnumMap<>(Place.class);
    private final AtomicInteger writes = new AtomicInteger();

    @BeforeEach
    void start() {
        List<HttpTransport> transports = Stream.generate(
                        () -> HttpTransport.builder().listen("127.0.0.1:0").build())
                .limit(3)
                .toList();
        transports.forEach(HttpTransport::bind);
        for (int id = 1; id <= 3; id++) {
            RaftNode.Builder builder = nodes.builder(id).transport(transports.get(id - 1));
            for (int member = 1; member <= 3; member++) {
                builder.member(member, transports.get(member - 1).address());
            }
            int self = id;
            nodes.start(builder.stateMachine(new Slow(
                    new CoordinationStateMachine(),
                    () -> nodes.get(self).status().isLeader())));
        }
        RaftNode leader = nodes.leader();
        RaftNode follower = nodes.get(leader.identity().node().value() % 3 + 1);
        connect(Place.IN_LEADER, new LocalChannel(NodeAccess.of(leader)));
        connect(Place.IN_FOLLOWER, new LocalChannel(NodeAccess.of(follower)));
        connect(Place.REMOTE_AT_LEADER, remoteChannelTo(leader));
        connect(Place.REMOTE_AT_FOLLOWER, remoteChannelTo(follower));
    }

    @AfterEach
    void stop() throws Exception {
        try (nodes) {
            for (AutoCloseable resource : resources) {
                resource.close();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyLeaseSurvives(Place writer) {
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        resources.push(load::shutdownNow);

        var _ = load.scheduleAtFixedRate(() -> write(clients.get(writer)), 0, 1, MILLISECONDS);
        await().atMost(Duration.ofMinutes(2))
                .until(() -> writes.get() >= WRITES || !lostLeases().isEmpty());

        assertThat(lostLeases()).as("after %d writes", writes.get()).isEmpty();
    }

    /** Every other write shares only the channel with the coordinator, and so bypasses its window. */
    private void write(Client client) {
        Operation put = new Operation.Put("key", "value", Operation.NO_LEASE, Operation.ANY_REVISION);
        var _ = writes.incrementAndGet() % 2 == 0
                ? client.coordinator.put("key", "value")
                : client.channel.propose(put.encode());
    }

    private List<Place> lostLeases() {
        return Stream.of(Place.values())
                .filter(place -> !clients.get(place).lease.isValid())
                .toList();
    }

    private ServiceChannel remoteChannelTo(RaftNode node) {
        RaftEndpoint endpoint = RaftEndpoint.builder(node).listen("127.0.0.1:0").start();
        resources.push(endpoint);
        RaftClient client = RaftClient.of("overload", endpoint.uri().toString());
        resources.push(client);
        return client.group(0);
    }

    private void connect(Place place, ServiceChannel channel) {
        Coordinator coordinator = Coordinator.of(channel);
        resources.push(coordinator);
        clients.put(
                place,
                new Client(
                        channel,
                        coordinator,
                        coordinator.lease(Duration.ofSeconds(5)).join()));
    }
}
