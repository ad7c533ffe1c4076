package io.balsa.raft.storage.file.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.GroupException;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.storage.file.io.ForwardingDisk;
import io.balsa.raft.storage.file.io.ForwardingFile;
import io.balsa.raft.storage.file.io.IoStep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Creations that queue up on a running host. The factory of group 1 waits until a test has queued the later ones. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BatchedCreationTest {

    /** The other voters never run, so nothing but a creation syncs. */
    private static final List<Member> VOTERS =
            List.of(Member.of(1, "local:1"), Member.of(2, "local:2"), Member.of(3, "local:3"));

    @AutoClose
    private final Nodes nodes = new Nodes("shop");

    @TempDir
    private Path directory;

    private final CompletableFuture<Void> queued = new CompletableFuture<>();
    private volatile IoStep beforeSync = () -> {};
    private volatile IntConsumer inFactory = group -> {};
    private RaftHost host;
    private CompletableFuture<RaftNode> first;

    @BeforeEach
    void start() {
        host = nodes.start(nodes.hostBuilder(1)
                .storage(SharedFileStorage.builder(new ObservedDisk())
                        .segmentBytes(1 << 16)
                        .build())
                .stateMachines(group -> {
                    if (group == 1) {
                        queued.join();
                    }
                    inFactory.accept(group);
                    return new Counter();
                }));
        host.create(0, VOTERS).join();
        first = host.create(1, VOTERS);
    }

    @Test
    void noReplicaIsVisibleBeforeItsSync() {
        CompletableFuture<Void> syncing = new CompletableFuture<>();
        CompletableFuture<Void> synced = new CompletableFuture<>();
        beforeSync = () -> {
            syncing.complete(null);
            synced.join();
        };
        CompletableFuture<RaftNode> second = host.create(2, VOTERS);

        queued.complete(null);
        syncing.join();

        try {
            assertThat(List.of(first, second)).noneMatch(CompletableFuture::isDone);
            assertThat(host.groups()).containsExactly(0);
        } finally {
            synced.complete(null);
        }
        second.join();
        assertThat(host.groups()).containsExactly(0, 1, 2);
    }

    @Test
    void aFailedSyncFailsEveryCreationAndStopsTheHost() {
        beforeSync = () -> {
            throw new IOException("injected");
        };
        List<CompletableFuture<RaftNode>> all = List.of(first, host.create(2, VOTERS), host.create(3, VOTERS));

        queued.complete(null);

        await().until(() -> all.stream().allMatch(CompletableFuture::isCompletedExceptionally));
        assertThatThrownBy(host.terminated()::join).hasCauseInstanceOf(StorageException.class);
    }

    @Test
    void aRefusedCreationLeavesNothingAndSparesTheOthers() {
        inFactory = group -> {
            if (group == 2) {
                throw new IllegalStateException("a bug");
            }
        };
        CompletableFuture<RaftNode> throwing = host.create(2, VOTERS);
        CompletableFuture<RaftNode> duplicate = host.create(1, VOTERS);
        CompletableFuture<RaftNode> unsupported = host.create(3, Membership.ofVoters(VOTERS), new Levels(2, 9));
        CompletableFuture<RaftNode> last = host.create(4, VOTERS);

        queued.complete(null);
        last.join();

        assertThatThrownBy(throwing::join).hasRootCauseMessage("a bug");
        assertThatThrownBy(duplicate::join).hasCauseInstanceOf(GroupException.class);
        assertThatThrownBy(unsupported::join).hasCauseInstanceOf(IllegalArgumentException.class);
        assertThat(host.groups()).containsExactly(0, 1, 4);
        inFactory = group -> {};
        Stream.of(2, 3).forEach(group -> host.create(group, VOTERS).join());
    }

    @Test
    void anAddressIsCheckedAgainstEarlierCreationsInTheQueue() {
        CompletableFuture<RaftNode> earlier = host.create(2, List.of(VOTERS.get(0), Member.of(4, "local:4")));
        CompletableFuture<RaftNode> conflicting = host.create(3, List.of(VOTERS.get(0), Member.of(4, "local:5")));

        queued.complete(null);

        assertThatThrownBy(conflicting::join).hasMessageContaining("has the address local:4 in other groups");
        assertThat(earlier).isCompleted();
    }

    @Test
    void aFactoryCanUseTheGroupsThatWereQueuedBeforeItsOwn() {
        inFactory =
                group -> assertThat(host.group(group - 1).identity().storeId()).isNotZero();
        List<CompletableFuture<RaftNode>> all = List.of(first, host.create(2, VOTERS), host.create(3, VOTERS));

        queued.complete(null);
        all.forEach(CompletableFuture::join);

        assertThat(host.groups()).containsExactly(0, 1, 2, 3);
    }

    @Test
    void aFactoryCanWaitForTheCreationsBeforeItsOwn() {
        Map<Integer, CompletableFuture<RaftNode>> all = new ConcurrentHashMap<>(Map.of(1, first));
        inFactory = group -> Optional.ofNullable(all.get(group - 1)).ifPresent(CompletableFuture::join);
        Stream.of(2, 3, 4).forEach(group -> all.put(group, host.create(group, VOTERS)));

        queued.complete(null);
        all.values().forEach(CompletableFuture::join);

        assertThat(host.groups()).containsExactly(0, 1, 2, 3, 4);
    }

    @Test
    void aDeletionWaitsForTheCreationsBeforeIt() {
        CompletableFuture<RaftNode> second = host.create(2, VOTERS);
        CompletableFuture<Void> deletion = host.destroy(2);

        queued.complete(null);
        deletion.join();

        assertThat(second).isCompleted();
        assertThat(host.groups()).containsExactly(0, 1);
    }

    private final class ObservedDisk extends ForwardingDisk {

        ObservedDisk() {
            super(new NioDisk(directory));
        }

        @Override
        protected DiskFile wrap(String name, DiskFile file) {
            return new ForwardingFile(file) {
                @Override
                public void force() throws IOException {
                    beforeSync.run();
                    super.force();
                }
            };
        }
    }
}
