package io.balsa.raft.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.testkit.conformance.TransportConformance;
import io.balsa.raft.testkit.conformance.TransportUnderTest;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.SeededDecisions;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("SimulatedTransportTest: The simulated transport")
class SimulatedTransportTest {

    private static final class Simulated implements TransportUnderTest, SimulatedNetwork.Watcher {

        private final World world = new World(Draws.stream(1, "ties"), Optional.empty());
        private final SimulatedNetwork network =
                new SimulatedNetwork(world, new SeededDecisions(Plan.of(1)), NetworkProfile.RELIABLE, 3, this);
        private final Map<Transport, String> addresses = new HashMap<>();

        Simulated() {
            network.endFaults();
        }

        @Override
        public Transport create(NodeId node) {
            Transport transport = network.transport();
            String address = SimulatedNetwork.address((int) node.value(), addresses.size());
            network.move((int) node.value(), address);
            addresses.put(transport, address);
            return transport;
        }

        @Override
        public String addressOf(NodeId node, Transport transport) {
            return Objects.requireNonNull(addresses.get(transport));
        }

        @Override
        public void idle() {
            while (world.step()) {}
        }

        /** The simulator runs simultaneous events in random order. */
        @Override
        public boolean keepsOrder() {
            return false;
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.balsa.raft.testkit.conformance.TransportConformance#checks")
    void conforms(TransportConformance.Check check) {
        check.run(new Simulated());
    }

    @Test
    void aLinkOnDemandDelaysItsFirstFrameAndNoticesNoDeathBeforeIt() {
        Simulated simulated = new Simulated();
        List<String> calls = new ArrayList<>();
        Transport.Receiver receiver = new Transport.Receiver() {
            @Override
            public void onFrame(NodeId from, int group, ByteBuffer payload) {
                calls.add("frame after " + simulated.world.nowNanos() / 1_000_000 + " ms");
            }

            @Override
            public void onUnreachable(NodeId peer) {}

            @Override
            public void onGone(NodeId peer) {
                calls.add("gone");
            }
        };
        Transport one = simulated.create(NodeId.of(1));
        Transport two = simulated.create(NodeId.of(2));
        one.start(new NodeIdentity("test", NodeId.of(1), 1), receiver);
        two.start(new NodeIdentity("test", NodeId.of(2), 2), receiver);
        one.connectOnDemand(Set.of(NodeId.of(2)));
        one.members(List.of(Member.of(2, simulated.addressOf(NodeId.of(2), two))));

        simulated.network.reportGone(1, NodeId.of(2));
        one.send(NodeId.of(2), new Frame(-1, Lane.URGENT, List.of(ByteBuffer.allocate(1))));
        simulated.idle();
        simulated.network.reportGone(1, NodeId.of(2));

        assertThat(calls).containsExactly("frame after 30 ms", "gone");
    }

    @Test
    void cannotReplyToAPeerThatAdvertisedNoAddress() {
        Simulated simulated = new Simulated();
        List<NodeId> senders = new ArrayList<>();
        Transport.Receiver receiver = new Transport.Receiver() {
            @Override
            public void onFrame(NodeId from, int group, ByteBuffer payload) {
                senders.add(from);
            }

            @Override
            public void onUnreachable(NodeId peer) {}
        };
        Transport one = simulated.create(NodeId.of(1));
        Transport two = simulated.create(NodeId.of(2));
        one.start(new NodeIdentity("test", NodeId.of(1), 1), receiver);
        two.start(new NodeIdentity("test", NodeId.of(2), 2), receiver);
        one.members(List.of(Member.of(2, simulated.addressOf(NodeId.of(2), two))));
        Frame frame = new Frame(-1, Lane.URGENT, List.of(ByteBuffer.allocate(1)));

        one.send(NodeId.of(2), frame);
        simulated.idle();
        two.send(NodeId.of(1), frame);
        simulated.idle();

        assertThat(senders).containsExactly(NodeId.of(1));
    }
}
