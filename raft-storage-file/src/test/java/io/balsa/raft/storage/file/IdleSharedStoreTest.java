package io.balsa.raft.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdleSharedStoreTest {
    @Test
    void periodicChecksDoNotVisitAHealthyGroup(@TempDir Path directory) {
        NodeIdentity identity = new NodeIdentity("shop", NodeId.of(1), 1);
        try (SharedFileStorage storage = SharedFileStorage.open(directory)) {
            storage.open(identity);
            storage.group(0).open(identity, Membership.ofVoters(List.of(Member.of(1, "a"))));

            synchronized (storage.usable().indexes.get(0)) { // a check that visits the group would block on this lock
                assertThat(CompletableFuture.supplyAsync(() -> {
                            storage.collect();
                            storage.groupsToCompact();
                            return storage.corruptGroups();
                        }))
                        .succeedsWithin(Duration.ofSeconds(5))
                        .isEqualTo(Set.of());
            }
        }
    }
}
