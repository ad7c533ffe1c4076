package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.runtime.health.TransportChecks;
import io.balsa.raft.storage.ForwardingStorage;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands that exceed the default frame limit, on real sockets. */
class LargeCommandsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MIB = 1 << 20;
    private static final int LARGE = 17 * MIB; // also more than the default queue

    @AutoClose
    private final Nodes nodes = new Nodes("large").config(config -> config.maxCommandBytes(LARGE));

    private final MemoryStorage learnersStore = new MemoryStorage();

    @Test
    @Tag("long")
    void oneSettingIsEnoughAndTheEntryIsSentOnce() {
        HttpTransport learnersTransport = bound("127.0.0.1:0");
        RaftNode leader = startLeader(learnersTransport.address());
        RaftNode learner = startLearner(leader, learnersTransport, LARGE);

        long index = leader.propose(new byte[LARGE]).join().index();

        assertThat(learner.awaitApplied(index)).succeedsWithin(TIMEOUT);
        await().untilAsserted(() -> assertThat(
                        learnersTransport.links().get(0).received().bytes())
                .isBetween((long) LARGE, (long) LARGE + MIB));
    }

    @Test
    @Tag("long")
    void theLeaderRefusesWhatAConnectedMemberCannotReceive() {
        HttpTransport learnersTransport = bound("127.0.0.1:0");
        RaftNode leader = startLeader(learnersTransport.address());
        RaftNode learner = startLearner(leader, learnersTransport, MIB);

        assertThatThrownBy(leader.propose(new byte[LARGE])::join)
                .cause()
                .hasMessageContaining("node 2 cannot receive")
                .isInstanceOfSatisfying(
                        ProposalRefusedException.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(ProposalRefusedException.Reason.TOO_LARGE));
        assertThat(learner.awaitApplied(leader.propose(new byte[6 * MIB]).join().index()))
                .succeedsWithin(TIMEOUT);
    }

    @Test
    @Tag("long")
    void healthNamesAMemberThatLaterProvesUnableUntilItsLimitIsRaised() {
        HttpTransport learnersTransport = bound("127.0.0.1:0");
        String address = learnersTransport.address();
        RaftNode leader = startLeader(address);
        long index = leader.propose(new byte[LARGE]).join().index();

        nodes.start(learner(leader, learnersTransport, MIB));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(leader.health().problems())
                        .anyMatch(problem -> problem.sentence().startsWith("node 2 cannot receive")));
        nodes.stop(2);
        RaftNode learner = nodes.start(learner(leader, bound(address), LARGE));

        assertThat(learner.awaitApplied(index)).succeedsWithin(TIMEOUT);
        await().atMost(TIMEOUT).until(() -> !leader.health().has(RaftHealth.Kind.PEER_LAGS));
    }

    @Test
    void theLeaderRefusesWhatItsDiskCannotHold() {
        RaftNode leader = nodes.start(nodes.builder(1, 1)
                .stateMachine(command -> new byte[0])
                .storage(new ForwardingStorage(new MemoryStorage()) {
                    @Override
                    public long usableBytes() {
                        return 10 * MIB;
                    }
                }));
        leader.awaitLeader().join();

        assertThatThrownBy(leader.propose(new byte[LARGE])::join)
                .cause()
                .isInstanceOfSatisfying(
                        ProposalRefusedException.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(ProposalRefusedException.Reason.DISK_FULL));
        assertThat(leader.propose(new byte[9 * MIB])).succeedsWithin(TIMEOUT);
    }

    @Test
    @Tag("long")
    void oneSettingIsEnoughOnHosts() {
        List<HttpTransport> transports = Stream.generate(
                        () -> Server.builder().listen("127.0.0.1:0").build())
                .limit(2)
                .toList();
        List<RaftHost> hosts = LongStream.of(1, 2)
                .mapToObj(id -> nodes.start(nodes.hostBuilder(id)
                        .transport(transports.get((int) id - 1))
                        .stateMachines(group -> command -> new byte[0])))
                .toList();
        List<Member> members = List.of(
                Member.of(1, transports.get(0).address()),
                Member.of(2, transports.get(1).address()));
        hosts.forEach(host -> host.create(7, members).join());

        RaftNode leader =
                Nodes.leaderAmong(hosts.stream().map(host -> host.group(7)).toList());

        assertThat(leader.propose(new byte[LARGE])).succeedsWithin(TIMEOUT);
    }

    @Test
    void aTransportWhoseLimitsAreSetOrFixedIsRefused() {
        Transport custom = new ForwardingTransport(Server.builder().mounted().build()) {
            @Override
            public void raiseFrameLimit(int bytes) {}
        };
        for (Transport transport : List.of(
                custom,
                Server.builder().mounted().maxFrameBytes(8 * MIB).build(),
                Server.builder().mounted().maxQueueBytes(Lane.ENTRIES, 16 * MIB).build())) {
            assertThatThrownBy(nodes.builder(1).member(1, "127.0.0.1:1").transport(transport)::build)
                    .hasMessageContainingAll("maxCommandBytes needs frames of 17826816 bytes");
            assertThatThrownBy(nodes.hostBuilder(1)
                            .stateMachines(group -> command -> new byte[0])
                            .transport(transport)::build)
                    .hasMessageContaining("maxCommandBytes needs frames of 17826816 bytes");
        }
    }

    @Test
    void aHeapThatIsTooSmallIsRefusedWithTheSizeThatItNeeds() {
        TransportChecks checks = new TransportChecks(
                Server.builder().mounted().build(),
                RaftConfig.builder().maxCommandBytes(128 * MIB).build());

        assertThat(checks.prepareForLargeCommands(1055L * MIB))
                .singleElement()
                .asString()
                .contains("at least 1056 MiB");
        assertThat(checks.prepareForLargeCommands(1056L * MIB)).isEmpty();
    }

    /** Nodes raise the limit of a transport that is bound, but not yet started. */
    private static HttpTransport bound(String address) {
        HttpTransport transport = Server.builder().listen(address).build();
        transport.bind();
        return transport;
    }

    private RaftNode startLeader(String learnersAddress) {
        HttpTransport transport = bound("127.0.0.1:0");
        RaftNode leader = nodes.start(nodes.builder(1)
                .member(1, transport.address())
                .stateMachine(command -> new byte[0])
                .transport(transport));
        leader.awaitLeader().join();
        leader.barrier().join();
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> leader.membership().addLearner(2, learnersAddress).join() != null);
        return leader;
    }

    private RaftNode startLearner(RaftNode leader, HttpTransport transport, int maxCommandBytes) {
        RaftNode learner = nodes.start(learner(leader, transport, maxCommandBytes));
        assertThat(learner.awaitApplied(leader.status().lastIndex())).succeedsWithin(TIMEOUT);
        return learner;
    }

    private RaftNode.Builder learner(RaftNode leader, HttpTransport transport, int maxCommandBytes) {
        return nodes.builder(2)
                .member(
                        1,
                        leader.status()
                                .membership()
                                .member(NodeId.of(1))
                                .orElseThrow()
                                .address())
                .join()
                .config(RaftConfig.builder().maxCommandBytes(maxCommandBytes).build())
                .stateMachine(command -> new byte[0])
                .storage(learnersStore)
                .transport(transport);
    }
}
