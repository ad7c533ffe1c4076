package io.balsa.raft.testkit.conformance;

import io.balsa.raft.storage.file.Disk;
import java.io.IOException;

/** A disk that ignores syncs while {@link #skipsSyncs} is set. */
final class LazyDisk extends SyncFilterDisk {

    boolean skipsSyncs;

    LazyDisk(Disk disk) {
        super(disk);
    }

    @Override
    void sync(String name, Sync sync) throws IOException {
        if (!skipsSyncs) {
            sync.run();
        }
    }
}
