package io.balsa.raft.transport.http.outbound;

import static io.balsa.raft.transport.http.Server.awaitDelivery;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.Frames;
import io.balsa.raft.transport.http.LinkStatus;
import io.balsa.raft.transport.http.Server;
import io.balsa.raft.transport.http.SilentPeer;
import io.balsa.raft.transport.http.wire.WireFrame;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("LinkTest: A link")
@Timeout(60)
@Tag("long")
class LinkTest {

    private static final NodeId TWO = NodeId.of(2);

    @AutoClose
    private final Server one = start(1);

    @Test
    @DisplayName("reconnects after its peer restarts on the same port")
    void reconnectsAfterARestart() {
        Server two = start(2);
        connectAndDeliverTo(two);
        String address = two.transport.address();

        two.close();
        await().until(() -> one.recorder.unreachable().contains(TWO));
        // A peer that is still closing can grant a redial, so the count is final only once its port refuses the link.
        await().until(() -> one.link().problem().orElse("").contains("refused"));
        long before = one.link().connections();

        try (Server again = start(2, address)) {
            again.setPeers(one.member());
            awaitDelivery(one, again, 2);
            awaitDelivery(again, one, 3);
            assertThat(one.link().connections()).isEqualTo(before + 1);
        }
    }

    @Test
    @DisplayName("keeps its stream when the peer gets a wrong address, and reports that until it is corrected")
    void reportsAMistypedAddress() {
        Server atWrongAddress = start(2);
        Member mistyped = atWrongAddress.member();
        try (Server two = start(2)) {
            atWrongAddress.close();
            connectAndDeliverTo(two);

            one.setPeers(mistyped);

            await().until(() -> one.link().problem().orElse("").contains("not reachable at the new one"));
            awaitDelivery(one, two, 2);
            one.setPeers(two.member().withAddress(two.member().address().replace("127.0.0.1", "localhost")));
            await().until(() -> one.link().problem().isEmpty());
            assertThat(one.link().connections()).isEqualTo(1);
        }
    }

    @Test
    @DisplayName("follows its peer to a new address")
    void followsAChangedAddress() {
        Server two = start(2);
        connectAndDeliverTo(two);

        two.close();
        try (Server moved = start(2)) {
            one.setPeers(moved.member());

            awaitDelivery(one, moved, 2);
            assertThat(one.link().address()).isEqualTo(moved.transport.address());
        }
    }

    @Test
    @DisplayName("keeps its open stream when its peer's address changes")
    void keepsAnOpenStreamWhenTheAddressChanges() {
        try (Server two = start(2)) {
            connectAndDeliverTo(two);

            one.setPeers(Member.of(2, Server.closedAddress()));
            awaitDelivery(one, two, 2);

            assertThat(one.link().connections()).isEqualTo(1);
        }
    }

    @Test
    @DisplayName("stays up while idle, even if the peer has no link back")
    void staysUpWhenIdle() {
        try (Server two = start(2)) {
            one.setPeers(two.member());
            awaitDelivery(one, two, 1);

            await().during(Timeouts.ABOVE_PAUSES.multipliedBy(2))
                    .until(() -> one.link().connected() && one.link().connections() == 1);

            assertThat(one.recorder.unreachable()).isEmpty();
            assertThat(two.recorder.frames()).allMatch(frame -> frame.from().equals(one.id));
        }
    }

    @Test
    @DisplayName("never blocks the sender if the peer hangs from the start, and reports the peer as unreachable")
    void doesNotBlockIfThePeerHangs() throws IOException {
        try (SilentPeer silent = SilentPeer.neverResponding();
                Server sender = Server.start(3, settings -> settings.connectTimeout(Duration.ofMillis(100)))) {
            sender.setPeers(Member.of(2, "127.0.0.1:" + silent.port()));
            Frame large = Frames.sized(Lane.ENTRIES, 1, 1 << 20);

            for (int i = 0; i < 100; i++) {
                sender.send(TWO, large);
            }

            await().until(() -> sender.recorder.unreachable().size() >= 2);
            assertThat(sender.link().dropped().total()).isPositive();
        }
    }

    @Test
    @DisplayName("drops the frames that overflow its queue, and redials if the peer stops reading")
    void detectsAHalfOpenPeer() throws IOException {
        try (SilentPeer silent = SilentPeer.afterHello(2)) {
            one.setPeers(Member.of(2, "127.0.0.1:" + silent.port()));
            await().until(() -> silent.streams() == 1);
            Frame large = Frames.sized(Lane.ENTRIES, 1, 1 << 20);

            for (int i = 0; i < 100; i++) {
                one.send(TWO, large);
            }

            assertThat(one.link().dropped().queueFull()).isGreaterThan(50);
            await().until(() -> one.recorder.unreachable().contains(TWO));
            assertThat(one.link().dropped().linkLost()).isPositive();
            await().until(() -> silent.connections() >= 2);
        }
    }

    @Test
    @DisplayName("counts the frames that overflow any lane")
    void countsQueueOverflows() throws IOException {
        try (SilentPeer silent = SilentPeer.neverResponding();
                Server small = Server.start(
                        3, settings -> settings.maxQueueBytes(Lane.URGENT, 1024).maxQueueBytes(Lane.BULK, 2048))) {
            small.setPeers(Member.of(2, "127.0.0.1:" + silent.port()));
            int largestPayload = 1024 - WireFrame.OVERHEAD_BYTES;

            for (int i = 0; i < 5; i++) {
                small.send(TWO, Frames.sized(Lane.URGENT, 1, largestPayload));
                small.send(TWO, Frames.sized(Lane.BULK, 1, largestPayload));
            }

            assertThat(small.link().dropped().queueFull()).isEqualTo(4 + 3);
        }
    }

    @Test
    @DisplayName("drops an oversized frame and keeps working")
    void dropsAnOversizedFrame() {
        try (Server two = start(2)) {
            connectAndDeliverTo(two);

            one.send(TWO, Frames.sized(Lane.ENTRIES, 2, Frame.MAX_BYTES + 1));
            awaitDelivery(one, two, 3);

            assertThat(one.link().dropped().tooLarge()).isEqualTo(1);
            assertThat(two.hasReceived(2)).isFalse();
        }
    }

    @Test
    @DisplayName("opens the bulk stream for the first snapshot chunk, and reopens it after a loss")
    void opensTheBulkStreamWhenNeeded() {
        Server two = start(2);
        connectAndDeliverTo(two);

        one.send(TWO, Frames.sized(Lane.BULK, 2, 1 << 20));
        await().until(() -> two.hasReceived(2));

        String address = two.transport.address();
        two.close();
        try (Server again = start(2, address)) {
            await().untilAsserted(() -> {
                one.send(TWO, Frames.sized(Lane.BULK, 3, 1 << 20));
                assertThat(again.hasReceived(3)).isTrue();
            });
        }
    }

    @Test
    @DisplayName("survives a sender that is interrupted")
    void survivesAnInterruptedSender() throws InterruptedException {
        try (Server two = start(2)) {
            connectAndDeliverTo(two);

            Thread interrupted = new Thread(() -> {
                Thread.currentThread().interrupt();
                one.send(two, 2);
            });
            interrupted.start();
            interrupted.join();

            await().until(() -> two.hasReceived(2));
            assertThat(one.link().connections()).isEqualTo(1);
        }
    }

    @Test
    @DisplayName("counts its traffic")
    void countsTraffic() {
        try (Server two = start(2)) {
            connectAndDeliverTo(two);

            await().until(() ->
                    two.link().received().frames() == one.link().sent().frames());
            assertThat(one.link().sent().bytes()).isGreaterThanOrEqualTo(4 + WireFrame.OVERHEAD_BYTES);
            assertThat(two.link().received().bytes()).isGreaterThanOrEqualTo(4 + WireFrame.OVERHEAD_BYTES);
        }
    }

    @Test
    @DisplayName("reports its state, queued bytes and round-trip time")
    void reportsItsStatus() throws IOException {
        try (Server two = start(2);
                SilentPeer silent = SilentPeer.neverResponding();
                Server sender =
                        Server.start(3, settings -> settings.reconnect(Duration.ofHours(1), Duration.ofHours(1)))) {
            connectAndDeliverTo(two);

            await().until(() -> one.link().roundTrip().isPresent());
            assertThat(one.link().roundTrip().get()).isPositive().isLessThan(Timeouts.ABOVE_PAUSES);
            assertThat(one.link().state()).isEqualTo(LinkStatus.State.CONNECTED);
            await().until(() -> one.link().queuedBytes() == 0);

            sender.setPeers(Member.of(2, "127.0.0.1:" + silent.port()));
            sender.send(TWO, Frames.sized(Lane.ENTRIES, 1, 1000));

            assertThat(sender.link().state()).isEqualTo(LinkStatus.State.CONNECTING);
            assertThat(sender.link().queuedBytes()).isEqualTo(1000 + WireFrame.OVERHEAD_BYTES);
            assertThat(sender.link().roundTrip()).isEmpty();
            await().until(() -> sender.link().state() == LinkStatus.State.DISCONNECTED);
        }
    }

    @Test
    @DisplayName("uses little more memory than its queue's capacity if the peer stops reading")
    void boundsItsMemory() throws IOException {
        int bound = 4 << 20;
        try (SilentPeer silent = SilentPeer.afterHello(2);
                Server sender = Server.start(
                        3,
                        settings ->
                                settings.maxQueueBytes(Lane.ENTRIES, bound).silenceTimeout(Duration.ofMinutes(1)))) {
            sender.setPeers(Member.of(2, "127.0.0.1:" + silent.port()));
            await().until(() -> silent.streams() == 1);
            sender.send(TWO, Frames.sized(Lane.ENTRIES, 1, 1000));
            long before = usedAfterCollection();

            for (int i = 0; i < 2000; i++) {
                sender.send(TWO, Frames.sized(Lane.ENTRIES, i, 64 << 10));
            }

            assertThat(sender.link().dropped().queueFull()).isPositive();
            assertThat(usedAfterCollection() - before).isLessThan(bound + (1 << 20));
        }
    }

    private static Server start(long id) {
        return start(id, "127.0.0.1:0");
    }

    private static Server start(long id, String address) {
        return Server.start(id, address, settings -> settings);
    }

    private void connectAndDeliverTo(Server two) {
        Server.connect(one, two);
        awaitDelivery(one, two, 1);
    }

    private static long usedAfterCollection() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    @Test
    @DisplayName("to an invalid address is logged, and does not affect other links")
    void ignoresAnInvalidAddress() {
        try (CapturedLog log = CapturedLog.ofWarnings();
                Server two = start(2)) {
            one.setPeers(two.member(), Member.of(3, "nowhere"));

            awaitDelivery(one, two, 1);

            assertThat(log.containing("cannot send to node 3: 'nowhere' is not an address"))
                    .hasSize(1);
        }
    }
}
