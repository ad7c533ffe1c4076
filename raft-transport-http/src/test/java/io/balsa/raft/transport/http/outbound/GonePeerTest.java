package io.balsa.raft.transport.http.outbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.http.Server;
import io.balsa.raft.transport.http.SilentPeer;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the evidence that a peer's process is dead, which lets the other nodes elect a leader at once. */
@DisplayName("GonePeerTest: A peer's process is reported as dead (onGone)")
@Timeout(60)
class GonePeerTest {

    private static final NodeId TWO = NodeId.of(2);

    @AutoClose
    private final Server one = Server.start(1);

    private void awaitMoreFailures() {
        awaitFailures(one, 3);
    }

    private static void awaitFailures(Server server, int more) {
        int before = server.recorder.unreachable().size();
        await().until(() -> server.recorder.unreachable().size() >= before + more);
    }

    @Test
    @DisplayName("once, after it closes the stream and refuses a new connection")
    void isReportedOnceAfterARefusal() {
        Server two = Server.start(2);
        Server.connectAndExchangeFrames(one, two);

        two.close();

        await().until(() -> one.recorder.gone().contains(TWO));
        awaitMoreFailures();
        assertThat(one.recorder.gone()).containsExactly(TWO);
    }

    @Test
    @DisplayName("a second time if it restarts and stops again")
    @Tag("long")
    void isReportedAgainAfterARestart() {
        Server two = Server.start(2);
        Server.connectAndExchangeFrames(one, two);
        String address = two.transport.address();
        two.close();
        await().until(() -> one.recorder.gone().size() == 1);

        try (Server again = Server.start(2, address, settings -> settings)) {
            again.setPeers(one.member());
            Server.awaitDelivery(one, again, 3);
            Server.awaitDelivery(again, one, 4);
        }

        await().until(() -> one.recorder.gone().size() == 2);
    }

    @Test
    @DisplayName("only after its last frame is delivered, which would otherwise make it look alive")
    void isReportedAfterItsLastFrame() {
        Server two = Server.start(2);
        Server.connect(one, two);
        await().until(() -> one.link().connected() && two.link().connected());
        one.recorder.pause();
        two.send(one, 1);
        await().until(one.recorder::hasBlockedFrame);

        two.close();
        awaitMoreFailures();
        assertThat(one.recorder.gone()).isEmpty();

        one.recorder.resume();
        await().until(() -> one.recorder.gone().contains(TWO));
        assertThat(one.recorder.numbers()).containsExactly(1);
    }

    @Test
    @DisplayName("if it had connected to this node, even though this node never reached it")
    void isReportedAfterOnlyAnInboundStream() {
        Server two = Server.start(2);
        one.setPeers(Member.of(2, Server.closedAddress()));
        two.setPeers(one.member());
        await().until(() -> one.link().received().bytes() > 0);
        awaitMoreFailures();
        assertThat(one.recorder.gone()).isEmpty();

        two.close();

        await().until(() -> one.recorder.gone().contains(TWO));
    }

    @Test
    @DisplayName("only if a stream to or from it has existed")
    void isNotReportedIfNeverConnected() {
        one.setPeers(Member.of(2, Server.closedAddress()));

        awaitMoreFailures();

        assertThat(one.recorder.gone()).isEmpty();
    }

    @Tag("long")
    @Test
    @DisplayName("only if its address no longer accepts connections")
    void isNotReportedWhileItListens() throws IOException {
        try (SilentPeer two = SilentPeer.afterHello(2)) {
            one.setPeers(Member.of(2, "127.0.0.1:" + two.port()));
            await().until(() -> two.streams() == 1);

            two.hangUp();

            awaitMoreFailures();
            assertThat(one.recorder.gone()).isEmpty();
        }
    }

    @Test
    @DisplayName(
            "only if it did not time out first, because connections may also be refused during a network partition")
    @Tag("long")
    void isNotReportedAfterSilence() throws IOException {
        try (Server impatient = Server.start(1, Server::impatient)) {
            try (SilentPeer two = SilentPeer.afterHello(2)) {
                impatient.setPeers(Member.of(2, "127.0.0.1:" + two.port()));
                await().until(() -> two.streams() == 1);
                awaitFailures(impatient, 1); // an earlier failure may be that of a slow dial
            }

            awaitFailures(impatient, 3);
            assertThat(impatient.recorder.gone()).isEmpty();
        }
    }
}
