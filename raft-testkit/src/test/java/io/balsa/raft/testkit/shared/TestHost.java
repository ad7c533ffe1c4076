package io.balsa.raft.testkit.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.SharedFileStorage;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** An open shared store with small segments, and helper methods for its tests. */
final class TestHost implements AutoCloseable {

    static final int SEGMENT_BYTES = 4096;
    static final NodeIdentity HOST = new NodeIdentity("shop", NodeId.of(1), 99);
    static final Membership MEMBERS = Membership.ofVoters(List.of(Member.of(1, "a"), Member.of(2, "b")));

    final SharedFileStorage storage;
    private final Map<Integer, Storage> groups = new ConcurrentHashMap<>();

    TestHost(Disk disk) {
        this(SharedFileStorage.builder(disk).segmentBytes(SEGMENT_BYTES));
    }

    TestHost(SharedFileStorage.Builder builder) {
        storage = builder.build();
        storage.open(HOST);
    }

    static HardState vote(long term) {
        return new HardState(term, Optional.of(NodeId.of(2)));
    }

    static EntryRun run(long first, long term, int count) {
        byte[] payload = new byte[150];
        new Random(first * 1000 + term).nextBytes(payload);
        return EntryRun.of(first, term, EntryKind.COMMAND, Collections.nCopies(count, payload));
    }

    StoredState open(int id) {
        return open(id, groupStorage -> {});
    }

    /** Opens or reopens a group. The group id also serves as its store id. */
    StoredState open(int id, Consumer<Storage> beforeOpen) {
        Optional.ofNullable(groups.get(id)).ifPresent(Storage::close);
        Storage groupStorage = storage.group(id);
        groups.put(id, groupStorage);
        beforeOpen.accept(groupStorage);
        return groupStorage.open(new NodeIdentity("shop." + id, HOST.node(), id), MEMBERS);
    }

    Storage group(int id) {
        if (!groups.containsKey(id)) {
            open(id);
        }
        return groups.get(id);
    }

    List<EntryRun> runs(int id, long from) {
        return group(id).read(from, Long.MAX_VALUE, Integer.MAX_VALUE);
    }

    SnapshotInfo snapshot(int id, LogPosition last, int bytes) {
        try (SnapshotSink sink = group(id).beginSnapshot(last, 0, MEMBERS)) {
            sink.write(ByteBuffer.allocate(bytes));
            return sink.commit();
        }
    }

    void compact(int id, long index, long term) {
        snapshot(id, new LogPosition(index, term), 10);
        group(id).compact(index);
    }

    /** Runs the log's garbage collector until it has no more work. */
    void collect() {
        for (int step = 0; storage.collect(); step++) {
            assertThat(step).as("collection steps").isLessThan(1000);
        }
    }

    void scrub() {
        for (int step = 0; step < 50; step++) {
            storage.scrub();
            collect();
        }
    }

    @Override
    public void close() {
        storage.close();
    }
}
