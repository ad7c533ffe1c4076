package io.balsa.raft.testkit.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.ForwardingReceiver;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.transport.Transport;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("TransportConformanceTest: The transport conformance suite")
class TransportConformanceTest {

    private record Local(Supplier<Transport> transports, Duration timeout) implements TransportUnderTest {

        @Override
        public Transport create(NodeId node) {
            return transports.get();
        }

        @Override
        public String addressOf(NodeId node, Transport transport) {
            return "local";
        }
    }

    /**
     * Drops frames with a negative group id, reports a frame limit that it does not enforce, throws on bad addresses
     * and does not advertise its address.
     */
    private static final class Faulty extends ForwardingTransport {

        Faulty(Transport delegate) {
            super(delegate);
        }

        @Override
        public void advertise(String address) {}

        @Override
        public int maxFrameBytes(Lane lane) {
            return 1024;
        }

        @Override
        public void members(Collection<Member> peers) {
            peers.forEach(peer -> URI.create(peer.address()));
            super.members(peers);
        }

        @Override
        public void send(NodeId to, Frame frame) {
            if (frame.group() >= 0) {
                super.send(to, frame);
            }
        }
    }

    enum Fault {
        BLOCKING_SEND,
        UNBOUNDED_QUEUE,
        SINGLE_LANE,
        NO_CLUSTER_CHECK
    }

    /** Has exactly one fault. A blocking send waits for the receiver, as on a socket without a buffer. */
    private static final class Mutant extends ForwardingTransport {

        private final Fault fault;
        private final Object socket;

        Mutant(Transport delegate, Fault fault, Object socket) {
            super(delegate);
            this.fault = fault;
            this.socket = socket;
        }

        @Override
        public void start(NodeIdentity self, Receiver receiver) {
            String cluster = fault == Fault.NO_CLUSTER_CHECK ? "any" : self.cluster();
            super.start(new NodeIdentity(cluster, self.node(), self.storeId()), new ForwardingReceiver(receiver) {
                @Override
                public void onFrame(NodeId from, int group, ByteBuffer payload) {
                    synchronized (socket) {
                        receiver.onFrame(from, group, payload);
                    }
                }
            });
        }

        @Override
        public void send(NodeId to, Frame frame) {
            if (fault == Fault.BLOCKING_SEND) {
                synchronized (socket) {
                    super.send(to, frame);
                }
            } else {
                super.send(to, fault == Fault.SINGLE_LANE ? new Frame(frame.group(), Lane.BULK, frame.parts()) : frame);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "BLOCKING_SEND, never-blocks-the-sender, send or flush blocks",
        "UNBOUNDED_QUEUE, bounds-its-queues, queued 256 MiB",
        "SINGLE_LANE, keeps-lanes-apart, frames of other lanes are lost",
        "NO_CLUSTER_CHECK, rejects-other-clusters, from another cluster"
    })
    @Tag("long")
    void namesASingleFault(Fault fault, String name, String finding) {
        TransportConformance.Check check = Stream.concat(
                        TransportConformance.checks().stream(), TransportConformance.congestionChecks().stream())
                .filter(candidate -> candidate.name().equals(name))
                .findFirst()
                .orElseThrow();

        // Two faults show as a timeout. On a busy machine, a short one may end an earlier step instead.
        Stream<String> failures = Stream.of(500, 3_000, 20_000).map(millis -> {
            try (LocalNetwork network = new LocalNetwork(1)) {
                network.queueBytes(fault == Fault.UNBOUNDED_QUEUE ? Long.MAX_VALUE : 1 << 20);
                Local faulty =
                        new Local(() -> new Mutant(network.transport(), fault, network), Duration.ofMillis(millis));
                return String.valueOf(catchThrowable(() -> check.run(faulty)));
            }
        });

        assertThat(failures.filter(failure -> failure.contains(finding)).findFirst())
                .isPresent();
    }

    @Test
    void passesOnTheLocalNetwork() {
        try (LocalNetwork network = new LocalNetwork(1)) {
            TransportConformance.assertConforms(new Local(network::transport, Duration.ofSeconds(20)));
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({
        "io.balsa.raft.testkit.conformance.TransportConformance#connectionChecks",
        "io.balsa.raft.testkit.conformance.TransportConformance#congestionChecks"
    })
    @Tag("long")
    void passesTheConnectionChecksOnTheLocalNetwork(TransportConformance.Check check) {
        try (LocalNetwork network = new LocalNetwork(1)) {
            check.run(new Local(network::transport, Duration.ofSeconds(20)));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "delivers-every-lane-and-group",
                "replies-to-a-non-member",
                "honours-its-frame-limit",
                "survives-unusable-addresses",
                "delivers-once-both-ways-in-lane-urgent"
            })
    void failsOnAFaultyTransport(String name) {
        TransportConformance.Check check = Stream.concat(
                        TransportConformance.checks().stream(), TransportConformance.connectionChecks().stream())
                .filter(candidate -> candidate.name().equals(name))
                .findFirst()
                .orElseThrow();

        try (LocalNetwork network = new LocalNetwork(1)) {
            Local faulty = new Local(() -> new Faulty(network.transport()), Duration.ofMillis(100));

            assertThatThrownBy(() -> check.run(faulty))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageStartingWith(name);
        }
    }
}
