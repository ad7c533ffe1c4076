package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.LocalCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A standalone node is closed while its restore is blocked. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ClosingDuringRestoreTest {

    private final LocalCluster cluster = new LocalCluster(1);
    private final CompletableFuture<Void> gate = new CompletableFuture<>();
    private final GatedDatabase database = new GatedDatabase(1, "restore", gate);
    private RaftNode node;

    @BeforeEach
    void closeDuringRestore() throws Exception {
        try (RaftNode first = start(new GatedDatabase(1 << 20))) {
            get(first.awaitLeader());
            get(first.snapshots().covering(get(first.readIndex())));
        }
        node = start(database);
        await().until(() -> database.calls.contains("restore"));
        node.close();
    }

    @AfterEach
    void close() {
        gate.complete(null);
        cluster.close();
    }

    @Test
    void theRestoreEndsAtItsNextReadAndTheDatabaseIsClosed() {
        gate.complete(null);

        await().until(() -> database.calls.contains("close"));
        assertThat(database.calls).containsExactly("restore", "close");
        assertThat(node.health().problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.sentence()).isEqualTo("the node is closed"));
    }

    @Test
    void theStorageIsClosedWhenTheRestoreReturns() {
        Runnable reopen =
                () -> cluster.storage(1).open(node.identity(), node.status().membership());
        assertThatThrownBy(reopen::run).hasMessageContaining("in use");

        gate.complete(null);

        await().untilAsserted(() -> assertThatCode(reopen::run).doesNotThrowAnyException());
    }

    private RaftNode start(GatedDatabase stateMachine) {
        RaftNode started = cluster.builder(1, stateMachine)
                .config(RaftConfig.builder()
                        .closeTimeout(Duration.ofMillis(200))
                        .snapshots(SnapshotConfig.builder().compress(false).build())
                        .build())
                .build();
        started.start();
        return started;
    }
}
