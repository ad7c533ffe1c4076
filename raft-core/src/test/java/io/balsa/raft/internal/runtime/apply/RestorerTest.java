package io.balsa.raft.internal.runtime.apply;

import static io.balsa.raft.internal.node.SteppedNode.at;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.node.SteppedNode;
import io.balsa.raft.internal.node.TracedStorage;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.ResultHashes;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.StorageException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The storage keeps two snapshots, so publishing a third deletes the first, which the restorer was asked to restore. */
@DisplayName("RestorerTest: A snapshot that is to be restored")
class RestorerTest {

    private static final NodeIdentity SELF = new NodeIdentity("test", SteppedNode.ONE, 7);

    private final TracedStorage storage = new TracedStorage(new ArrayList<>(), new MemoryStorage());
    private final SteppedNode.Recorder stateMachine = new SteppedNode.Recorder();
    private final SnapshotPublisher publisher = new SnapshotPublisher(SELF, Optional.empty());
    private SnapshotInfo first = new SnapshotInfo(at(1, 1), 0, SteppedNode.voters(1), 1, 0);

    @BeforeEach
    void publishFirst() throws IOException {
        storage.open(SELF, SteppedNode.voters(1));
        first = publish(10);
    }

    private Restorer restorer() {
        return restorerOf(stateMachine);
    }

    private Restorer restorerOf(StateMachine machine) {
        Quarantine quarantine = new Quarantine(1);
        return new Restorer(
                storage,
                new ReplicatedState(
                        new Application(machine),
                        new ResultHashes(0, quarantine, checkpoint -> {}),
                        SupportedLevels.DEFAULT,
                        SessionLimits.STANDARD),
                publisher,
                Optional.of(first));
    }

    private SnapshotSink written(long index) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        SnapshotContent.write(content, false, List.of(), out -> out.write(bytes("state of " + index)));
        SnapshotSink sink = storage.beginSnapshot(at(index, 1), 0, SteppedNode.voters(1));
        sink.write(ByteBuffer.wrap(content.toByteArray()));
        return sink;
    }

    private SnapshotInfo publish(long index) throws IOException {
        try (SnapshotSink sink = written(index)) {
            return publisher.publish(sink);
        }
    }

    /** Runs {@code meanwhile} after the storage has committed the snapshot, but before the publisher makes it the newest. */
    private void publish(long index, Runnable meanwhile) throws IOException {
        try (SnapshotSink sink = written(index)) {
            publisher.publish(new SnapshotSink() {
                @Override
                public long position() {
                    return sink.position();
                }

                @Override
                public void write(ByteBuffer bytes) {
                    sink.write(bytes);
                }

                @Override
                public SnapshotInfo commit() {
                    SnapshotInfo info = sink.commit();
                    meanwhile.run();
                    return info;
                }

                @Override
                public void close() {}
            });
        }
    }

    @Test
    @DisplayName("is read")
    void read() {
        assertThat(restorer().restore(10, snapshot -> {}, () -> {})).contains(first);
        assertThat(stateMachine.applied).containsExactly("state of 10");
    }

    @Test
    @DisplayName("is known to codecs as a restore only while it is read")
    void readInARestoreScope() {
        List<Boolean> restoring = new ArrayList<>();
        Restorer restorer = restorerOf(new StateMachine() {
            @Override
            public byte[] apply(Command command) {
                return command.data();
            }

            @Override
            public void restore(InputStream in) {
                restoring.add(Call.current().isRestore());
            }
        });

        assertThat(restorer.restore(10, snapshot -> {}, () -> {})).contains(first);

        assertThat(restoring).containsExactly(true);
        assertThat(Call.current().isRestore()).isFalse();
    }

    @Test
    @DisplayName("and has been deleted is replaced by a newer, committed snapshot")
    void goneForACommittedOne() throws IOException {
        Restorer restorer = restorer();
        publish(20);
        SnapshotInfo newest = publish(30);

        assertThat(restorer.restore(30, snapshot -> {}, () -> {})).contains(newest);
        assertThat(stateMachine.applied).containsExactly("state of 30");
        assertThat(restorer.isPending()).isFalse();
    }

    @Test
    @DisplayName("and has been deleted is replaced as soon as the commit index reaches a newer snapshot")
    void goneForOneThatIsCommittedLater() throws IOException {
        Restorer restorer = restorer();
        publish(20);
        SnapshotInfo newest = publish(30);

        assertThat(restorer.restore(20, snapshot -> {}, () -> {})).isEmpty();
        assertThat(restorer.isPending()).isTrue();
        assertThat(restorer.hasWork(20)).isFalse();
        assertThat(restorer.hasWork(30)).isTrue();
        assertThat(restorer.restore(30, snapshot -> {}, () -> {})).contains(newest);
    }

    @Test
    @DisplayName("and has been deleted is replaced when a newer snapshot is installed")
    void goneForOneThatIsInstalled() throws IOException {
        Restorer restorer = restorer();
        publish(20);
        SnapshotInfo newest = publish(30);
        assertThat(restorer.restore(20, snapshot -> {}, () -> {})).isEmpty();

        restorer.install(newest);

        assertThat(restorer.hasWork(20)).isTrue();
        assertThat(restorer.restore(20, snapshot -> {}, () -> {})).contains(newest);
    }

    @Test
    @DisplayName("and has been deleted is replaced once the storage has published its successor")
    void goneWhileTheNextOneIsPublished() throws IOException {
        List<String> told = new ArrayList<>();
        publisher.whenPublished(() -> told.add("published"));
        Restorer restorer = restorer();
        publish(20);
        publish(30, () -> {
            assertThat(restorer.restore(30, snapshot -> {}, () -> {})).isEmpty();
            assertThat(restorer.hasWork(30)).isFalse();
        });

        assertThat(told).containsExactly("published", "published");
        assertThat(restorer.hasWork(30)).isTrue();
        assertThat(restorer.restore(30, snapshot -> {}, () -> {})).isEqualTo(publisher.newest());
        assertThat(stateMachine.applied).containsExactly("state of 30");
    }

    @Test
    @DisplayName("that is gone without a successor stops the node, which reports the remedy")
    void noneLeft() throws IOException {
        SnapshotPublisher unaware = new SnapshotPublisher(SELF, Optional.of(first));
        Restorer restorer = new Restorer(
                storage,
                new ReplicatedState(
                        new Application(stateMachine),
                        new ResultHashes(0, new Quarantine(1), checkpoint -> {}),
                        SupportedLevels.DEFAULT,
                        SessionLimits.STANDARD),
                unaware,
                Optional.of(first));
        publish(20);
        publish(30);

        assertThatThrownBy(() -> restorer.restore(30, snapshot -> {}, () -> {}))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(first.toString())
                .hasMessageContaining("no longer has it")
                .hasMessageContaining("start the node again");
    }

    @Test
    @DisplayName("that cannot be opened or read stops the node, which reports the remedy")
    void unreadable() {
        for (String damaged : List.of("open snapshot", "piece at")) {
            storage.fail(damaged);

            assertThatThrownBy(() -> restorer().restore(10, snapshot -> {}, () -> {}))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("the disk is broken")
                    .hasMessageContaining("falls back to an older snapshot");
        }
        assertThat(stateMachine.applied).isEmpty();
    }
}
