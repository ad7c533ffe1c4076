package io.balsa.raft.transport.http;

import static io.balsa.raft.transport.http.Server.awaitDelivery;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.transport.Lane;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes start with certificates of an old CA, and their files are replaced while they run. */
@Tag("long")
@DisplayName("CertificateRenewalTest: New certificates")
@Timeout(60)
class CertificateRenewalTest {

    private final CapturedLog log = CapturedLog.ofWarnings();
    private final AtomicBoolean ruleFails = new AtomicBoolean();

    /** The certificate that each node last presented. */
    private final Map<NodeId, X509Certificate> presented = new ConcurrentHashMap<>();

    @TempDir
    private Path directory;

    private TestAuthority oldAuthority;
    private TestAuthority newAuthority;
    private Path authorities;
    private Server one;
    private Server two;

    @BeforeEach
    void connect() throws GeneralSecurityException, IOException {
        oldAuthority = new TestAuthority("old", directory);
        newAuthority = new TestAuthority("new", directory);
        authorities = directory.resolve("authorities.pem");
        trust(oldAuthority);
        one = start(1);
        two = start(2);
        Server.connect(one, two);
        awaitDelivery(one, two, 1);
        awaitDelivery(two, one, 1);
        // The control streams open after the main ones. One that is still dialling would present the next certificate.
        one.send(two.id, Frames.numbered(Lane.URGENT, 99));
        two.send(one.id, Frames.numbered(Lane.URGENT, 99));
        await().until(() -> one.hasReceived(99) && two.hasReceived(99));
    }

    @AfterEach
    void close() {
        one.close();
        two.close();
        log.close();
    }

    @Test
    @DisplayName("are presented to all peers without losing a link")
    void arePresentedWithoutLosingALink() throws Exception {
        TestAuthority.Issued renewed = oldAuthority.issue(2);

        install(2, renewed);

        await().until(() -> renewed.certificate().equals(presented.get(two.id)));
        awaitDelivery(two, one, 2);
        assertThat(one.recorder.unreachable()).isEmpty();
        assertThat(two.recorder.unreachable()).isEmpty();
        assertThat(two.link().dropped().total()).isZero();
        assertThat(log.containing("")).isEmpty();

        one.close();
        two.close();
        LifecycleTest.awaitNoClientThreads();
    }

    @Test
    @DisplayName("lose no frame under load")
    void loseNoFrame() throws Exception {
        two.recorder.clear();
        AtomicInteger sent = new AtomicInteger();
        AtomicBoolean renewed = new AtomicBoolean();
        Thread sender = new Thread(() -> {
            while (!renewed.get()) {
                // Stay below the queue's capacity, so that only a renewal could cause a drop.
                if (sent.get() - two.recorder.frames().size() < 10_000) {
                    one.send(two, sent.getAndIncrement());
                } else {
                    Thread.onSpinWait();
                }
            }
        });
        sender.start();

        for (int i = 0; i < 3; i++) {
            TestAuthority.Issued next = oldAuthority.issue(1);
            install(1, next);
            await().until(() -> next.certificate().equals(presented.get(one.id)));
            // So far only the hello has used the new certificate. Wait until the new stream is open,
            // so that the next renewal opens another one.
            int before = i + 1;
            await().until(() -> one.link().connections() > before);
        }
        renewed.set(true);
        sender.join();

        assertThat(one.link().dropped().total()).isZero();
        await().until(() -> two.recorder.frames().size() >= sent.get());
        assertThat(two.recorder.numbers())
                .isEqualTo(IntStream.range(0, sent.get()).boxed().toList());
        assertThat(one.link().connections()).isGreaterThan(3);
    }

    @Test
    @DisplayName("may come from a new CA once both CAs are trusted; removing the old CA disconnects its users")
    void replaceAnAuthority() throws Exception {
        trust(oldAuthority, newAuthority);
        install(1, newAuthority.issue(1));
        await().until(() -> newAuthority.hasSigned(presented.get(one.id)));
        awaitDelivery(one, two, 2);
        assertThat(two.recorder.unreachable()).isEmpty();

        trust(newAuthority);

        await().until(() -> two.recorder.unreachable().contains(one.id));
        await().until(() ->
                log.containing("node=1 rejected a server at localhost: its certificate (CN=test/2) is not signed")
                                .size()
                        == 1);
        install(2, newAuthority.issue(2));
        awaitDelivery(one, two, 3);
        awaitDelivery(two, one, 3);
    }

    @Test
    @DisplayName("are ignored if they are unusable, and the log says why")
    void areIgnoredIfUnusable() throws Exception {
        Files.writeString(
                certificateOf(2), Files.readString(certificateOf(2)) + "-----BEGIN CERTIFICATE-----\nhalf a fi");

        await().until(() -> !log.containing("node=2 cannot load the new certificate, keeping the current one")
                .isEmpty());
        install(2, oldAuthority.issue(2), oldAuthority.issue(2)); // the key of another certificate

        await().until(() -> !log.containing("the private key does not match the certificate of CN=test/2")
                .isEmpty());
        awaitDelivery(two, one, 2);
        assertThat(two.link().connections()).isEqualTo(1);
        await().until(() -> two.transport.failingTasks().toString().contains("the private key does not match"));

        install(2, oldAuthority.issue(2));

        await().until(() -> two.transport.failingTasks().isEmpty());
    }

    @Test
    @DisplayName("are loaded even after the application's rule has thrown")
    void areLoadedAfterTheRuleThrew() throws Exception {
        ruleFails.set(true);
        await().until(() ->
                !log.containing("node=2 cannot check the certificates").isEmpty());
        await().until(() -> two.transport.failingTasks().toString().contains("the rule has failed"));
        ruleFails.set(false);
        TestAuthority.Issued renewed = oldAuthority.issue(2);

        install(2, renewed);

        await().until(() -> renewed.certificate().equals(presented.get(two.id)));
    }

    @Test
    @DisplayName("do not replace the connection if the peer rejects them, and the log says why")
    void keepTheOldConnectionIfRejected() throws Exception {
        install(2, newAuthority.issue(2));

        await().until(() ->
                !log.containing("node=2 keeping the old connection to node 1").isEmpty());
        awaitDelivery(two, one, 2);
        assertThat(two.recorder.unreachable()).isEmpty();
    }

    private Server start(long id) throws GeneralSecurityException, IOException {
        install(id, oldAuthority.issue(id));
        Tls tls = Tls.pem(certificateOf(id), keyOf(id), authorities).withRule((certificate, cluster, node) -> {
            if (ruleFails.get()) {
                throw new IllegalStateException("the rule has failed");
            }
            presented.put(node, certificate);
            return true;
        });
        return Server.start(id, settings -> settings.tls(tls).certificateCheckInterval(Duration.ofMillis(20)));
    }

    private void trust(TestAuthority... trusted) throws IOException {
        StringBuilder all = new StringBuilder();
        for (TestAuthority authority : trusted) {
            all.append(Files.readString(authority.file()));
        }
        replace(authorities, all.toString());
    }

    private void install(long id, TestAuthority.Issued issued) throws IOException {
        install(id, issued, issued);
    }

    private void install(long id, TestAuthority.Issued certificate, TestAuthority.Issued key) throws IOException {
        replace(certificateOf(id), Files.readString(certificate.certificateFile()));
        replace(keyOf(id), Files.readString(key.keyFile()));
    }

    private void replace(Path file, String text) throws IOException {
        Path fresh = Files.createTempFile(directory, "fresh", "");
        Files.writeString(fresh, text);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private Path certificateOf(long id) {
        return directory.resolve("n" + id + ".pem");
    }

    private Path keyOf(long id) {
        return directory.resolve("n" + id + ".key");
    }
}
