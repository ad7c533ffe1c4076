package io.balsa.raft.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.raft.RecordChanges;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.node.SteppedNode;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.session.SessionTable;
import io.balsa.raft.storage.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class RecordJournalTest {

    private static final SavedState.Replica REPLICA = new SavedState.Replica(
            new NodeIdentity("test", SteppedNode.ONE, 7),
            0,
            SteppedNode.voters(1),
            GroupState.BASELINE,
            Optional.empty(),
            OptionalLong.empty());

    private final SessionTable neverRestarted = new SessionTable();
    private SessionTable sessions = new SessionTable();
    private RecordJournal journal = new RecordJournal();
    private long index = 1;
    private final Map<Long, byte[]> records =
            new TreeMap<>(journal.replace(state(sessions)).puts());

    private SavedState state(SessionTable table) {
        Optional<ResultHashes.Saved> hashes = Optional.of(new ResultHashes.Saved(5, 1, 6));
        return new SavedState(new SavedState.Progress(new LogPosition(index, 2), 3, 4, hashes, 0), REPLICA, table);
    }

    private long apply(SessionRequest request) {
        index++;
        sessions.apply(index, 2, ByteBuffer.wrap(request.encode()), command -> new byte[command.remaining()]);
        neverRestarted.apply(index, 2, ByteBuffer.wrap(request.encode()), command -> new byte[command.remaining()]);
        return index;
    }

    /** Commits, and returns the only record written. */
    private byte[] commit() {
        RecordChanges changes = journal.update(state(sessions));
        changes.removals().forEach(records::remove);
        records.putAll(changes.puts());
        assertThat(changes.puts()).hasSize(1);
        return changes.puts().values().iterator().next();
    }

    @Test
    void randomSessionsSurviveRestartsInBoundedSpace() throws IOException {
        SplittableRandom random = new SplittableRandom(27);
        long[] ids = {1, 1, 1, 1, 1, 1, 1, 1};
        long[] acknowledged = new long[ids.length];
        for (int step = 0; step < 10_000; step++) {
            int client = random.nextInt(ids.length);
            switch (random.nextInt(30)) {
                case 0, 1, 2 -> ids[client] = apply(new SessionRequest.Open(random.nextInt(1, 100)));
                case 3 -> apply(new SessionRequest.Close(ids[client]));
                case 4, 5, 6, 7, 8 -> apply(new SessionRequest.KeepAlive(ids[client], ++acknowledged[client]));
                default ->
                    apply(new SessionRequest.Command(
                            ids[client],
                            acknowledged[client] + random.nextInt(1, 9),
                            acknowledged[client],
                            ByteBuffer.allocate(200)));
            }
            if (random.nextInt(4) == 0) {
                commit();
                if (random.nextInt(30) == 0) {
                    restartAndCompare();
                }
            }
        }
    }

    private void restartAndCompare() throws IOException {
        journal = new RecordJournal();
        sessions = journal.read(records).sessions();
        assertThat(RecordJournal.replicatedBytes(records))
                .isEqualTo(RecordJournal.replicatedBytes(
                        new RecordJournal().replace(state(neverRestarted)).puts()));
        assertThat(sessions.sizeBytes()).isEqualTo(neverRestarted.capture().sizeBytes());
        assertThat(records.values().stream().mapToInt(record -> record.length).sum())
                .isLessThan(100_000);
    }

    @Test
    void aCommitWritesOnlyWhatChanged() {
        long session = 0;
        for (int i = 0; i < 500; i++) {
            session = apply(new SessionRequest.Open(10_000));
            apply(new SessionRequest.Command(session, 2, 0, ByteBuffer.allocate(1000)));
        }
        commit();

        apply(new SessionRequest.Command(session, 1, 0, ByteBuffer.allocate(8)));

        assertThat(commit()).hasSize(152);
        assertThat(commit()).hasSize(63);
        assertThat(commit()).hasSize(63);
        assertThat(records).containsOnlyKeys(0L, 1L, 2L, 3L);
    }

    @Test
    void theFormatIsStable() {
        apply(new SessionRequest.Command(apply(new SessionRequest.Open(9)), 1, 0, ByteBuffer.allocate(1)));
        commit();

        assertThat(records.values().stream().map(HexFormat.of()::formatHex))
                .containsExactly(
                        "01030000000000000000000000010000000000000002000000000000000300000004010000000000"
                                + "00000500000000000000010000000000000006000474657374000000000000000100000000000000"
                                + "07000000000000000000000020020000000100000000000000010100000000000000000000076c6f"
                                + "63616c3a310000001802010000000100000001000000000000000000000000000000000000000100"
                                + "00000020e37d1a",
                        "01020000000100000000000000030000000000000002000000000000000300000004010000000000"
                                + "00000500000000000000010000000000000006000000000100000001000000000000000200000000"
                                + "00000009000000000000000300000000000000000000000100000000000000010000000000000003"
                                + "000000000000000200000001527d53510000000100498e4329");
    }

    @Test
    void missingMisplacedAndCorruptRecordsAreRejected() {
        byte[] base = records.get(0L);
        byte[] next = commit();

        assertUnreadable(Map.of(1L, next), "record 0 is missing");
        assertUnreadable(Map.of(0L, base, 1L, base), "out of sequence");
        assertUnreadable(Map.of(0L, new byte[0]), "checksum");
        for (int i = 0; i < base.length; i++) {
            byte[] corrupt = base.clone();
            corrupt[i] ^= 1;
            assertUnreadable(Map.of(0L, corrupt), "checksum");
        }
    }

    private static void assertUnreadable(Map<Long, byte[]> records, String reason) {
        assertThatIOException()
                .isThrownBy(() -> new RecordJournal().read(records))
                .withMessageContaining(reason);
    }
}
