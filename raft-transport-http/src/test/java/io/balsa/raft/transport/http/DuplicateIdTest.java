package io.balsa.raft.transport.http;

import static io.balsa.raft.transport.http.Server.awaitDelivery;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.nodes.Nodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("DuplicateIdTest: Of two processes with one id")
@Timeout(180)
@Tag("long")
class DuplicateIdTest {

    private static final String ANY_PORT = "127.0.0.1:0";

    private final List<Server> servers = new ArrayList<>();
    private final Server one = start(1, ANY_PORT);
    private final String listed = Server.closedAddress();

    @AfterEach
    void close() {
        servers.forEach(Server::close);
    }

    @ParameterizedTest(name = "the other advertises the listed address: {0}")
    @ValueSource(booleans = {false, true})
    void theOneAtTheListedAddressWinsEvenIfItComesSecond(boolean isCopy) {
        one.setPeers(Member.of(2, listed));
        Server other = start(2, ANY_PORT);
        greet(other, isCopy ? listed : other.transport.address(), one);
        awaitDelivery(other, one, 1);
        if (!isCopy) {
            awaitDelivery(one, other, 2);
        }

        Server member = startTwo(listed, one);

        awaitDelivery(member, one, 3);
        awaitDelivery(one, member, 4);
        awaitRefusal(other);
        await().untilAsserted(() -> assertThat(one.transport.duplicateIds())
                .singleElement()
                .asString()
                .contains("two processes have the id 2", listed, "stop the refused process")
                .containsPattern("connects from 127.0.0.1:\\d+"));
        assertThat(other.transport.duplicateIds().get(0))
                .contains("pid " + ProcessHandle.current().pid() + ": stop it");
        assertThat(member.transport.duplicateIds()).isEmpty();
    }

    @Test
    void theLoserStaysOutWhileTheMemberRestarts() {
        Server member = connectedMember(one);
        Server other = startTwo(ANY_PORT, one);
        await().until(() -> other.transport.duplicateIds().toString().contains("answered at"));
        long connections = other.link().connections();

        member.close();
        await().until(() -> !one.recorder.gone().isEmpty());
        int refusals = other.recorder.unreachable().size();
        await().until(() -> other.recorder.unreachable().size() > refusals + 3);
        Server restarted = startTwo(listed, one);

        awaitDelivery(restarted, one, 3);
        awaitDelivery(one, restarted, 4);
        assertThat(other.link().connections()).isEqualTo(connections);
    }

    @Test
    void theLoserWinsOnceTheMembershipListsItsAddress() {
        Server member = connectedMember(one);
        Server other = startTwo(ANY_PORT, one);
        awaitRefusal(other);

        one.setPeers(other.member());

        awaitDelivery(other, one, 3);
        awaitDelivery(one, other, 4);
        awaitRefusal(member);
    }

    @Test
    void theLoserCountsAsMovedIfTheMemberStaysAway() {
        try (Server impatient = Server.start(1, settings -> settings.silenceTimeout(Duration.ofMillis(100)))) {
            Server member = connectedMember(impatient);
            Server other = startTwo(ANY_PORT, impatient);
            awaitRefusal(other);

            member.close();

            await().until(() -> other.link().connections() > 0);
            awaitDelivery(impatient, other, 3);
        }
    }

    @Test
    void theFirstStaysIfNeitherIsAtTheListedAddressAndTheReportEndsWithTheSecond() {
        one.setPeers(Member.of(2, listed));
        Server moved = startTwo(ANY_PORT, one);
        awaitDelivery(moved, one, 1);
        Server other = startTwo(ANY_PORT, one);

        awaitRefusal(other);
        awaitDelivery(one, moved, 2);
        await().until(() -> !one.transport.duplicateIds().isEmpty());
        other.close();

        await().until(() -> one.transport.duplicateIds().isEmpty());
    }

    @Test
    void theRefusedNodeReportsItInItsHealth() {
        connectedMember(one);
        try (Nodes nodes = new Nodes("test")) {
            RaftNode other = nodes.start(nodes.builder(2)
                    .member(1, one.transport.address())
                    .member(2, listed)
                    .transport(Server.builder().listen(ANY_PORT).build()));

            await().until(() -> other.health().has(RaftHealth.Kind.DUPLICATE_ID));
            assertThat(other.health().ready()).isFalse();
        }
    }

    private Server connectedMember(Server peer) {
        Server member = startTwo(listed, peer);
        peer.setPeers(member.member());
        awaitDelivery(member, peer, 1);
        awaitDelivery(peer, member, 2);
        return member;
    }

    private static void awaitRefusal(Server loser) {
        await().untilAsserted(() -> assertThat(loser.transport.duplicateIds())
                .singleElement()
                .asString()
                .contains("node 1 refuses this process: two processes have the id 2"));
    }

    private Server startTwo(String listen, Server peer) {
        Server two = start(2, listen);
        greet(two, two.transport.address(), peer);
        return two;
    }

    private static void greet(Server server, String advertised, Server peer) {
        server.transport.advertise(advertised);
        server.setPeers(peer.member());
    }

    private Server start(int id, String listen) {
        Server server = Server.start(id, listen, settings -> settings);
        servers.add(server);
        return server;
    }
}
