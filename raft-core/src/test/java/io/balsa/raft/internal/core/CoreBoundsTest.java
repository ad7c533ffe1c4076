package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.transport.Frame;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Checks the bounds on the memory that a core holds and the messages that it sends. */
class CoreBoundsTest {

    private static final NodeId N1 = NodeId.of(1);
    private static final NodeId N2 = NodeId.of(2);
    private static final NodeId N3 = NodeId.of(3);
    private static final Membership THREE =
            Membership.ofVoters(List.of(Member.of(1, "a"), Member.of(2, "b"), Member.of(3, "c")));
    private static final NodeIdentity IDENTITY = new NodeIdentity("test", N1, 1);
    private static final int KIB = 1 << 10;

    private static CoreSettings settings(int maxBatchBytes, long maxUncommittedBytes, long recentBytes) {
        SendWindow window = new SendWindow(/* maxMessages= */ 256, /* maxEntries= */ 1 << 20, /* maxBytes= */ 1 << 24);
        return new CoreSettings(
                /* electionTimeoutNanos= */ 1_000_000_000,
                /* heartbeatIntervalNanos= */ 100_000_000,
                /* preVote= */ false,
                /* checkQuorum= */ true,
                maxBatchBytes,
                window,
                maxUncommittedBytes,
                recentBytes);
    }

    private static RaftCore core(CoreSettings settings, StoredState stored) {
        return new RaftCore(N1, settings, stored, new SplittableRandom(1), 0);
    }

    private static StoredState empty() {
        return StoredState.empty(IDENTITY, THREE);
    }

    /** Elects n1 with the vote of n2, and commits its no-op. */
    private static void elect(RaftCore core) {
        core.step(new Input.TimePassed(3_000_000_000L));
        core.step(new Input.Persisted(core.takeReady().number()));
        core.step(new Input.Received(new RequestVoteReply(core.currentTerm(), N2, N1, /* granted= */ true)));
        assertThat(core.role()).isEqualTo(RaftRole.LEADER);
        core.step(new Input.Persisted(core.takeReady().number()));
        accept(core, N2);
        core.takeReady();
        assertThat(core.commitIndex()).isEqualTo(core.lastIndex());
    }

    private static void accept(RaftCore core, NodeId from) {
        core.step(new Input.Received(new AppendEntriesAccepted(core.currentTerm(), from, N1, core.lastIndex())));
    }

    private static List<AppendEntries> appendsTo(NodeId to, Ready ready) {
        List<AppendEntries> found = new ArrayList<>();
        for (Message message : ready.messages()) {
            if (message instanceof AppendEntries append && append.to().equals(to)) {
                found.add(append);
            }
        }
        return found;
    }

    private static long bytesOf(AppendEntries append) {
        return append.runs().stream().mapToLong(EntryRun::sizeBytes).sum();
    }

    @Test
    void aLeaderWithAStalledDiskBoundsItsPendingEntries() {
        RaftCore core = core(settings(64 * KIB, 16 * KIB, 16 * KIB), empty());
        elect(core);
        long durable = core.durableIndex();

        // The followers keep acknowledging, but the leader's disk never completes another write.
        for (int batch = 1; batch <= 1000; batch++) {
            core.step(new Input.Proposed(batch, List.of(new byte[KIB])));
            core.takeReady();
            accept(core, N2);
            accept(core, N3);
            core.takeReady();
        }

        assertThat((core.lastIndex() - durable) * KIB)
                .as("bytes held in memory for the disk")
                .isLessThanOrEqualTo(4L * 16 * KIB);
    }

    @Test
    void aFollowerWithAStalledDiskHoldsTwoOversizedEntries() {
        RaftCore core = core(withOversizedAbove(4 * KIB), empty());

        // A leader sends one at a time, but each new leader can send another.
        for (long term = 1; term <= 5; term++) {
            EntryRun run = EntryRun.of(term, term, EntryKind.COMMAND, List.of(new byte[32 * KIB]));
            core.step(new Input.Received(
                    new AppendEntries(term, N2, N1, new LogPosition(term - 1, term - 1), List.of(run), 0)));
            core.takeReady();
        }

        assertThat(core.lastIndex()).isEqualTo(2);
    }

    private static CoreSettings withOversizedAbove(int bytes) {
        CoreSettings plain = settings(KIB, 4 * KIB, 16 * KIB);
        CoreOptions usual = plain.options();
        return new CoreSettings(
                plain.electionTimeoutNanos(),
                plain.heartbeatIntervalNanos(),
                plain.preVote(),
                plain.checkQuorum(),
                plain.maxBatchBytes(),
                plain.window(),
                plain.maxUncommittedBytes(),
                plain.recentBytes(),
                new CoreOptions(
                        usual.leaseNanos(),
                        usual.maxSyncNanos(),
                        usual.silenceNanos(),
                        usual.catchUpNanos(),
                        usual.trailingEntries(),
                        usual.chunkBytes(),
                        usual.snapshotBytesPerSecond(),
                        usual.hosted(),
                        usual.snapshotWindowBytes(),
                        bytes));
    }

    @Test
    void theBatchLimitIncludesTheOffsetTable() {
        RaftCore core = core(settings(KIB, 1 << 20, 1 << 20), empty());
        elect(core);

        core.step(new Input.Proposed(1, Collections.nCopies(10_000, new byte[0])));
        AppendEntries first = appendsTo(N2, core.takeReady()).get(0);

        assertThat(bytesOf(first)).isLessThanOrEqualTo(KIB);
    }

    @Test
    void loadedRunsNeverExceedTheFrameLimit() {
        int batch = 4 << 20;
        StoredState stored = new StoredState(
                IDENTITY,
                THREE,
                new HardState(1, Optional.empty()),
                LogPosition.ZERO,
                new LogPosition(2, 1),
                List.of(new LogPosition(1, 1)),
                List.of());
        RaftCore core = core(settings(batch, 1 << 20, 1 << 20), stored);
        elect(core);
        core.step(new Input.Received(new AppendEntriesRejected(core.currentTerm(), N3, N1, 2, LogPosition.ZERO)));
        Load.Entries load = (Load.Entries) core.takeReady().loads().get(0);
        assertThat(load.fromIndex()).isEqualTo(1);

        // FileStorage returns both runs for this load, because it stops only after reaching maxBytes.
        EntryRun one = EntryRun.of(1, 1, EntryKind.COMMAND, List.of(new byte[batch - 33]));
        EntryRun two = EntryRun.of(2, 1, EntryKind.COMMAND, List.of(new byte[batch]));
        core.step(new Input.Loaded(N3, List.of(one, two)));
        AppendEntries sent = appendsTo(N3, core.takeReady()).get(0);

        int size = MessageCodec.encode(sent).stream()
                .mapToInt(ByteBuffer::remaining)
                .sum();
        assertThat(size).isLessThanOrEqualTo(Frame.MAX_BYTES);
    }

    @Test
    void aFollowerWithAnUnlimitedCacheAcceptsEntries() {
        RaftCore core = core(settings(KIB, 1 << 20, Long.MAX_VALUE), empty());

        EntryRun run = EntryRun.of(1, 1, EntryKind.NO_OP, List.of(new byte[0]));
        core.step(new Input.Received(new AppendEntries(1, N2, N1, LogPosition.ZERO, List.of(run), 0)));

        assertThat(core.lastIndex()).isEqualTo(1);
    }

    @Test
    void readRoundsDoNotResendAProbe() {
        RaftCore core = core(
                settings(/* maxBatchBytes= */ 64 * KIB, /* maxUncommittedBytes= */ 1 << 20, /* recentBytes= */ 1 << 20),
                empty());
        elect(core);
        core.step(new Input.Proposed(1, List.of(new byte[32 * KIB])));
        core.takeReady();

        // n3 replies to heartbeats but has not persisted the entries yet. No time passes.
        long resent = 0;
        for (int read = 1; read <= 100; read++) {
            core.step(new Input.ReadRequested(read));
            Ready ready = core.takeReady();
            for (Message message : ready.messages()) {
                if (message instanceof Heartbeat heartbeat && heartbeat.to().equals(N3)) {
                    core.step(new Input.Received(new HeartbeatReply(core.currentTerm(), N3, N1, heartbeat.round())));
                }
            }
            resent += core.hasReady() ? appendsTo(N3, core.takeReady()).size() : 0;
        }

        assertThat(resent).as("probes sent again within one heartbeat interval").isLessThanOrEqualTo(2);
    }

    @Test
    void evictedEntriesCanBeCollected() {
        RecentEntries recent = new RecentEntries(KIB, Integer.MAX_VALUE);
        List<WeakReference<EntryRun>> appended = new ArrayList<>();
        for (int index = 1; index <= 60; index++) {
            EntryRun run = EntryRun.of(index, 1, EntryKind.COMMAND, List.of(new byte[KIB]));
            appended.add(new WeakReference<>(run));
            recent.append(run);
        }
        recent.trim(60);

        System.gc();

        assertThat(appended.stream().filter(run -> run.get() != null).count())
                .as("runs still in memory, while the cache counts %d bytes", recent.bytes())
                .isLessThanOrEqualTo(2);
        assertThat(recent.isCached(1)).isFalse();
    }

    @Test
    void evictsWhatAllFollowersHave() {
        TestServer leader = Setup.cluster(3).cache(16 << 20).leader(1);
        for (int i = 0; i < 30; i++) {
            Setup.propose(leader, "x".repeat(100_000));
            leader.sync();
            Setup.acknowledge(leader, 2, leader.core().lastIndex());
        }
        assertThat(leader.core().log().isCached(2)).isTrue();

        Setup.acknowledgeAll(leader);
        Setup.propose(leader, "next");

        assertThat(leader.core().log().isCached(21)).isFalse();
        assertThat(leader.core().log().isCached(22)).isTrue();
    }
}
