package io.balsa.raft.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.ForwardingStorage;
import io.balsa.raft.storage.MemoryHostStorage;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageFullException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real nodes and hosts that read oversized entries from their logs. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class OversizedLoadsTest {

    private static final int LARGE_BYTES = 64 << 10;
    private static final int GROUPS = 8;

    @AutoClose
    private final Nodes nodes = new Nodes("shop")
            .config(config ->
                    config.maxCommandBytes(LARGE_BYTES).maxPendingBytes(8192).maxBatchBytes(1024));

    @Test
    void aHostReplaysOneOversizedEntryAtATime() {
        MemoryHostStorage storage = new MemoryHostStorage();
        try (RaftHost host =
                nodes.start(nodes.hostBuilder(1).storage(storage).stateMachines(group -> command -> new byte[0]))) {
            for (int group = 0; group < GROUPS; group++) {
                RaftNode node =
                        host.create(group, List.of(Member.of(1, "local:1"))).join();
                node.awaitLeader().join();
                proposeLarge(node, 2);
            }
        }
        AtomicInteger applying = new AtomicInteger();
        AtomicInteger mostAtOnce = new AtomicInteger();
        AtomicInteger applied = new AtomicInteger();

        nodes.start(nodes.hostBuilder(1).storage(storage).applyThreads(GROUPS).stateMachines(group -> command -> {
            mostAtOnce.accumulateAndGet(applying.incrementAndGet(), Math::max);
            LockSupport.parkNanos(10_000_000); // gives other groups the chance to overlap
            applying.decrementAndGet();
            applied.incrementAndGet();
            return new byte[0];
        }));

        await().until(() -> applied.get() == 2 * GROUPS);
        assertThat(mostAtOnce).hasValue(1);
    }

    @Test
    void followersWithFullDisksDoNotKeepAnotherFromCatchingUp() {
        AtomicBoolean full = new AtomicBoolean(true);
        AtomicInteger refusing = new AtomicInteger();
        RaftNode leader = nodes.start(nodes.builder(1, 1).stateMachine(command -> new byte[0]));
        leader.awaitLeader().join();
        long last = proposeLarge(leader, 3);
        for (int id = 2; id <= 3; id++) {
            AtomicBoolean refused = new AtomicBoolean();
            addLearner(leader, id, new ForwardingStorage(new MemoryStorage()) {
                @Override
                public void append(EntryRun run) {
                    if (run.sizeBytes() > LARGE_BYTES && full.get()) {
                        refusing.addAndGet(refused.getAndSet(true) ? 0 : 1);
                        throw new StorageFullException("full", new IOException("No space left on device"));
                    }
                    super.append(run);
                }
            });
        }
        await().until(() -> refusing.get() == 2);

        RaftNode healthy = addLearner(leader, 4, new MemoryStorage());

        await().until(() -> healthy.status().appliedIndex() >= last);
        full.set(false);
        await().until(() -> nodes.all().stream().allMatch(node -> node.status().appliedIndex() >= last));
    }

    private RaftNode addLearner(RaftNode leader, int id, Storage storage) {
        RaftNode learner = nodes.start(nodes.builder(id, 1).join().storage(storage));
        leader.membership().addLearner(id, "local:" + id).join();
        return learner;
    }

    private static long proposeLarge(RaftNode leader, int count) {
        long index = 0;
        for (int i = 0; i < count; i++) {
            index = leader.propose(new byte[LARGE_BYTES]).join().index();
        }
        return index;
    }
}
