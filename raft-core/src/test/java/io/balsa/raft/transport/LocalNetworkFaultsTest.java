package io.balsa.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("LocalNetworkFaultsTest: A local network with faults")
class LocalNetworkFaultsTest {

    private static final NodeId N1 = NodeId.of(1);
    private static final NodeId N2 = NodeId.of(2);
    private static final Duration DAY = Duration.ofDays(1);

    @AutoClose
    private final LocalNetwork network = new LocalNetwork(1);

    private final LocalServerProbe one = server(1);
    private final LocalServerProbe two = server(2);
    private final LocalServerProbe three = server(3);
    private final LocalServerProbe four = server(4);

    private LocalServerProbe server(long node) {
        return new LocalServerProbe(network, "orders", node);
    }

    /** Sends a frame from each server to each other one, and waits until all are delivered or dropped. */
    private void sendBetweenAllPairs() {
        List<LocalServerProbe> all = List.of(one, two, three, four);
        long countedBefore = network.deliveredFrames() + network.droppedFrames();
        for (LocalServerProbe server : all) {
            server.received.clear();
        }
        for (LocalServerProbe server : all) {
            for (long to = 1; to <= 4; to++) {
                if (!all.get((int) to - 1).equals(server)) {
                    server.send(to, "hi");
                }
            }
        }
        // A frame is counted just before its receiver is called, so also wait for the receivers.
        await().until(() -> network.deliveredFrames() + network.droppedFrames() == countedBefore + 12
                && all.stream().mapToInt(server -> server.received.size()).sum() + network.droppedFrames() >= 12);
    }

    @Test
    @DisplayName("drops frames between the groups of a partition")
    void partitions() {
        network.partition(Set.of(N1, N2), Set.of(NodeId.of(3), NodeId.of(4)));

        sendBetweenAllPairs();

        assertThat(one.received).containsExactly("n2: hi");
        assertThat(two.received).containsExactly("n1: hi");
        assertThat(three.received).containsExactly("n4: hi");
        assertThat(four.received).containsExactly("n3: hi");
    }

    @Test
    @DisplayName("puts the servers that a partition does not list into one group")
    void groupsTheUnlistedServers() {
        network.partition(Set.of(N1));

        sendBetweenAllPairs();

        assertThat(one.received).isEmpty();
        assertThat(two.received).containsExactlyInAnyOrder("n3: hi", "n4: hi");
    }

    @Test
    @DisplayName("replaces an earlier partition")
    void replacesThePartition() {
        network.partition(Set.of(N1));
        network.partition(Set.of(N2));

        sendBetweenAllPairs();

        assertThat(one.received).containsExactlyInAnyOrder("n3: hi", "n4: hi");
        assertThat(two.received).isEmpty();
    }

    @Test
    @DisplayName("refuses a partition with a server in two groups")
    void refusesAServerInTwoGroups() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> network.partition(Set.of(N1, N2), Set.of(N2)))
                .withMessage("node 2 cannot be in two groups at once");
    }

    @Test
    @DisplayName("can be cut in one direction only")
    void cutsOneWay() {
        network.cut(N1, N2);

        sendBetweenAllPairs();

        assertThat(two.received).containsExactlyInAnyOrder("n3: hi", "n4: hi");
        assertThat(one.received).contains("n2: hi");
    }

    @Test
    @DisplayName("delivers all frames again after healing")
    void heals() {
        network.partition(Set.of(N1));
        network.cut(N2, NodeId.of(3));

        network.heal();
        sendBetweenAllPairs();

        assertThat(network.droppedFrames()).isZero();
    }

    @Test
    @DisplayName("does not report a cut to the sender")
    void doesNotReportACut() {
        network.cut(N1, N2);
        one.send(2, "lost");

        two.send(1, "after that");

        await().until(() -> !one.received.isEmpty());
        assertThat(one.unreachable).isEmpty();
    }

    @Test
    @DisplayName("loses the frames in flight when a link is cut")
    void losesFramesInFlight() {
        DeliveryGate gate = new DeliveryGate(network);
        one.send(2, "before the cut");

        network.cut(N1, N2);
        gate.open();

        await().until(() -> network.droppedFrames() == 1);
        assertThat(two.received).isEmpty();
    }

    @Test
    @DisplayName("loses about the configured share of frames")
    void losesTheConfiguredShare() {
        network.loss(0.25);

        IntStream.range(0, 10_000).forEach(i -> one.send(2, "x"));

        await().until(() -> two.received.size() + network.droppedFrames() == 10_000);
        assertThat(network.droppedFrames()).isBetween(2300L, 2700L);
    }

    @Test
    @DisplayName("loses the same frames with the same seed")
    void losesTheSameFramesWithTheSameSeed() {
        assertThat(receivedWithLoss(5)).isEqualTo(receivedWithLoss(5)).isNotEqualTo(receivedWithLoss(6));
    }

    private static List<String> receivedWithLoss(long seed) {
        try (LocalNetwork lossy = new LocalNetwork(seed)) {
            LocalServerProbe sender = new LocalServerProbe(lossy, "orders", 1);
            LocalServerProbe receiver = new LocalServerProbe(lossy, "orders", 2);
            lossy.loss(0.5);
            IntStream.range(0, 100).forEach(i -> sender.send(2, "" + i));
            await().until(() -> receiver.received.size() + lossy.droppedFrames() == 100);
            return receiver.received;
        }
    }

    @Test
    @DisplayName("duplicates frames if configured to")
    void duplicates() {
        network.duplication(1);

        one.send(2, "x");

        await().until(() -> two.received.size() == 2);
        assertThat(two.received).containsExactly("n1: x", "n1: x");
    }

    @Test
    @DisplayName("delivers no frame before its delay is over")
    void delays() {
        network.delay(Duration.ofMillis(20), Duration.ofMillis(20));
        long sentAt = System.nanoTime();

        one.send(2, "x");

        await().pollInterval(Duration.ofMillis(1)).until(() -> !two.received.isEmpty());
        assertThat(Duration.ofNanos(System.nanoTime() - sentAt)).isGreaterThanOrEqualTo(Duration.ofMillis(20));
    }

    @Test
    @DisplayName("keeps the order of frames with a fixed delay")
    void keepsTheOrderWithAFixedDelay() {
        network.delay(Duration.ofMillis(1), Duration.ofMillis(1));

        IntStream.range(0, 500).forEach(i -> one.send(2, "" + i));

        await().until(() -> two.received.size() == 500);
        assertThat(two.received)
                .isEqualTo(IntStream.range(0, 500).mapToObj(i -> "n1: " + i).toList());
    }

    @Test
    @DisplayName("reorders frames with random delays")
    void reorders() {
        DeliveryGate gate = new DeliveryGate(network);
        network.delay(Duration.ZERO, Duration.ofMillis(100));
        IntStream.range(0, 20).forEach(i -> one.send(2, "" + i));
        network.delay(Duration.ZERO, Duration.ZERO);

        gate.open();

        await().until(() -> two.received.size() == 20);
        assertThat(two.received)
                .isNotEqualTo(IntStream.range(0, 20).mapToObj(i -> "n1: " + i).toList());
    }

    @Test
    @DisplayName("drops only the frames that exceed the queue's capacity")
    void dropsFramesBeyondTheQueueCapacity() {
        DeliveryGate gate = new DeliveryGate(network);
        network.queueBytes(10);

        one.send(2, "12345");
        one.send(2, "678901");
        one.send(2, "67890");
        gate.open();

        await().until(() -> two.received.size() == 2);
        assertThat(two.received).containsExactly("n1: 12345", "n1: 67890");
        assertThat(network.droppedFrames()).isEqualTo(1);
    }

    @Test
    @DisplayName("delivers a heartbeat while the bulk lane is full")
    void keepsLanesApart() {
        DeliveryGate gate = new DeliveryGate(network);
        network.queueBytes(10);

        one.send(2, Lane.BULK, "0123456789");
        one.send(2, Lane.URGENT, "heartbeat");
        gate.open();

        await().until(() -> two.received.contains("n1: heartbeat"));
    }

    @Test
    @DisplayName("frees queue capacity on delivery")
    void freesCapacityOnDelivery() {
        network.queueBytes(5);
        one.send(2, "12345");
        await().until(() -> two.received.size() == 1);

        one.send(2, "67890");

        await().until(() -> two.received.contains("n1: 67890"));
    }

    @Test
    @DisplayName("drops an oversized frame")
    void dropsAFrameThatIsTooLarge() {
        one.send(2, Lane.BULK, "x".repeat(Frame.MAX_BYTES + 1));

        assertThat(network.droppedFrames()).isEqualTo(1);
    }

    @ParameterizedTest(name = "{0} is refused")
    @DisplayName("accepts only probabilities from 0 to 1")
    @ValueSource(doubles = {-0.1, 1.1, Double.NaN})
    void refusesAnInvalidProbability(double probability) {
        assertThatIllegalArgumentException().isThrownBy(() -> network.loss(probability));
        assertThatIllegalArgumentException().isThrownBy(() -> network.duplication(probability));
    }

    @Test
    @DisplayName("refuses a delay range that is negative, reversed or longer than a day")
    void refusesAnImpossibleDelay() {
        assertThatIllegalArgumentException().isThrownBy(() -> network.delay(Duration.ofMillis(-1), DAY));
        assertThatIllegalArgumentException().isThrownBy(() -> network.delay(DAY, Duration.ZERO));
        assertThatIllegalArgumentException().isThrownBy(() -> network.delay(DAY, DAY.plusNanos(1)));
    }
}
