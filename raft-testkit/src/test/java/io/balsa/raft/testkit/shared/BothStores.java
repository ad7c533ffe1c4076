package io.balsa.raft.testkit.shared;

import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** The base of tests that run on a {@link FileStorage} and on one group of a {@link SharedFileStorage}. */
abstract class BothStores {
    enum Store {
        SINGLE,
        SHARED
    }

    SimulatedDisk disk = new SimulatedDisk("disk", SimulatedDisk.Faults.NONE);
    Storage storage;
    TestHost host; // only for the shared store
    private final int segmentBytes;

    BothStores(int segmentBytes) {
        this.segmentBytes = segmentBytes;
    }

    StoredState open(Store store) {
        return open(store, unopened -> {});
    }

    StoredState open(Store store, Consumer<Storage> beforeOpen) {
        if (store == Store.SHARED) {
            host = new TestHost(SharedFileStorage.builder(disk).segmentBytes(segmentBytes));
            storage = host.storage.group(0);
        } else {
            storage = FileStorage.builder(disk).segmentBytes(segmentBytes).build();
        }
        beforeOpen.accept(storage);
        return storage.open(TestHost.HOST, TestHost.MEMBERS);
    }

    void close(Store store) {
        if (store == Store.SHARED) {
            host.close();
        } else {
            storage.close();
        }
    }

    void snapshot(long index, int bytes) {
        try (SnapshotSink sink = storage.beginSnapshot(new LogPosition(index, 1), 0, TestHost.MEMBERS)) {
            sink.write(ByteBuffer.allocate(bytes));
            sink.commit();
        }
    }
}
