package io.balsa.raft.transport.http;

import static io.balsa.raft.transport.http.Server.awaitDelivery;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.transport.TransportException;
import io.balsa.raft.transport.http.inbound.RaftHandler;
import io.balsa.raft.transport.http.inbound.StandaloneServer;
import io.balsa.raft.transport.http.wire.Address;
import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("ApplicationJvmTest: In the application's JVM, a transport")
@Timeout(60)
class ApplicationJvmTest {

    /**
     * Runs in a child JVM with a larger common pool, because on two cores CompletableFuture does not use the default
     * common pool.
     */
    static final class BusyCommonPool {

        public static void main(String[] args) {
            Semaphore never = new Semaphore(0);
            for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
                ForkJoinPool.commonPool().execute(never::acquireUninterruptibly);
            }
            await().until(() -> never.getQueueLength() == ForkJoinPool.getCommonPoolParallelism());
            try (Server one = Server.start(1);
                    Server two = Server.start(2)) {
                Server.connect(one, two);
                awaitDelivery(one, two, 1);
            }
        }
    }

    @Test
    @Tag("long")
    void connectsWhileTheCommonPoolIsBusy(@TempDir Path directory) throws Exception {
        Launcher.java("-Djava.util.concurrent.ForkJoinPool.common.parallelism=3")
                .mainClass(BusyCommonPool.class)
                .run(directory)
                .succeeded();
    }

    @Test
    @Tag("long")
    void neverAsksForAProxy() {
        List<URI> lookups = new CopyOnWriteArrayList<>();
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
                lookups.add(uri);
                return List.of(Proxy.NO_PROXY);
            }

            @Override
            public void connectFailed(URI uri, SocketAddress address, IOException failure) {}
        });

        try (Server one = Server.start(1)) {
            try (Server two = Server.start(2)) {
                Server.connectAndExchangeFrames(one, two);
            }
            await().until(() -> !one.recorder.gone().isEmpty());
        } finally {
            ProxySelector.setDefault(before);
        }

        assertThat(lookups).isEmpty();
    }

    @Test
    void warnsOfARequestLimitWhenMounted() {
        String property = "sun.net.httpserver.maxReqTime";
        System.setProperty(property, "3600");

        try (CapturedLog log = CapturedLog.ofWarnings();
                HttpTransport transport = HttpTransport.builder().mounted().build()) {
            transport.start(new NodeIdentity("test", NodeId.of(1), 1), new Recorder());

            assertThat(log.containing(property)).hasSize(1);
        } finally {
            System.clearProperty(property);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("long")
    void leaksNoDescriptorWhenItsPortIsTaken() throws IOException {
        try (Server owner = Server.start(1)) {
            long before = descriptors();

            for (int i = 0; i < 30; i++) {
                HttpTransport transport = HttpTransport.builder()
                        .listen(owner.transport.address())
                        .build();
                assertThatThrownBy(transport::bind).isInstanceOf(TransportException.class);
            }

            assertThat(descriptors() - before).isLessThan(15);
        }
    }

    @Test
    void reportsADeadClientThread() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (Server one = Server.start(1)) {
            assertThat(one.transport.failure()).isEmpty();

            Thread.getAllStackTraces().keySet().stream()
                    .filter(thread ->
                            !before.contains(thread) && thread.getName().endsWith("SelectorManager"))
                    .forEach(Thread::interrupt);

            await().until(() -> one.transport.failure().orElse("").contains("SelectorManager has died"));
        }
    }

    @Test
    void reportsADeadServerThread() {
        StandaloneServer server =
                StandaloneServer.bind(Address.parse("127.0.0.1:0"), Optional.empty(), /* plainAllowed= */ false);
        server.start(HttpTransport.PATH, RaftHandler.UNAVAILABLE, Runnable::run);
        Optional<String> whileRunning = server.failure();

        server.stop();

        assertThat(whileRunning).isEmpty();
        await().until(() -> server.failure().orElse("").contains("HTTP-Dispatcher has died"));
    }

    @Test
    void reportsAnErrorOnItsTimer() {
        RandomGenerator failing = () -> {
            throw new OutOfMemoryError("injected");
        };

        try (Server one = Server.start(1, settings -> settings.random(failing))) {
            one.setPeers(
                    Member.of(2, one.transport.address())); // the hello is refused, so the timer uses the random source

            await().until(() -> one.transport.failure().orElse("").contains("OutOfMemoryError: injected"));
        }
    }

    private static long descriptors() throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            return open.count();
        }
    }
}
