package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.examples.kvstore.demo.WriteLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("soak")
@DisplayName("KvClusterIT: Three server processes")
class KvClusterIT extends ProcessClusterFixture {

    private static final List<Long> ALL = List.of(1L, 2L, 3L);

    @BeforeEach
    void start() throws IOException {
        create(LocalCluster.Options.of(ALL.size(), Duration.ofMillis(800)));
        cluster.startAll();
    }

    @Test
    @DisplayName("keep all 10,000 acknowledged puts while each server in turn is killed and restarted")
    void surviveKillsInTurn() throws Exception {
        Map<String, String> acknowledged;
        try (WriteLoad load = WriteLoad.start(cluster.clients(), 8)) {
            awaitMore(load, 1_000);
            for (long id : ALL) {
                cluster.kill(id);
                awaitMore(load, 1_000);
                cluster.start(id);
                cluster.awaitUp(id);
                awaitMore(load, 500);
                operator.awaitCaughtUp(id);
            }
            awaitMore(load, Math.max(0, 10_000 - load.acknowledgedCount()));
            acknowledged = load.finish();
        }

        assertThat(acknowledged).hasSizeGreaterThanOrEqualTo(10_000);
        operator.assertNothingMissing(ALL, acknowledged);
    }

    @Test
    @DisplayName("keep all acknowledged writes when all servers are killed at once under load")
    void surviveAKillOfAll() throws Exception {
        Map<String, String> acknowledged;
        try (WriteLoad load = WriteLoad.start(cluster.clients(), 8)) {
            for (int round = 0; round < 3; round++) {
                awaitMore(load, 500);
                cluster.killAll();
                cluster.startAll();
            }
            awaitMore(load, 100);
            acknowledged = load.finish();
        }

        operator.assertNothingMissing(ALL, acknowledged);
    }
}
