package io.balsa.raft.transport.http.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.transport.http.RawPeer;
import io.balsa.raft.transport.http.Server;
import io.balsa.raft.transport.http.TestAuthority;
import io.balsa.raft.transport.http.Tls;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Node 1 has valid credentials, and each test gives node 2 different ones. The tests assert the log lines that
 * operators see on both nodes.
 */
@DisplayName("TlsTest: With TLS, a server")
@Timeout(60)
class TlsTest {

    private static final String CERTIFICATE_REJECTED = "rejecting this node's certificate";

    private final CapturedLog log = CapturedLog.ofWarnings();

    @TempDir
    private Path directory;

    private TestAuthority authority;
    private Server one;

    @BeforeEach
    void startOne() throws GeneralSecurityException, IOException {
        authority = new TestAuthority("authority", directory);
        one = server(1, Optional.of(authority.tls(authority.issue(1))));
    }

    @AfterEach
    void close() {
        one.close();
        log.close();
    }

    @Test
    @DisplayName("connects in both directions with a valid certificate")
    @Tag("long")
    void connectsWithAValidCertificate() throws Exception {
        try (Server two = server(2, Optional.of(authority.tls(authority.issue(2))))) {
            Server.connectAndExchangeFrames(one, two);
            // A pause of the JVM can make the lookup seem slow.
            assertThat(log.containing("")).allMatch(line -> line.contains("reverse DNS takes"));
        }
    }

    @Test
    @DisplayName("may have its certificate in a PKCS #12 file")
    @Tag("long")
    void readsKeyStores() throws Exception {
        Tls tls = Tls.pkcs12(authority.keyStore(authority.issue(2), "secret"), "secret");
        try (Server two = server(2, Optional.of(tls))) {
            Server.connectAndExchangeFrames(one, two);
        }
    }

    @Test
    @DisplayName("may use the application's SSLContext")
    @Tag("long")
    void usesTheApplicationsContext() throws Exception {
        Tls tls = Tls.context(authority.context(Optional.of(authority.issue(2))));
        try (Server two = server(2, Optional.of(tls))) {
            Server.connectAndExchangeFrames(one, two);
        }
    }

    @Test
    @DisplayName("is rejected without a certificate")
    @Tag("long")
    void needsACertificate() throws Exception {
        assertBothSidesLogRefusal(
                Tls.context(authority.context(Optional.empty())),
                "node=1 rejected a peer claiming to be test/n2/2: no certificate was presented",
                "the peer rejected this node: no certificate was presented");
    }

    @Test
    @DisplayName("is rejected with a certificate of another CA")
    @Tag("long")
    void refusesAnotherAuthority() throws Exception {
        TestAuthority.Issued foreign = new TestAuthority("other", directory).issue(2);

        assertBothSidesLogRefusal(
                Tls.pem(foreign.certificateFile(), foreign.keyFile(), authority.file()),
                "node=1 rejected a server at localhost: its certificate (CN=test/2) is not signed by a trusted CA",
                CERTIFICATE_REJECTED);
        assertThat(log.containing("node=1 cannot send to node 2"))
                .anyMatch(line -> line.contains(
                        "the peer is not trusted: its certificate (CN=test/2) is not signed by a trusted CA"));
    }

    @Test
    @DisplayName("rejects its peers if it trusts another CA")
    @Tag("long")
    void trustsItsOwnAuthorityOnly() throws Exception {
        TestAuthority other = new TestAuthority("other", directory);
        TestAuthority.Issued issued = authority.issue(2);

        assertBothSidesLogRefusal(
                Tls.pem(issued.certificateFile(), issued.keyFile(), other.file()),
                "node=1 cannot send to node 2",
                "the peer is not trusted: its certificate (CN=test/1) is not signed by a trusted CA");
    }

    @Test
    @DisplayName("is rejected with the certificate of another node")
    @Tag("long")
    void refusesAnotherNode() throws Exception {
        assertBothSidesLogRefusal(
                authority.tls(authority.issue(3)),
                "node=1 rejected a peer claiming to be test/n2/2: its certificate (CN=test/3) is not for node 2 of cluster"
                        + " 'test'",
                "the peer rejected this node: its certificate (CN=test/3) is not for node 2 of cluster 'test'");
        assertThat(log.containing("node=1 cannot send to node 2"))
                .anyMatch(line ->
                        line.contains("the peer is not trusted: its certificate (CN=test/3) is not for node 2"));
    }

    @Test
    @DisplayName("is rejected with the certificate of another cluster")
    @Tag("long")
    void refusesAnotherCluster() throws Exception {
        assertBothSidesLogRefusal(
                authority.tls(authority.issue("raft://orders/2", Duration.ofDays(90))),
                "node=1 rejected a peer claiming to be test/n2/2: its certificate (CN=orders/2) is not for node 2 of"
                        + " cluster 'test'",
                "the peer rejected this node: its certificate (CN=orders/2) is not for node 2 of cluster 'test'");
    }

    @Test
    @DisplayName("is rejected with an expired certificate")
    @Tag("long")
    void refusesAnExpiredCertificate() throws Exception {
        assertBothSidesLogRefusal(
                authority.tls(authority.issue("raft://test/2", Duration.ofDays(-1))),
                "node=1 rejected a server at localhost: its certificate (CN=test/2) expired on 20",
                CERTIFICATE_REJECTED);
        assertThat(log.containing("node=2 peers will reject this node: its certificate (CN=test/2) expired on 20"))
                .hasSize(1);
    }

    @Test
    @DisplayName("does not connect to a server without TLS, in either direction")
    @Tag("long")
    void needsTlsOnBothSides() {
        assertBothSidesLogRefusal(
                null,
                "node=1 cannot send to node 2 at",
                "the peer closed the connection without a response; it may require TLS");
        assertThat(log.containing("node=1 cannot send to node 2 at")).anyMatch(line -> line.contains("has no TLS"));
    }

    @Test
    @DisplayName("is not dialled at an https address by a server without TLS")
    void doesNotDialHttpsWithoutTls() {
        try (Server plain = server(3, Optional.empty())) {
            plain.setPeers(new Member(one.id, "https://" + one.transport.address()));

            assertThat(log.containing("node=3 cannot send to node 1: https://")).hasSize(1);
            assertThat(plain.transport.links()).isEmpty();
        }
    }

    @Test
    @DisplayName("cannot open a stream with another server's session")
    void cannotUseTheSessionOfAnother() throws Exception {
        TestAuthority.Issued other = authority.issue(8);
        try (RawPeer nine = raw(authority.issue(9))) {
            String session = nine.sendHello(RawPeer.hello()).session();

            // It connects only now, because the server closes a connection that stays silent.
            try (RawPeer eight = raw(other)) {
                eight.beginStream(session);

                assertThat(eight.isClosedWithoutResponse()).isTrue();
            }
        }
    }

    private RawPeer raw(TestAuthority.Issued issued) throws GeneralSecurityException, IOException {
        return new RawPeer(authority
                .context(Optional.of(issued))
                .getSocketFactory()
                .createSocket("127.0.0.1", one.transport.port()));
    }

    /** Connects both nodes, and expects these log lines and no delivered frames. */
    private void assertBothSidesLogRefusal(@Nullable Tls tls, String logLineOfOne, String logLineOfTwo) {
        try (Server two = server(2, Optional.ofNullable(tls))) {
            Server.connect(one, two);

            await().untilAsserted(() -> {
                assertThat(log.containing(logLineOfOne)).isNotEmpty();
                assertThat(log.containing("node=2 cannot send to node 1 at"))
                        .anyMatch(line -> line.contains(logLineOfTwo));
            });
            await().until(() -> two.recorder.unreachable().size() >= 2);
            assertThat(two.recorder.frames()).isEmpty();
            assertThat(one.recorder.frames()).isEmpty();
        }
    }

    private static Server server(long id, Optional<Tls> tls) {
        return Server.start(id, settings -> {
            tls.ifPresent(settings::tls);
            return settings;
        });
    }
}
