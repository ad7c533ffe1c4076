package io.balsa.raft.transport.http;

import static io.balsa.raft.transport.http.Server.awaitDelivery;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.transport.http.wire.Address;
import io.balsa.raft.transport.http.wire.Hello;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("PeerAddressTest: The address of a peer")
@Timeout(60)
class PeerAddressTest {

    @AutoClose
    private final Server one = Server.start(1);

    @ParameterizedTest
    @CsvSource({
        "' HTTP://Node-1:7001/ ', Node-1:7001",
        "a.example.:1, a.example.:1",
        "[fe80::1%eth0]:1, [fe80::1%eth0]:1",
        "bücher.example:1, xn--bcher-kva.example:1"
    })
    void mayBeSpelledInOrdinaryWays(String text, String dialled) {
        assertThat(Address.ofPeer(text, /* tls= */ false)).hasToString(dialled);
    }

    @ParameterizedTest
    @CsvSource({
        "n4:http://127.0.0.1:7004, is not an address",
        "raft_1:7001, underscore",
        "https://a:1, has no TLS",
        "127.0.0.1:0, port 0"
    })
    void isRefusedWithAReasonIfItCannotBeDialled(String address, String reason) {
        assertThatThrownBy(() -> one.transport.checkAddress(address))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(address, reason);
    }

    @ParameterizedTest
    @CsvSource({"raft-cluster, test, 0", "raft-cluster, other, 1", "raft-to, 5, 1", "raft-address, nonsense, 1"})
    void isLearnedOnlyFromAValidHello(String header, String value, int dropped) throws IOException {
        try (Server nine = Server.start(9);
                RawPeer peer = new RawPeer(one.transport.port())) {
            Map<String, String> hello = RawPeer.helloWith(Hello.ADDRESS, nine.transport.address());
            hello.put(header, value);
            peer.sendHello(hello);

            one.send(nine, 1);

            assertThat(one.transport.framesToUnknownPeers()).isEqualTo(dropped);
        }
    }

    @Test
    @Tag("long")
    void isNotLearnedFromTheHolderOfAnotherNodesCertificate(@TempDir Path directory) throws Exception {
        TestAuthority authority = new TestAuthority("authority", directory);
        Tls tlsOfTwo = authority.tls(authority.issue(2));
        Tls tlsOfFour = authority.tls(authority.issue(4));
        try (Server two = Server.start(2, settings -> settings.tls(tlsOfTwo));
                Server three = Server.start(3, settings -> settings.tls(tlsOfFour))) {
            advertiseTo(three, two);
            await().until(() -> three.link().problem().orElse("").contains("is not for node 3"));

            two.send(three, 1);

            assertThat(two.transport.framesToUnknownPeers()).isOne();
        }
    }

    @Test
    void revertsToTheMembershipsAddressWhenThePeerReturnsThere() {
        String listed = Server.closedAddress();
        one.setPeers(Member.of(2, listed));
        try (Server atOtherAddress = Server.start(2)) {
            advertiseTo(atOtherAddress, one);
            awaitDelivery(one, atOtherAddress, 1);
            atOtherAddress.setPeers();

            try (Server member = Server.start(2, listed, settings -> settings)) {
                advertiseTo(member, one);

                awaitDelivery(one, member, 2);
            }
        }
    }

    @Test
    @Tag("long")
    void isDialledOnlyOnDemandForANonMember() {

        try (Server impatient = Server.start(1, Server::impatient);
                Server two = Server.start(2, Server::impatient)) {
            advertiseTo(two, impatient);
            awaitDelivery(impatient, two, 1);
            AtomicLong before = new AtomicLong();

            await("the end of keep-alives")
                    .pollInterval(Server.IMPATIENT_SILENCE_TIMEOUT)
                    .until(() -> {
                        long bytes = two.link().received().bytes();
                        return before.getAndSet(bytes) == bytes;
                    });

            awaitDelivery(impatient, two, 2);
        }
    }

    @Test
    void letsANodeJoinWhoseSeedsDoNotIncludeTheLeader() {
        HttpTransport first = boundTransport();
        HttpTransport second = boundTransport();
        try (Nodes nodes = new Nodes("test")) {
            RaftNode leader = nodes.start(nodes.builder(2).transport(first).member(2, first.address()));
            nodes.start(nodes.builder(3)
                    .transport(second)
                    .member(1, one.transport.address())
                    .join());
            leader.awaitLeader().join();
            leader.propose(new byte[1]).join();

            var added = leader.membership().addVoter(3, second.address());

            assertThat(added).succeedsWithin(Duration.ofSeconds(30)).matches(members -> members.isVoter(NodeId.of(3)));
        }
    }

    private static void advertiseTo(Server server, Server to) {
        server.transport.advertise(server.transport.address());
        server.setPeers(to.member());
    }

    private static HttpTransport boundTransport() {
        HttpTransport transport = Server.builder().listen("127.0.0.1:0").build();
        transport.bind();
        return transport;
    }
}
