package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("long")
final class FirstMistakesTest {

    private static final String BOOTSTRAP = "if the cluster is new, run 'bootstrap'";
    private static final String PASSWORD = "changeit";

    @TempDir
    private Path directory;

    @Test
    void statusBeforeTheBootstrapNamesIt() throws IOException {
        try (CounterCluster cluster = new CounterCluster("counter", directory)) {
            cluster.startExplicit(1);

            Result status = run(cluster, "status");

            assertThat(status.succeeded().err()).contains(BOOTSTRAP);
        }
    }

    @Test
    void aChangeBeforeTheBootstrapNamesIt() throws IOException {
        try (CounterCluster cluster = new CounterCluster("counter", directory)) {
            cluster.startExplicit(1);

            Result change = run(cluster, "promote", "2", "--timeout", "5s");

            assertThat(change.err()).contains("no leader is known at the moment; " + BOOTSTRAP);
        }
    }

    @Test
    void statusOfAWorkingClusterHasNoHint() throws IOException {
        try (CounterCluster cluster = new CounterCluster("counter", directory)) {
            cluster.start(1, 1);
            cluster.increment();

            Result status = run(cluster, "status");

            assertThat(status.succeeded().both()).doesNotContain(BOOTSTRAP);
        }
    }

    @Test
    void anUnknownCaNamesTheOption() throws GeneralSecurityException, IOException {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try {
            server.setHttpsConfigurator(new HttpsConfigurator(selfSigned()));
            server.start();
            String url = "https://127.0.0.1:" + server.getAddress().getPort();

            for (String command : List.of("status", "doctor", "members", "key list")) {
                List<String> line = new ArrayList<>(List.of(command.split(" ", -1)));
                line.addAll(List.of("--cluster", url));

                assertThat(InProcess.run(BalsaMain.commandLine(), line).both())
                        .as(command)
                        .containsOnlyOnce("--tls-authorities");
            }
        } finally {
            server.stop(0);
        }
    }

    private SSLContext selfSigned() throws GeneralSecurityException, IOException {
        Path store = directory.resolve("keys.p12");
        Launcher.keytool(store, PASSWORD, "-genkeypair -keyalg EC -dname CN=n1 -ext SAN=ip:127.0.0.1");
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    private Result run(CounterCluster cluster, String... command) throws IOException {
        Path token = Files.writeString(directory.resolve("token"), CounterCluster.token("admin"));
        List<Object> line = new ArrayList<>(List.of(command));
        line.addAll(List.of("--cluster", cluster.url(1), "--group", CounterCluster.GROUP, "--token-file", token));
        return InProcess.run(BalsaMain.commandLine(), line);
    }
}
