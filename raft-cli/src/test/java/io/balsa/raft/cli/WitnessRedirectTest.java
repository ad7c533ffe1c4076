package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.server.LeaderRedirect;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("WitnessRedirectTest: The witness's redirect")
@Timeout(60)
class WitnessRedirectTest {

    private static final List<String> UNCHANGED = List.of(
            "/kv/user:%E6%97%A5%e6%9c%ac",
            "/keys?match=%E6%97%A5*&a=b+c",
            "/kv/a%2Fb%25;v=1",
            "/kv/%2E%2E/...",
            "//kv//a/",
            "/kv/a?",
            "/keys?match=[a]|/../b");
    private static final List<String> REFUSED =
            List.of("/kv/user:日本", "/keys?match=日*", "/kv/é", "/kv/a\u007f", "/kv/a#b", "/kv/a/../b", "/kv/.");

    @AutoClose
    private final Nodes nodes = new Nodes("shop");

    @Test
    @DisplayName("keeps a request's target byte for byte, or refuses the request")
    void neverChangesARequest() throws IOException {
        RaftNode voter = nodes.start(nodes.builder(1, 1));
        RaftNode learner = nodes.start(nodes.builder(2, 1).join()); // like a witness, it never leads
        nodes.leader().membership().addLearner(2, "local:2").join();
        try (RaftEndpoint leader = RaftEndpoint.builder(voter).start();
                RaftEndpoint endpoint = RaftEndpoint.builder(learner)
                        .route(Route.of("PUT", "/*", Set.of(), new LeaderRedirect(learner)))
                        .start()) {
            for (String target : UNCHANGED) {
                await().untilAsserted(() -> assertThat(put(endpoint.uri(), target))
                        .startsWith("HTTP/1.1 307")
                        .contains("Location: " + leader.uri() + target + "\r\n"));
            }
            for (String target : REFUSED) {
                assertThat(put(endpoint.uri(), target)).as(target).startsWith("HTTP/1.1 400");
            }
        }
    }

    /** An HTTP client would encode or refuse these targets. */
    private static String put(URI server, String target) throws IOException {
        try (Socket socket = new Socket(server.getHost(), server.getPort())) {
            String head = "PUT " + target + " HTTP/1.1\r\nHost: " + server.getAuthority()
                    + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
