package io.balsa.raft.fuzzing;

import io.balsa.raft.Levels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.TimeEntry;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.session.SessionTable;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Values that the seeds of several families encode. */
public final class Samples {

    public static final NodeId ONE = NodeId.of(1);
    public static final NodeId TWO = NodeId.of(2);
    public static final NodeIdentity IDENTITY = new NodeIdentity("shop", ONE, 77);
    public static final LogPosition POSITION = new LogPosition(9, 2);
    public static final Membership MEMBERSHIP = Membership.of(
            List.of(Member.of(1, "a").withPriority(5), Member.of(2, "b").withStore(78)), List.of(Member.of(3, "c")));
    public static final SnapshotInfo SNAPSHOT = new SnapshotInfo(POSITION, 1, MEMBERSHIP, 100, 7);
    public static final History HISTORY = new History(5, true, List.of()).forkAt(POSITION, 1, MEMBERSHIP.encode());
    public static final GroupState GROUP_STATE =
            new GroupState(new Levels(3, 1), HISTORY, true, new TreeMap<>(Map.of(ONE, 77L, TWO, 78L)));

    private Samples() {}

    public static byte[] payload() {
        return new byte[] {1, 2, 3};
    }

    public static void apply(SessionTable table, long index, SessionRequest request) {
        table.apply(index, 1, ByteBuffer.wrap(request.encode()), command -> payload());
    }

    /** Sessions 1 and 2 after four entries. The first has two results. */
    public static SessionTable sessions() {
        SessionTable table = new SessionTable();
        apply(table, 1, new SessionRequest.Open(100));
        apply(table, 2, new SessionRequest.Open(100));
        apply(table, 3, new SessionRequest.Command(1, 1, 0, ByteBuffer.wrap(payload())));
        apply(table, 4, new SessionRequest.Command(1, 2, 0, ByteBuffer.wrap(payload())));
        return table;
    }

    public static List<SnapshotFile> files() {
        return List.of(
                SnapshotFile.copied("1.sst", () -> new ByteArrayInputStream(payload())),
                SnapshotFile.copied("LOCK", InputStream::nullInputStream));
    }

    /** Entries 1 to 6 of term 1, of every kind. */
    public static List<EntryRun> runs() {
        return List.of(
                EntryRun.of(1, 1, EntryKind.NO_OP, List.of(GROUP_STATE.encode())),
                EntryRun.of(2, 1, EntryKind.MEMBERSHIP, List.of(MEMBERSHIP.encode())),
                EntryRun.of(3, 1, EntryKind.COMMAND, List.of(payload(), new byte[0])),
                EntryRun.of(5, 1, EntryKind.SESSION, List.of(GROUP_STATE.encode(), TimeEntry.encode(20))));
    }
}
