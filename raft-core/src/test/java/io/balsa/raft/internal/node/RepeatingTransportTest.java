package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.transport.ForwardingReceiver;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("RepeatingTransportTest: Real nodes on a transport that repeats frames")
@Tag("long")
class RepeatingTransportTest {

    /** Remembers the last append from each peer, and can deliver it again. Reports no dead peers. */
    private static final class RepeatingTransport extends ForwardingTransport {

        private final Map<NodeId, Runnable> lastAppends = new ConcurrentHashMap<>();

        RepeatingTransport(Transport delegate) {
            super(delegate);
        }

        @Override
        public void start(NodeIdentity self, Receiver receiver) {
            super.start(self, new ForwardingReceiver(receiver) {
                @Override
                public void onFrame(NodeId from, int group, ByteBuffer payload) {
                    if (MessageCodec.decode(payload.duplicate()) instanceof AppendEntries) {
                        byte[] copy = new byte[payload.remaining()];
                        payload.duplicate().get(copy);
                        lastAppends.put(from, () -> receiver.onFrame(from, group, ByteBuffer.wrap(copy.clone())));
                    }
                    receiver.onFrame(from, group, payload);
                }

                @Override
                public void onGone(NodeId peer) {}
            });
        }
    }

    private final Map<RaftNode, RepeatingTransport> nodes = new ConcurrentHashMap<>();

    @Test
    void electALeaderWhileTheDeadLeadersAppendsKeepArriving() throws Exception {
        try (LocalCluster cluster = new LocalCluster(3)) {
            for (int id = 1; id <= 3; id++) {
                RepeatingTransport transport =
                        new RepeatingTransport(cluster.network().transport());
                nodes.put(
                        cluster.builder(id, new LocalCluster.Journal())
                                .transport(transport)
                                .build(),
                        transport);
            }
            try {
                nodes.keySet().forEach(RaftNode::start);
                RaftNode leader = awaitLeader(() -> {});
                NodeId dead = leader.identity().node();
                await().until(() -> nodes.values().stream()
                                .filter(transport -> transport.lastAppends.containsKey(dead))
                                .count()
                        == 2);

                nodes.remove(leader).close(); // the transport first, so that the leader cannot transfer leadership
                leader.close();
                RaftNode next = awaitLeader(() -> nodes.values()
                        .forEach(transport -> transport.lastAppends.get(dead).run()));

                assertThat(next.status().term()).isGreaterThan(leader.status().term());
            } finally {
                nodes.keySet().forEach(RaftNode::close);
            }
        }
    }

    private RaftNode awaitLeader(Runnable meanwhile) {
        return await().pollInterval(Duration.ofMillis(20))
                .until(
                        () -> {
                            meanwhile.run();
                            return nodes.keySet().stream()
                                    .filter(node -> node.status().isLeader()
                                            && node.status().commitIndex() > 0)
                                    .findAny();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }
}
