package io.balsa.raft.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("LocalNetworkTest: A local network")
class LocalNetworkTest {

    @AutoClose
    private final LocalNetwork network = new LocalNetwork(1);

    private LocalServerProbe server(long node) {
        return new LocalServerProbe(network, "orders", node);
    }

    @ParameterizedTest
    @DisplayName("delivers frames in the order they were sent, in each lane")
    @EnumSource(Lane.class)
    void keepsTheOrder(Lane lane) {
        LocalServerProbe one = server(1);
        LocalServerProbe two = server(2);

        IntStream.range(0, 1000).forEach(i -> one.send(2, lane, "" + i));

        await().until(() -> two.received.size() == 1000);
        assertThat(two.received)
                .isEqualTo(IntStream.range(0, 1000).mapToObj(i -> "n1: " + i).toList());
    }

    @Test
    @DisplayName("delivers a frame's group, and a joined copy of its parts")
    void joinsAndCopies() {
        LocalServerProbe one = server(1);
        CompletableFuture<ByteBuffer> received = new CompletableFuture<>();
        CompletableFuture<Integer> receivedGroup = new CompletableFuture<>();
        network.transport().start(new NodeIdentity("orders", NodeId.of(2), 2), new Transport.Receiver() {
            @Override
            public void onFrame(NodeId from, int group, ByteBuffer payload) {
                receivedGroup.complete(group);
                received.complete(payload);
            }

            @Override
            public void onUnreachable(NodeId peer) {}
        });
        ByteBuffer head = ByteBuffer.wrap("head,".getBytes(UTF_8));
        ByteBuffer body = ByteBuffer.wrap("body".getBytes(UTF_8)).asReadOnlyBuffer();

        one.transport.send(NodeId.of(2), new Frame(7, Lane.BULK, List.of(head, body)));
        ByteBuffer payload = received.join();
        payload.duplicate().put(0, (byte) 'H');

        assertThat(receivedGroup.join()).isEqualTo(7);
        assertThat(UTF_8.decode(payload).toString()).isEqualTo("Head,body");
        assertThat(head.get(0)).isEqualTo((byte) 'h');
    }

    @Test
    @DisplayName("keeps clusters apart, even if their servers have the same ids")
    void keepsClustersApart() {
        LocalServerProbe one = server(1);
        LocalServerProbe two = server(2);
        LocalServerProbe foreign = new LocalServerProbe(network, "invoices", 2);
        LocalServerProbe otherForeign = new LocalServerProbe(network, "invoices", 1);

        one.send(2, "to orders");
        otherForeign.send(2, "to invoices");

        await().until(() -> two.received.size() + foreign.received.size() == 2);
        assertThat(two.received).containsExactly("n1: to orders");
        assertThat(foreign.received).containsExactly("n1: to invoices");
    }

    @Test
    @DisplayName("drops frames for a non-member")
    void dropsFramesForNonMembers() {
        LocalServerProbe one = server(1);
        LocalServerProbe two = server(2);
        one.transport.members(List.of());

        one.send(2, "lost");

        assertThat(network.droppedFrames()).isEqualTo(1);
        assertThat(two.received).isEmpty();
    }

    @Test
    @DisplayName("drops frames that are sent before the transport starts")
    void dropsFramesBeforeStart() {
        Frame frame = new Frame(0, Lane.URGENT, List.of(ByteBuffer.allocate(1)));

        network.transport().send(NodeId.of(2), frame);

        assertThat(network.droppedFrames()).isEqualTo(1);
    }

    @Test
    @DisplayName("counts delivered frames")
    void countsDeliveries() {
        LocalServerProbe one = server(1);
        LocalServerProbe two = server(2);

        one.send(2, "x");
        two.send(1, "y");

        await().until(() -> network.deliveredFrames() == 2);
        assertThat(network.droppedFrames()).isZero();
    }

    @Test
    @DisplayName("reports an absent server to the sender once")
    void reportsAnAbsentServerOnce() {
        LocalServerProbe one = server(1);
        LocalServerProbe two = server(2);

        one.send(3, "lost");
        one.send(3, "lost, too");
        two.send(1, "after that");

        await().until(() -> !one.received.isEmpty());
        assertThat(one.unreachable).containsExactly(NodeId.of(3));
    }

    @Test
    @DisplayName("reports a server again if it started and closed meanwhile")
    void reportsEachAbsence() {
        LocalServerProbe one = server(1);
        one.send(2, "lost");
        LocalServerProbe two = server(2);
        two.transport.close();

        one.send(2, "lost, too");

        await().until(() -> one.unreachable.size() == 2);
        assertThat(one.unreachable).containsExactly(NodeId.of(2), NodeId.of(2));
    }

    @Test
    @DisplayName("reports a closed server to its peers, even if they send nothing")
    void reportsAClosedServer() {
        LocalServerProbe one = server(1);
        LocalServerProbe two = server(2);

        two.transport.close();

        await().until(() -> one.gone.contains(NodeId.of(2)));
    }

    @Test
    @DisplayName("refuses a second server of the same cluster and id")
    void refusesAnIdTwice() {
        server(1);

        assertThatExceptionOfType(TransportException.class)
                .isThrownBy(() -> server(1))
                .withMessage("Node 1 of cluster 'orders' is on this local network already; close it first, or give"
                        + " this one another id.");
    }

    @Test
    @DisplayName("accepts a new server with the id of a closed one")
    void acceptsARestartedServer() {
        LocalServerProbe one = server(1);
        server(2).transport.close();
        LocalServerProbe again = server(2);

        one.send(2, "welcome back");

        await().until(() -> again.received.contains("n1: welcome back"));
    }

    @Test
    @DisplayName("does not start a transport twice")
    void doesNotStartTwice() {
        LocalServerProbe one = server(1);

        assertThatIllegalStateException()
                .isThrownBy(() -> one.transport.start(new NodeIdentity("orders", NodeId.of(2), 2), one));
    }

    @Test
    @DisplayName("refuses servers after it is closed")
    void refusesServersOnceClosed() {
        network.close();

        assertThatExceptionOfType(TransportException.class)
                .isThrownBy(() -> server(1))
                .withMessage("Cannot start orders/n1/1: the local network is closed.");
    }
}
