package io.balsa.raft.transport.http;

import static io.balsa.raft.transport.http.Server.awaitDelivery;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the proxy configurations of the documentation. Needs nginx and haproxy on the PATH. */
@DisplayName("ReverseProxyTest: Behind a reverse proxy, a transport")
@Tag("soak")
@Timeout(120)
class ReverseProxyTest {

    private static final String NGINX_MAIN = """
            daemon off;
            master_process off;
            pid nginx.pid;
            events {}
            http {
                access_log off;
                client_body_temp_path body;
                proxy_temp_path proxy;
                fastcgi_temp_path fastcgi;
                uwsgi_temp_path uwsgi;
                scgi_temp_path scgi;
                include snippet.conf;
            }
            """;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"nginx, plain", "haproxy, plain", "haproxy, tls"})
    void streamsOverOneConnectionAndReconnects(String program, String mode) throws Exception {
        Tls tls = Tls.sharedSecret(Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(2)));
        UnaryOperator<HttpTransport.Builder> settings =
                builder -> (mode.equals("tls") ? builder.tls(tls) : builder).silenceTimeout(Duration.ofSeconds(3));
        try (Server one = Server.start(1, settings);
                Server two = Server.start(2, settings)) {
            String proxyAddress = Server.closedAddress();
            String backendAddress = two.transport.address();
            ChildProcess proxy = start(
                    program,
                    snippet(program, mode)
                            .replace("10.0.0.1:7001", proxyAddress)
                            .replace("127.0.0.1:7101", backendAddress));
            try (proxy) {
                one.setPeers(Member.of(2, proxyAddress));
                two.setPeers(one.member());
                awaitDelivery(one, two, 0);

                sendSmallAndLargeFrames(one, two);
                await().during(Duration.ofSeconds(12)).until(() -> one.link().connected());
                assertThat(one.link().connections()).isOne();

                two.transport.close();
                await().until(() -> one.link().problem().isPresent());
                try (Server restarted = Server.start(2, backendAddress, settings)) {
                    awaitDelivery(one, restarted, 0);
                }
                assertThat(one.recorder.gone())
                        .as("no process is reported as dead, because the proxy still accepts connections")
                        .isEmpty();
            }
        }
    }

    private static void sendSmallAndLargeFrames(Server from, Server to) {
        for (Lane lane : List.of(Lane.ENTRIES, Lane.BULK)) {
            for (int bytes : new int[] {8, Frame.MAX_BYTES, 9}) {
                to.recorder.clear();
                from.send(to.id, Frames.sized(lane, bytes, bytes));
                await().until(() -> to.hasReceived(bytes));
            }
        }
    }

    private static String snippet(String program, String mode) throws IOException {
        return Pattern.compile("```" + program + "\\R(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../docs/operating/transport.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains("mode tcp") == mode.equals("tls"))
                .findFirst()
                .orElseThrow();
    }

    private ChildProcess start(String program, String snippet) throws IOException {
        Files.writeString(directory.resolve("snippet.conf"), snippet);
        Files.writeString(directory.resolve("nginx.conf"), NGINX_MAIN);
        Launcher launcher = program.equals("nginx")
                ? Launcher.program("nginx", "-e", "stderr", "-p", directory.toString(), "-c", "nginx.conf")
                : Launcher.program("haproxy", "-db", "-n", "100", "-f", "snippet.conf");
        return launcher.workingDirectory(directory).start(directory, program);
    }
}
