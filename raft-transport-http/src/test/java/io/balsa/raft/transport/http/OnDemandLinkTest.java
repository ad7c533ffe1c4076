package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("OnDemandLinkTest: A member that is connected on demand")
class OnDemandLinkTest {

    @AutoClose
    private final Server one = Server.start(1);

    @AutoClose
    private final Server two = Server.start(2);

    @BeforeEach
    void listOnDemand() {
        one.transport.connectOnDemand(Set.of(two.id));
        one.setPeers(two.member());
    }

    @Test
    void getsItsLinkWithTheFirstFrameWhichIsNotLost() {
        assertThat(one.transport.links()).isEmpty();

        one.send(two, 7);

        await().until(() -> two.hasReceived(7));
    }

    @Test
    void getsAStandingLinkOnceItIsNeeded() {
        one.transport.connectOnDemand(Set.of());
        one.setPeers(two.member());

        await().until(() -> one.link().connected());
    }

    @Test
    @Tag("long")
    void losesAnIdleLinkAndIsReachedAgain() {
        try (Server impatient = Server.start(3, Server::impatient)) {
            impatient.transport.connectOnDemand(Set.of(two.id));
            impatient.setPeers(two.member());
            Server.awaitDelivery(impatient, two, 1);

            await().until(() -> impatient.transport.links().isEmpty());

            await().until(() -> impatient.recorder.unreachable().contains(two.id));
            assertThat(impatient.recorder.gone()).isEmpty();
            Server.awaitDelivery(impatient, two, 2);
        }
    }

    @Test
    @DisplayName("may dial this server, as an earlier release does, and gets no link back")
    void dialsWithoutALinkBack() {
        two.setPeers(one.member());

        Server.awaitDelivery(two, one, 1);

        assertThat(one.transport.links()).isEmpty();
    }
}
