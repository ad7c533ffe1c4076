package io.balsa.raft.examples.kvstore.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("KvMetricsTest: kvstore's metrics")
@Tag("long")
class KvMetricsTest {

    @Test
    @DisplayName("include the JVM's heap and pauses")
    void includeTheJvm() {
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = RaftNode.builder()
                        .cluster("test")
                        .id(1)
                        .member(1, "local:1")
                        .storage(new MemoryStorage())
                        .transport(network.transport())
                        .stateMachine(command -> new byte[0])
                        .build();
                KvMetrics metrics = new KvMetrics(node)) {
            String first = metrics.scrape();

            System.gc();

            assertThat(first).contains("jvm_memory_used_bytes{area=\"heap\"", "raft_commit_duration_seconds_bucket{");
            await().untilAsserted(() -> assertThat(metrics.scrape())
                    .contains("jvm_gc_pause_seconds_sum{")
                    .doesNotContain("NaN"));
        }
    }
}
