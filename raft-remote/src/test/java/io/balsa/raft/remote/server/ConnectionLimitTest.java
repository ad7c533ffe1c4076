package io.balsa.raft.remote.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.protocol.WatchBatch;
import io.balsa.raft.remote.routing.Router;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {

    private static final int CONNECTIONS = 8;
    private static final Response OK = Response.of(200, "text/plain", new byte[0]);

    private final CountDownLatch busy = new CountDownLatch(6);
    private final CountDownLatch watching = new CountDownLatch(3);
    private final CountDownLatch release = new CountDownLatch(1);
    private final List<Socket> sockets = new ArrayList<>();
    private final JettyListener listener = new JettyListener(
            "test",
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            Optional.empty(),
            100,
            new Router(
                    List.of(
                            Route.of("GET", "/health/live", Set.of(), request -> OK),
                            Route.of("GET", WatchBatch.PATH, Set.of(), request -> {
                                watching.countDown();
                                release.await();
                                return OK;
                            }),
                            Route.of("GET", "/free", Set.of(), request -> OK),
                            Route.of("GET", "/busy", Set.of(), request -> {
                                busy.countDown();
                                release.await();
                                return OK;
                            })),
                    AccessControl.builder().build(),
                    Limits.defaults()),
            CONNECTIONS);

    @AfterEach
    void stop() throws IOException {
        release.countDown();
        for (Socket socket : sockets) {
            socket.close();
        }
        listener.close();
    }

    @Test
    void busyConnectionsLeaveSomeForRefusalsAndProbes() throws Exception {
        List<Socket> waiting = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            waiting.add(ask("/busy"));
        }
        busy.await();

        assertThat(status(ask("/busy"))).endsWith("503");
        assertThat(status(ask("/health/live"))).endsWith("200");
        release.countDown();
        assertThat(status(waiting.get(0))).endsWith("200");
    }

    @Test
    void watchesLeaveHalfOfTheRequestsToOtherRoutes() throws Exception {
        for (int i = 0; i < 3; i++) {
            ask(WatchBatch.PATH);
        }
        watching.await();

        assertThat(status(ask(WatchBatch.PATH))).endsWith("503");
        assertThat(status(ask("/free"))).endsWith("200");
    }

    @Test
    @Tag("long")
    void idleConnectionsMakeWayForNewOnes() throws IOException {
        for (int i = 0; i < CONNECTIONS; i++) {
            status(ask("/health/live"));
        }

        assertThat(status(ask("/health/live"))).endsWith("200");
    }

    @Test
    @Tag("long")
    void reachingTheLimitIsLogged() throws IOException {
        try (CapturedLog log = new CapturedLog(Level.INFO)) {
            for (int i = 0; i <= CONNECTIONS; i++) {
                status(ask("/health/live"));
            }

            assertThat(log.containing("test has reached its limit of 8 connections"))
                    .isNotEmpty();
        }
    }

    private Socket ask(String path) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), listener.port());
        sockets.add(socket);
        socket.setSoTimeout(20_000); // below the usual idle timeout
        socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(UTF_8));
        return socket;
    }

    private static String status(Socket socket) throws IOException {
        return new String(socket.getInputStream().readNBytes(12), UTF_8);
    }
}
