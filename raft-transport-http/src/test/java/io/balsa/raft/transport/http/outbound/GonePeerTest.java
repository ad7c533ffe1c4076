package io.balsa.raft.transport.http.outbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.http.Server;
import io.balsa.raft.transport.http.SilentPeer;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What counts as evidence that the process of a peer is no more: the others may elect another leader at once then. */
@DisplayName("A peer is reported as gone")
@Timeout(60)
class GonePeerTest {

    private static final NodeId TWO = NodeId.of(2);

    private final Server one = Server.start(1);

    @AfterEach
    void close() {
        one.close();
    }

    private void awaitMoreFailures() {
        int before = one.recorder.unreachable().size();
        await().until(() -> one.recorder.unreachable().size() >= before + 3);
    }

    @Test
    @DisplayName("when it has ended our stream and refuses another, and once only")
    void endedAndRefused() {
        Server two = Server.start(2);
        Server.connect(one, two);
        await().until(() -> one.link().connected());

        two.close();

        await().until(() -> one.recorder.gone().contains(TWO));
        awaitMoreFailures();
        assertThat(one.recorder.gone()).containsExactly(TWO);
    }

    @Test
    @DisplayName("again when it was there meanwhile")
    void goneAgain() {
        Server two = Server.start(2);
        Server.connect(one, two);
        await().until(() -> one.link().connected());
        String address = two.transport.address();
        two.close();
        await().until(() -> one.recorder.gone().size() == 1);

        try (Server again = Server.start(2, address, settings -> settings)) {
            again.setPeers(one.member());
            await().until(() -> one.link().connected());
        }

        await().until(() -> one.recorder.gone().size() == 2);
    }

    @Test
    @DisplayName("when all that it sent has been taken, and not before: it would seem to be back")
    void afterItsLastFrame() {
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
    @DisplayName("when it had come to us, though we have never reached it")
    void neverReached() {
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
    @DisplayName("not if there never was a stream to it, or from it")
    void neverConnected() {
        one.setPeers(Member.of(2, Server.closedAddress()));

        awaitMoreFailures();

        assertThat(one.recorder.gone()).isEmpty();
    }

    @Tag("long")
    @Test
    @DisplayName("not if somebody still listens at its address")
    void stillListens() throws IOException {
        try (SilentPeer two = SilentPeer.afterHello(2)) {
            one.setPeers(Member.of(2, "127.0.0.1:" + two.port()));
            await().until(() -> two.streams() == 1);

            two.hangUp();

            awaitMoreFailures();
            assertThat(one.recorder.gone()).isEmpty();
        }
    }

    @Test
    @DisplayName("not if it was silent before: a network that is cut may refuse connections, too")
    void silentBefore() throws IOException {
        SilentPeer two = SilentPeer.afterHello(2);
        one.setPeers(Member.of(2, "127.0.0.1:" + two.port()));
        await().until(() -> two.streams() == 1);
        await().until(() -> one.recorder.unreachable().contains(TWO));

        two.close();

        awaitMoreFailures();
        assertThat(one.recorder.gone()).isEmpty();
    }
}
