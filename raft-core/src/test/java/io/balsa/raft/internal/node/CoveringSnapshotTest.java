package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.SnapshotAdmin;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("CoveringSnapshotTest: A snapshot that must cover an index")
class CoveringSnapshotTest {

    @AutoClose
    private final SteppedNode stepped = new SteppedNode(1).start().lead();

    private final SnapshotAdmin snapshots = stepped.node.snapshots();
    private final long next = stepped.status().lastIndex() + 1;

    /** Applies the next index and requests it while an older snapshot is still being written. */
    private CompletableFuture<SnapshotInfo> behindAnOlderSnapshot() {
        stepped.recorder.takesSnapshots = true;
        var unusedSnapshot = snapshots.trigger();
        var unusedCommand = stepped.propose("a");
        CompletableFuture<SnapshotInfo> covering = snapshots.covering(next);
        List.of("apply", "consensus", "log", "consensus", "apply", "apply").forEach(stepped.agents::step);
        assertThat(stepped.status().appliedIndex()).isEqualTo(next);
        assertThat(covering).isNotDone();
        return covering;
    }

    @Test
    @DisplayName("is taken after an older one in progress, and then reused")
    void waits() {
        CompletableFuture<SnapshotInfo> first = behindAnOlderSnapshot();
        stepped.agents.runAll();
        var _ = stepped.propose("b");
        stepped.agents.runAll();

        CompletableFuture<SnapshotInfo> second = snapshots.covering(next);
        stepped.agents.runAll();

        assertThat(first).isCompletedWithValueMatching(snapshot -> snapshot.index() == next);
        assertThat(second).isCompletedWithValue(first.join());
    }

    @Test
    @DisplayName("fails when the node closes")
    void closed() {
        CompletableFuture<SnapshotInfo> covering = behindAnOlderSnapshot();

        stepped.close();

        assertThat(failureOf(covering)).isInstanceOf(NodeStoppedException.class);
    }

    @Test
    @DisplayName("fails if the state machine takes no snapshots")
    void unsupported() {
        CompletableFuture<SnapshotInfo> covering = snapshots.covering(1);

        stepped.agents.runAll();

        assertThat(failureOf(covering)).isInstanceOf(ChangeRefusedException.class);
    }

    @Test
    @DisplayName("frees its read slot when cancelled")
    void cancelled() {
        snapshots.covering(next).cancel(false);

        assertThat(stepped.running().waitingReads()).isZero();
    }
}
