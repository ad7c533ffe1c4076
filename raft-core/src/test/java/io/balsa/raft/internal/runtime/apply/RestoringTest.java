package io.balsa.raft.internal.runtime.apply;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.at;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static io.balsa.raft.internal.node.SteppedNode.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.feature.watch.ParkedReads;
import io.balsa.raft.internal.feature.watch.WatchPace;
import io.balsa.raft.internal.node.SteppedNode;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.agent.TimeBudget;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.pacing.ApplyPace;
import io.balsa.raft.internal.runtime.pacing.LoadTrend;
import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.snapshot.SnapshotAgent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.internal.runtime.snapshot.SnapshotReceiver;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.ResultHashes;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("RestoringTest: A state machine whose snapshot a newer one replaces before the restore")
class RestoringTest {

    private static final Membership MEMBERS = voters(1, 2, 3);
    private static final NodeIdentity IDENTITY = new NodeIdentity("test", ONE, 1);

    private final MemoryStorage storage = new MemoryStorage(); // keeps two snapshots
    private final SteppedNode.Recorder recorder = new SteppedNode.Recorder();
    private final CommittedEntries committed = new CommittedEntries(new ByteBudget(10_000));
    private final CompletableFuture<List<String>> read = new CompletableFuture<>();

    private SnapshotInfo newest;
    private LocalSnapshots snapshots;
    private ApplyAgent agent;

    @BeforeEach
    void begin() throws IOException {
        storage.open(IDENTITY, MEMBERS);
        SnapshotPublisher publisher = new SnapshotPublisher(IDENTITY, Optional.empty());
        SnapshotInfo first = publish(10, publisher);
        publish(20, publisher);
        newest = publish(30, publisher);
        assertThat(storage.openSnapshot(first.last())).isEmpty();

        agent = agent(first, publisher);
        committed.commit(
                25,
                List.of(EntryRun.of(
                        1,
                        1,
                        EntryKind.COMMAND,
                        Stream.generate(() -> bytes("c")).limit(25).toList())));
        agent.reads().readAt(0, new PendingRead<>(index -> List.copyOf(recorder.applied), read, () -> {}, 0, false));
    }

    private SnapshotInfo publish(long index, SnapshotPublisher publisher) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        SnapshotContent.write(content, false, List.of(), to -> to.write(bytes("state of " + index)));
        try (SnapshotSink sink = storage.beginSnapshot(at(index, 1), 0, MEMBERS)) {
            sink.write(ByteBuffer.wrap(content.toByteArray()));
            return publisher.publish(sink);
        }
    }

    private ApplyAgent agent(SnapshotInfo wanted, SnapshotPublisher publisher) {
        Completer completer = new Completer(Runnable::run, Probe.NONE);
        Quarantine quarantine = new Quarantine(1);
        ReplicatedState library = new ReplicatedState(
                new Application(recorder),
                new ResultHashes(0, quarantine, checkpoint -> {}),
                SupportedLevels.DEFAULT,
                SessionLimits.STANDARD);
        SnapshotReceiver receiver = new SnapshotReceiver(storage, input -> {}, publisher, () -> 0, Probe.NONE);
        SnapshotAgent writer = new SnapshotAgent(storage, false, input -> {}, publisher, receiver, Probe.NONE);
        SnapshotTrigger trigger = new SnapshotTrigger(
                SnapshotConfig.defaults(),
                () -> 0,
                SnapshotTrigger.Kind.FULL,
                SteppedNode.ONE,
                () -> 0,
                () -> Long.MAX_VALUE);
        snapshots = new LocalSnapshots(library, trigger, writer, publisher, completer);
        ApplyAgent.State state = new ApplyAgent.State(
                library,
                new AppliedPosition(MEMBERS, true),
                new Restorer(storage, library, publisher, Optional.of(wanted)),
                snapshots,
                quarantine);
        return new ApplyAgent(
                state,
                committed,
                (from, to, maxBytes) -> {},
                completer,
                new ByteBudget(1 << 20),
                Probe.NONE,
                StateBackend.MEMORY,
                ParkedReads.at(new WatchPace(() -> 0, new TimeBudget()), new WatchPace(() -> 0, new TimeBudget())),
                new ApplyPace(() -> 0, 250_000_000, false, new LoadTrend(new ByteBudget(1), false), null));
    }

    @Test
    @DisplayName("applies nothing and is not read until that one may be restored")
    void waits() {
        for (int i = 0; i < 3; i++) {
            agent.doWork();
        }

        assertThat(agent.hasWork()).isFalse();
        assertThat(recorder.applied).isEmpty();
        assertThat(read).isNotDone();
    }

    @Test
    @DisplayName("is restored from that one when what it covers is committed")
    void isRestored() {
        agent.doWork();

        agent.install(newest);
        committed.commit(30, List.of());
        while (agent.hasWork()) {
            agent.doWork();
        }

        assertThat(agent.appliedIndex()).isEqualTo(30);
        assertThat(read).isCompletedWithValue(List.of("state of 30"));
    }

    @Test
    @DisplayName("lets a refused request for a snapshot be repeated only after the restore")
    void holdsBackARetry() {
        CompletableFuture<Void> idle = refuseASnapshot();

        agent.install(newest);
        committed.commit(30, List.of());
        agent.doWork();

        assertThat(idle).isCompleted();
    }

    @Test
    @DisplayName("lets a refused request for a snapshot fail when the node stops")
    void releasesARetryAtTheEnd() {
        CompletableFuture<Void> idle = refuseASnapshot();

        agent.onStop();

        assertThat(idle).isCompleted();
    }

    private CompletableFuture<Void> refuseASnapshot() {
        CompletableFuture<SnapshotInfo> request = new CompletableFuture<>();
        agent.snapshot(Optional.empty(), request);
        agent.doWork();
        assertThat(request).isCompletedExceptionally();
        CompletableFuture<Void> idle = snapshots.awaitIdle();
        agent.doWork();
        assertThat(idle).isNotDone();
        return idle;
    }
}
