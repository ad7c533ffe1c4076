package io.balsa.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.runtime.agent.StoreMark;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.MemoryStorage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("A lone voter whose first entry does not name its marked store")
final class LoneVoterTest {

    private static final NodeId SELF = NodeId.of(1);
    private static final long STORE = 77;

    @AutoClose
    private final SteppedCluster cluster =
            new SteppedCluster(1, SteppedNode.config().build());

    @Test
    void leadsIfAnEarlierReleaseWroteThatEntryOnThisStore() {
        restartWith(new HardState(1, Optional.of(SELF)));

        assertThat(cluster.propose(1, "first")).isCompleted();
        cluster.stop(1);
        cluster.start(1);
        assertThat(cluster.awaitLeader()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "2, true"})
    void waitsIfTheEntryMayBeACopy(long term, boolean voted) {
        restartWith(new HardState(term, voted ? Optional.of(SELF) : Optional.empty()));

        assertThat(cluster.node(1).status().isLeader()).isFalse();
        assertThat(cluster.node(1).status().lastIndex()).isOne();
    }

    private void restartWith(HardState hardState) {
        MemoryStorage store = new MemoryStorage();
        store.open(new NodeIdentity("test", SELF, STORE), StoreMark.with(SteppedNode.voters(1), SELF, STORE));
        store.writeHardState(hardState);
        store.append(EntryRun.of(1, 1, EntryKind.NO_OP, List.of(new byte[0])));
        store.sync();
        store.close();
        cluster.stop(1);
        cluster.stores.put(1L, store);
        cluster.start(1);
        cluster.advance(Duration.ofSeconds(10));
    }
}
