package io.balsa.raft.storage.file.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.file.FileStorage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Rebuilds a database from its peers after its state has diverged, on real threads and files. */
@Tag("long")
@Timeout(60)
final class RebuildFromPeersTest {

    @AutoClose
    private final Nodes nodes =
            new Nodes("test").config(config -> config.transferOnClose(false).divergenceInterval(16));

    private final Map<Long, Counter> counters = new TreeMap<>();

    @TempDir
    Path directory;

    @Test
    void discardsASnapshotOfDivergedState() throws Exception {
        for (long id = 1; id <= 3; id++) {
            nodes.start(builder(id));
        }
        long leaderId = nodes.get(1L).awaitLeader().get().id().value();
        RaftNode leader = nodes.get(leaderId);
        long id = leaderId % 3 + 1;
        RaftNode diverged = nodes.get(id);
        Counter counter = counters.get(id);
        // Changes the state outside the log, which makes this node diverge. A query runs on the apply thread.
        diverged.read(ReadPolicy.LOCAL, increment(leader, 1), () -> counter.value = 100)
                .get();
        diverged.snapshots().trigger().get();
        increment(leader, 20);
        assertThatThrownBy(() -> diverged.awaitApplied(Long.MAX_VALUE).get())
                .hasCauseInstanceOf(StateDivergedException.class);
        diverged.close();

        RaftNode rebuilt = nodes.start(builder(id).rebuildState());

        assertThat(rebuilt.read(ReadPolicy.LOCAL, increment(leader, 20), () -> counter.value)
                        .get())
                .isEqualTo(41);
        assertThat(rebuilt.identity()).isEqualTo(diverged.identity());
    }

    private RaftNode.Builder builder(long id) {
        return nodes.builder(id, 3)
                .stateMachine(counters.computeIfAbsent(id, any -> new Counter()))
                .storage(FileStorage.open(directory.resolve("node" + id)));
    }

    private static long increment(RaftNode leader, int times) throws Exception {
        long index = 0;
        for (int i = 0; i < times; i++) {
            index = leader.propose(new byte[1]).get().index();
        }
        return index;
    }

    private static final class Counter implements DurableStateMachine {

        private final Map<Long, byte[]> records = new TreeMap<>();
        private int value;
        private int committedValue;

        @Override
        public void open(RecordSink stored) {
            records.forEach(stored::accept);
        }

        @Override
        public byte[] apply(Command command) {
            return new byte[] {(byte) ++value};
        }

        @Override
        public void commit(RecordChanges changes) {
            records.keySet()
                    .removeIf(key -> changes.replacesAll() || changes.removals().contains(key));
            records.putAll(changes.puts());
            committedValue = value;
        }

        @Override
        public void clear() {
            value = 0;
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            int captured = value;
            return Optional.of(out -> out.write(captured));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            value = in.read();
        }

        @Override
        public void close() {
            value = committedValue;
        }
    }
}
