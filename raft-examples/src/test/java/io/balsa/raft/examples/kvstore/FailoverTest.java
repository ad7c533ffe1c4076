package io.balsa.raft.examples.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.fixtures.Timeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("FailoverTest: Three kvstore processes")
class FailoverTest {

    @Test
    @DisplayName("keep a key, and expire another, after the leader that stored them is killed")
    void surviveTheLeadersDeath(@TempDir Path directory) throws IOException {
        LocalCluster.Options options =
                LocalCluster.Options.of(3, Timeouts.ABOVE_PAUSES).withExtras("--json");
        try (LocalCluster cluster = new LocalCluster(directory, System.getProperty("java.class.path"), options)) {
            cluster.startAll();
            KvClient client = new KvClient(cluster.clients(), Duration.ofMinutes(1), KvClient.UnknownOutcome.RETRY);
            client.ask("PUT", "/kv/long?ttlMillis=3600000", new byte[] {1}).requireSuccess();
            client.ask("PUT", "/kv/short?ttlMillis=2000", new byte[] {2}).requireSuccess();
            long leader = await().ignoreExceptions().until(cluster::leader, id -> id > 0);

            cluster.kill(leader);

            await().pollInterval(Duration.ofMillis(200))
                    .until(() -> client.get("short").isEmpty());
            assertThat(client.get("long")).hasValue(new byte[] {1});
            assertThat(cluster.logOf(leader)).content().contains("\"clients\":\"" + cluster.client(leader) + "\"");
        }
    }
}
