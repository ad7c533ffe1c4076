package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.kvstore.protocol.HttpContract;
import io.balsa.raft.examples.kvstore.state.Bytes;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.text.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@DisplayName("KvHttpsIT: The command line with https:// addresses")
class KvHttpsIT {

    private static final String PASSWORD = "changeit";

    private final List<HttpServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    @Test
    @DisplayName("verifies the certificate, and tries the next server instead of following a redirect to plain HTTP")
    void verifiesTheCertificateAndRefusesDowngrades(@TempDir Path directory) throws Exception {
        Path keys = directory.resolve("keys.p12");
        SSLContext context = selfSigned(keys);
        String plain = serve(HttpServer.create(), 200, "plain");
        String follower = serve(tls(context), 307, "http://" + plain + "/kv/a");
        String leader = serve(tls(context), 200, "secure");
        String cluster = "https://" + follower + ",https://" + leader;
        String trust = "-Djavax.net.ssl.trustStore=" + keys + " -Djavax.net.ssl.trustStorePassword=" + PASSWORD;

        Result trusting = Jar.launcher("get", "a", "--cluster", cluster)
                .environment(Map.of("JAVA_TOOL_OPTIONS", trust))
                .run(directory);
        Result doubting = Examples.kvstore("put", "a", "v", "--timeout", "2s", "--cluster", cluster);

        assertThat(trusting.out().strip()).as(trusting.err()).isEqualTo("secure");
        assertThat(doubting.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(doubting.err()).contains("nothing was done");
    }

    private static SSLContext selfSigned(Path keys) throws Exception {
        Launcher.keytool(keys, PASSWORD, "-genkeypair -keyalg EC -dname CN=proxy -ext SAN=ip:127.0.0.1");
        KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
        factory.init(KeyStore.getInstance(keys.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(factory.getKeyManagers(), null, null);
        return context;
    }

    private static HttpsServer tls(SSLContext context) throws IOException {
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        return server;
    }

    /** Responds with this text as both the body and the Location header. Returns {@code host:port}. */
    private String serve(HttpServer server, int status, String text) throws IOException {
        servers.add(server);
        server.bind(Endpoint.parse("127.0.0.1:0").toSocketAddress(), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("Content-Type", HttpContract.BINARY);
                exchange.getResponseHeaders().set("Location", text);
                exchange.sendResponseHeaders(status, text.length());
                Bytes.utf8(text).writeTo(exchange.getResponseBody());
            }
        });
        server.start();
        return "127.0.0.1:" + server.getAddress().getPort();
    }
}
