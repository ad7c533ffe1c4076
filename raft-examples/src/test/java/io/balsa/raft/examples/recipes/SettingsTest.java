package io.balsa.raft.examples.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.examples.recipes.Servers.Server;
import io.balsa.raft.examples.recipes.Settings.Version;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("Replicated settings")
class SettingsTest {

    @AutoClose
    private final Servers<Settings> servers = new Servers<>(Settings::new);

    @Test
    @DisplayName("reach whoever waits for them, on any server")
    void areWatched() {
        Server<Settings> watching = servers.follower();
        Version empty = read(watching);
        CompletableFuture<Version> next = watching.state().newerThan(empty);
        assertThat(next).isNotDone();

        assertThat(propose(servers.leader(), empty.with("colour", "green"))).isTrue();

        Version green = next.join();
        assertThat(green.values()).isEqualTo(Map.of("colour", "green"));
        assertThat(watching.state().newerThan(empty))
                .as("for who asks too late")
                .isCompletedWithValue(green);
        assertThat(watching.state().newerThan(green)).isNotDone();
    }

    @Test
    @DisplayName("of two who change the same ones are changed by the first only")
    void areNotOverwritten() {
        Version before = read(servers.leader());

        assertThat(propose(servers.leader(), before.with("colour", "green"))).isTrue();
        assertThat(propose(servers.follower(), before.with("size", "12"))).isFalse();

        Version now = read(servers.follower());
        assertThat(propose(servers.follower(), now.with("size", "12").without("colour")))
                .isTrue();
        assertThat(read(servers.leader()).values()).isEqualTo(Map.of("size", "12"));
    }

    @Test
    @DisplayName("are still watched when the leader is lost")
    void surviveLeader() {
        Server<Settings> watching = servers.follower();
        Version empty = read(watching);
        CompletableFuture<Version> next = watching.state().newerThan(empty);

        servers.stop(servers.leader());

        await().ignoreExceptions()
                .atMost(Duration.ofMinutes(1))
                .until(() -> propose(servers.leader(), empty.with("colour", "red"))
                        || !next.join().equals(empty));
        assertThat(next.join().values()).isEqualTo(Map.of("colour", "red"));
    }

    @Test
    @DisplayName("reach whoever waits on a server that lagged and got them by a snapshot")
    void areWatchedAcrossSnapshots() throws Exception {
        Settings lagging = new Settings();
        CompletableFuture<Version> next = lagging.newerThan(new Version(4, new TreeMap<>()));
        Settings ahead = new Settings();
        ahead.restore(new ByteArrayInputStream("{\"number\":7,\"values\":{\"size\":\"12\"}}".getBytes(UTF_8)));

        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        ahead.snapshot().orElseThrow().writeTo(snapshot);
        lagging.restore(new ByteArrayInputStream(snapshot.toByteArray()));

        assertThat(next.join()).isEqualTo(ahead.current());
    }

    private static Version read(Server<Settings> server) {
        return server.node()
                .read(ReadPolicy.LINEARIZABLE, server.state()::current)
                .join();
    }

    private static boolean propose(Server<Settings> server, Version changed) {
        return Settings.propose(server.node(), changed).join();
    }
}
