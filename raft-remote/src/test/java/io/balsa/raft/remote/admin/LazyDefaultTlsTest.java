package io.balsa.raft.remote.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.balsa.raft.transport.http.tls.TestCertificate;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client of a plain address, which redirects to an https address. */
final class LazyDefaultTlsTest {

    private SSLContext original;
    private SSLContext trusting;
    private HttpServer plain;
    private HttpsServer secure;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        original = SSLContext.getDefault();
        TestCertificate certificate = TestCertificate.create(directory, "server");
        trusting = certificate.trusting(certificate.certificate()).newContext();
        secure = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(trusting));
        secure.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        secure.start();
        plain = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        plain.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Location", secureAt("127.0.0.1") + "/stats");
            exchange.sendResponseHeaders(307, -1);
            exchange.close();
        });
        plain.start();
    }

    @AfterEach
    void stop() {
        SSLContext.setDefault(original);
        plain.stop(0);
        secure.stop(0);
    }

    @Test
    void followsTheRedirectWithTheDefaultContextWhichItHasNotLoadedBefore() {
        ClusterHttpClient client = client();
        SSLContext.setDefault(trusting);

        assertThat(client.send("GET", "/stats", new byte[0]).status()).isEqualTo(200);
    }

    @Test
    void refusesACertificateThatTheDefaultContextDoesNotTrust() {
        assertThatThrownBy(() -> client().sendTo(secureAt("127.0.0.1"), "GET", "/stats"))
                .hasMessageContaining("the TLS handshake with");
    }

    @Test
    void refusesATrustedCertificateOfAnotherHost() {
        SSLContext.setDefault(trusting);

        assertThatThrownBy(() -> client().sendTo(secureAt("localhost"), "GET", "/stats"))
                .hasMessageContainingAll("the TLS handshake with", "matching localhost");
    }

    private ClusterHttpClient client() {
        URI server = URI.create("http://127.0.0.1:" + plain.getAddress().getPort());
        return AdminClient.builder()
                .servers(List.of(server))
                .timeout(Duration.ofSeconds(30))
                .build()
                .http();
    }

    private URI secureAt(String host) {
        return URI.create("https://" + host + ":" + secure.getAddress().getPort());
    }
}
