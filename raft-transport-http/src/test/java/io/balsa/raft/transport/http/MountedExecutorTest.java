package io.balsa.raft.transport.http;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.wire.Hello;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 is mounted in an application's server, which also serves a page. Its peers have their own servers. */
@DisplayName("MountedExecutorTest: On the application's executor, a mounted transport")
@Timeout(60)
class MountedExecutorTest {

    private static final NodeId SELF = NodeId.of(1);
    private static final String DETACHED = "continues after its handler has returned";

    private final List<Runnable> cleanups = new ArrayList<>();
    private final Recorder recorder = new Recorder();
    private final AtomicInteger runningHandlers = new AtomicInteger();

    private record Application(HttpServer server, HttpContext context, HttpTransport transport) {

        int port() {
            return server.getAddress().getPort();
        }
    }

    @AfterEach
    void close() {
        for (int i = cleanups.size() - 1; i >= 0; i--) {
            cleanups.get(i).run();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "fixed, 1",
        "fixed, 2",
        "wrapped, 1",
        "wrapped, 2",
        "wrapped, 4",
        "stealing, 2",
        "stealing, 4",
        "rejecting, 2",
        "caller-runs, 2",
        "blocking, 2"
    })
    @Tag("long")
    void leavesAThreadWhileTwoPeersUseEveryLane(String kind, int threads) throws Exception {
        Application application = mount(executor(kind, threads), Server.impatient(builder()));

        deliverOnEveryLane(peer(2, application, Server::impatient));
        deliverOnEveryLane(peer(3, application, Server::impatient));

        await().until(() -> runningHandlers.get() < threads);
        awaitPage(application);
    }

    @ParameterizedTest
    @CsvSource({"fixed, 4, 1", "fixed, 5, 2", "stealing, 4, 1", "stealing, 5, 2", "rejecting, 5, 2", "wrapped, 50, 1"})
    void offersTheControlStreamOnlyIfTheExecutorIsKnownToSuffice(String kind, int threads, String protocol)
            throws Exception {
        Application application = mount(executor(kind, threads), builder());

        assertThat(offeredProtocol(application)).isEqualTo(protocol);
    }

    @ParameterizedTest
    @CsvSource({"wrapped, 5, 2", "wrapped, 4, 1", "fixed, 4, 1"})
    void goesByTheDeclaredNumberOfThreads(String kind, int declared, String protocol) throws Exception {
        Application application = mount(executor(kind, 50), builder().mounted(declared));

        assertThat(offeredProtocol(application)).isEqualTo(protocol);
    }

    @Test
    void refusesToDeclareNoThreads() {
        assertThatIllegalArgumentException().isThrownBy(() -> builder().mounted(0));
    }

    @Test
    void knowsThatVirtualThreadsSuffice() throws Exception {
        Application application = mount(executor("virtual", 0), builder());

        assertThat(offeredProtocol(application)).isEqualTo("2");
    }

    @Test
    void worksBehindAFilterThatClosesEachExchange() throws Exception {
        Application application = mount(executor("wrapped", 4), builder());
        application.context().getFilters().add(Filter.afterHandler("closes", HttpExchange::close));

        deliverOnEveryLane(peer(2, application, settings -> settings));

        await().untilAsserted(() -> assertThat(runningHandlers).hasValue(2));
    }

    @Test
    @Tag("long")
    void closesTheConnectionOfAStreamThatHasOutlivedItsHandler() throws Exception {
        Application application = mount(executor("fixed", 1), builder());
        try (CapturedLog log = CapturedLog.ofWarnings();
                RawPeer peer = new RawPeer(application.port())) {
            peer.openStream();
            await().until(() -> !log.containing(DETACHED).isEmpty());

            application.transport().close();

            assertThat(peer.isClosedWithoutResponse()).isTrue();
        }
    }

    @Test
    void endsAStreamWhoseWaitingThreadIsInterrupted() throws Exception {
        ExecutorService pool = own(Executors.newCachedThreadPool());
        Application application = mount(pool, builder().silenceTimeout(Duration.ofHours(1)));
        try (RawPeer peer = new RawPeer(application.port())) {
            String session = peer.sendHello(RawPeer.hello()).session();
            await().until(() -> runningHandlers.get() == 0);
            peer.beginStream(session);
            await().until(() -> runningHandlers.get() == 1);

            pool.shutdownNow();

            assertThat(peer.isClosedWithoutResponse()).isTrue();
        }
    }

    /** Runs in a child JVM whose servers accept few connections. More peers than that come and go, each with a detached stream. */
    static final class FewConnections {

        static final int LIMIT = 6;

        public static void main(String[] args) throws Exception {
            UnaryOperator<HttpTransport.Builder> security = settings ->
                    Server.impatient(args.length == 0 ? settings : settings.tls(Tls.sharedSecret(Path.of(args[0]))));
            MountedExecutorTest test = new MountedExecutorTest();
            try {
                HttpTransport transport = security.apply(builder()).build();
                HttpServer server = args.length == 0 ? HttpServer.create() : secureServer(transport);
                Application application = test.mount(server, test.executor("fixed", 1), transport);
                for (int id = 2; id < 2 + LIMIT + 1; id++) {
                    try (Server peer = test.peer(id, application, security)) {
                        test.deliverOnEveryLane(peer);
                        await().until(() -> test.runningHandlers.get() == 0);
                    }
                }
            } finally {
                test.close();
            }
        }

        private static HttpServer secureServer(HttpTransport transport) throws IOException {
            HttpsServer server = HttpsServer.create();
            server.setHttpsConfigurator(transport.httpsConfigurator());
            return server;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    @Tag("long")
    void leavesNoEndedStreamInTheServersTables(String scheme, @TempDir Path directory) throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(2));
        String[] arguments = scheme.equals("https") ? new String[] {secret.toString()} : new String[0];

        Launcher.java("-ea", "-Djdk.httpserver.maxConnections=" + FewConnections.LIMIT)
                .mainClass(FewConnections.class, arguments)
                .run(directory)
                .succeeded();
    }

    private Executor executor(String kind, int threads) {
        return switch (kind) {
            case "fixed" -> own(Executors.newFixedThreadPool(threads));
            case "wrapped" -> Executors.unconfigurableExecutorService(own(Executors.newFixedThreadPool(threads)));
            case "stealing" -> own(Executors.newWorkStealingPool(threads));
            case "rejecting" -> own(new ThreadPoolExecutor(0, threads, 1, SECONDS, new SynchronousQueue<>()));
            case "caller-runs" ->
                own(new ThreadPoolExecutor(
                        0, threads, 1, SECONDS, new SynchronousQueue<>(), new ThreadPoolExecutor.CallerRunsPolicy()));
            case "blocking" -> blockingAt(new Semaphore(threads));
            case "virtual" -> own(Executors.newVirtualThreadPerTaskExecutor());
            default -> throw new IllegalArgumentException(kind);
        };
    }

    private Executor blockingAt(Semaphore permits) {
        ExecutorService pool = own(Executors.newCachedThreadPool());
        return task -> {
            permits.acquireUninterruptibly();
            pool.execute(() -> {
                try {
                    task.run();
                } finally {
                    permits.release();
                }
            });
        };
    }

    private ExecutorService own(ExecutorService pool) {
        cleanups.add(pool::shutdownNow);
        return pool;
    }

    private static HttpTransport.Builder builder() {
        return Server.builder().mounted();
    }

    private Application mount(Executor executor, HttpTransport.Builder settings) throws IOException {
        return mount(HttpServer.create(), executor, settings.build());
    }

    private Application mount(HttpServer server, Executor executor, HttpTransport transport) throws IOException {
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(executor);
        server.createContext("/page", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(204, -1);
            }
        });
        HttpContext context = server.createContext(HttpTransport.PATH, exchange -> {
            runningHandlers.incrementAndGet();
            try {
                transport.handler().handle(exchange);
            } finally {
                runningHandlers.decrementAndGet();
            }
        });
        server.start();
        cleanups.add(() -> server.stop(0));
        cleanups.add(transport::close);
        transport.start(new NodeIdentity("test", SELF, 1), recorder);
        return new Application(server, context, transport);
    }

    /** The mounted node does not know this peer, so the peer's probes need the application's threads too. */
    private Server peer(int id, Application application, UnaryOperator<HttpTransport.Builder> settings) {
        Server peer = Server.start(id, settings);
        cleanups.add(peer::close);
        peer.setPeers(Member.of(1, "127.0.0.1:" + application.port()));
        return peer;
    }

    private void deliverOnEveryLane(Server peer) {
        List<Lane> lanes = List.of(Lane.values());
        for (Lane lane : lanes) {
            int number = (int) peer.id.value() * lanes.size() + lanes.indexOf(lane);
            await().untilAsserted(() -> {
                peer.send(SELF, Frames.numbered(lane, number));
                assertThat(recorder.numbers()).contains(number);
            });
        }
    }

    private static String offeredProtocol(Application application) throws IOException {
        try (RawPeer peer = new RawPeer(application.port())) {
            return peer.sendHello(RawPeer.helloWith(Hello.PROTOCOL, "1-2"))
                    .headers()
                    .getOrDefault(Hello.PROTOCOL, "none");
        }
    }

    /** Retries, because a rejecting pool may be busy with a peer's probe. */
    private static void awaitPage(Application application) {
        await().ignoreExceptionsInstanceOf(IOException.class).until(() -> {
            HttpURLConnection page = (HttpURLConnection) URI.create("http://127.0.0.1:" + application.port() + "/page")
                    .toURL()
                    .openConnection();
            page.setReadTimeout(5000);
            try {
                return page.getResponseCode() == 204;
            } finally {
                page.disconnect();
            }
        });
    }
}
