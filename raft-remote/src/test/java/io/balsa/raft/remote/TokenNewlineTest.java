package io.balsa.raft.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Right;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokenNewlineTest {

    private static final String TOKEN = "0123456789abcdef";

    @Test
    void aTokenFromAFileMayEndInANewline(@TempDir Path directory) throws Exception {
        AccessControl access = AccessControl.builder()
                .token("app", TOKEN + "\n", Set.of(Right.WRITE))
                .build();

        try (RaftNode node = Account.startAlone(directory);
                RaftEndpoint endpoint =
                        RaftEndpoint.builder(node).access(access).start();
                RaftClient client = RaftClient.builder()
                        .cluster(Account.CLUSTER)
                        .seeds(endpoint.uri().toString())
                        .token(TOKEN + "\r\n")
                        .build()) {
            assertThat(client.group(0).propose(new byte[8])).succeedsWithin(Duration.ofSeconds(60));
        }
    }
}
