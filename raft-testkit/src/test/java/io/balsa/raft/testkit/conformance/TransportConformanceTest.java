package io.balsa.raft.testkit.conformance;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.transport.Transport;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("The transport conformance suite")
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
    private record Faulty(Transport delegate) implements Transport {

        @Override
        public void start(NodeIdentity self, Receiver receiver) {
            delegate.start(self, receiver);
        }

        @Override
        public int maxFrameBytes(Lane lane) {
            return 1024;
        }

        @Override
        public void members(Collection<Member> peers) {
            peers.forEach(peer -> URI.create(peer.address()));
            delegate.members(peers);
        }

        @Override
        public void send(NodeId to, Frame frame) {
            if (frame.group() >= 0) {
                delegate.send(to, frame);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {
            delegate.close();
        }
    }

    @Test
    void passesOnTheLocalNetwork() {
        try (LocalNetwork network = new LocalNetwork(1)) {
            TransportConformance.assertConforms(new Local(network::transport, Duration.ofSeconds(20)));
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.balsa.raft.testkit.conformance.TransportConformance#connectionChecks")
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
