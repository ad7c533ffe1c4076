package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.TransportException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("LifecycleTest: A transport")
@Timeout(60)
class LifecycleTest {

    private static final NodeIdentity SELF = new NodeIdentity("test", NodeId.of(1), 1);

    /** Closing should take about a second. This allows for a busy machine, and still catches a hang. */
    private static final Duration MAX_CLOSE_TIME = Duration.ofSeconds(10);

    private static final Pattern TRANSPORT_THREADS = Pattern.compile("raft-.*|HTTP-Dispatcher|idle-timeout-task");
    private static final Pattern CLIENT_THREADS = Pattern.compile("HttpClient-.*");

    @Test
    @DisplayName("reports a port in use, and leaves no thread behind")
    void reportsAPortInUse() throws IOException {
        awaitNoThreads(TRANSPORT_THREADS);
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                HttpTransport transport = Server.builder()
                        .listen("127.0.0.1:" + other.getLocalPort())
                        .build()) {

            assertThatThrownBy(() -> transport.start(SELF, new Recorder()))
                    .isInstanceOf(TransportException.class)
                    .hasMessage("Cannot listen at 127.0.0.1:" + other.getLocalPort()
                            + ": the port is in use; stop the process using it, or choose another");

            awaitNoThreads(TRANSPORT_THREADS);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.1:7001, 'Cannot listen at 192.0.2.1:7001: this machine has no such address'",
        "no-such-host.invalid:7001, 'Cannot listen at no-such-host.invalid:7001: the host name is unknown'",
        "nonsense, 'Cannot listen: ''nonsense'' is not an address: expected host:port'"
    })
    @DisplayName("reports an unusable listen address, and leaves no thread behind")
    void reportsABadAddress(String address, String message) {
        try (HttpTransport transport =
                Server.builder().listen(address).plainHttp().build()) {
            assertThatThrownBy(() -> transport.start(SELF, new Recorder()))
                    .isInstanceOf(TransportException.class)
                    .hasMessageStartingWith(message);

            awaitNoThreads(TRANSPORT_THREADS);
        }
    }

    @Test
    @DisplayName("listens on all interfaces without TLS only with plainHttp(), and then warns")
    void needsPlainHttpToListenWithoutTls() {
        try (CapturedLog log = CapturedLog.ofWarnings();
                HttpTransport strict = Server.builder().listen("0.0.0.0:0").build();
                HttpTransport permissive =
                        Server.builder().listen("0.0.0.0:0").plainHttp().build()) {

            assertThatThrownBy(strict::bind)
                    .isInstanceOf(TransportException.class)
                    .hasMessageStartingWith("Cannot listen at 0.0.0.0:0 without TLS");
            permissive.bind();

            assertThat(log.containing("can read and change all data")).hasSize(1);
        }
    }

    @Test
    @DisplayName("holds its port from bind to close")
    void holdsItsPort() throws IOException {
        HttpTransport transport = Server.builder().listen("127.0.0.1:0").build();

        transport.bind();

        int port = transport.port();
        assertThatThrownBy(() -> new ServerSocket(port, 1, InetAddress.getLoopbackAddress()))
                .isInstanceOf(IOException.class);
        transport.close();
        new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
    }

    @Test
    @DisplayName("can start after a failed attempt, once its port is free")
    void startsOnceThePortIsFree() throws IOException {
        ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        try (HttpTransport transport =
                Server.builder().listen("127.0.0.1:" + other.getLocalPort()).build()) {
            assertThatThrownBy(() -> transport.start(SELF, new Recorder())).isInstanceOf(TransportException.class);
            other.close();

            transport.start(SELF, new Recorder());

            assertThat(transport.port()).isEqualTo(other.getLocalPort());
        }
    }

    @Tag("long")
    @ParameterizedTest(name = "with TLS: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("closes promptly with open streams, and leaves no thread behind")
    void closesInTime(boolean secured, @TempDir Path directory) throws IOException {
        awaitNoThreads(TRANSPORT_THREADS);
        Path secret = directory.resolve("secret");
        Files.writeString(secret, "a secret of the tests that is long enough");
        UnaryOperator<HttpTransport.Builder> security =
                settings -> secured ? settings.tls(Tls.sharedSecret(secret)) : settings;
        Server one =
                Server.start(1, settings -> security.apply(settings.silenceTimeout(MAX_CLOSE_TIME.multipliedBy(3))));
        Server two =
                Server.start(2, settings -> security.apply(settings.silenceTimeout(MAX_CLOSE_TIME.multipliedBy(3))));
        Server.connect(one, two);
        for (Lane lane : Lane.values()) {
            int number = lane.name().length(); // any number that differs between the lanes
            await().untilAsserted(() -> {
                one.send(two.id, Frames.numbered(lane, number));
                two.send(one.id, Frames.numbered(lane, number));
                assertThat(one.hasReceived(number)).isTrue();
                assertThat(two.hasReceived(number)).isTrue();
            });
        }

        Duration spent = timed(() -> {
            one.close();
            two.close();
        });

        assertThat(spent).isLessThan(MAX_CLOSE_TIME);
        awaitNoThreads(TRANSPORT_THREADS);
        awaitNoClientThreads();
        assertThat(one.transport.links()).isEmpty();
    }

    @Test
    @DisplayName("closes promptly while it dials a peer that hangs")
    void closesInTimeWhileDialling() throws IOException {
        try (SilentPeer silent = SilentPeer.neverResponding()) {
            Server one = Server.start(1, settings -> settings.connectTimeout(MAX_CLOSE_TIME.multipliedBy(3)));
            one.setPeers(Member.of(2, "127.0.0.1:" + silent.port()));
            await().until(() -> silent.connections() > 0);

            assertThat(timed(one::close)).isLessThan(MAX_CLOSE_TIME);
            awaitNoThreads(TRANSPORT_THREADS);
            awaitNoClientThreads();
        }
    }

    @Test
    @DisplayName("can be closed before it starts, and then cannot start")
    void closesUnstarted() {
        HttpTransport transport = Server.builder().listen("127.0.0.1:0").build();
        transport.close();

        assertThatThrownBy(() -> transport.start(SELF, new Recorder())).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(transport::port).isInstanceOf(IllegalStateException.class);
    }

    @Test
    @DisplayName("refuses a missing listen address and settings out of range")
    void refusesBadSettings() {
        HttpTransport.Builder builder = Server.builder();

        assertThatThrownBy(builder::build).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> builder.maxFrameBytes(0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> builder.maxQueueBytes(Lane.BULK, 1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> builder.connectTimeout(Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> builder.silenceTimeout(Duration.ofDays(1)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> builder.reconnect(Duration.ofSeconds(2), Duration.ofSeconds(1)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    static void awaitNoClientThreads() {
        awaitNoThreads(CLIENT_THREADS);
    }

    private static Duration timed(Runnable work) {
        long start = System.nanoTime();
        work.run();
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private static void awaitNoThreads(Pattern names) {
        await().untilAsserted(() -> assertThat(namesOf(names)).isEmpty());
    }

    private static List<String> namesOf(Pattern names) {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> names.matcher(name).matches())
                .toList();
    }
}
