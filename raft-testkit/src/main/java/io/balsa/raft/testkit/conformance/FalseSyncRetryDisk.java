package io.balsa.raft.testkit.conformance;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.testkit.world.SyncFilterDisk;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/**
 * A disk on which retrying a failed sync reports success, but makes nothing durable. Linux behaves like this, because
 * it marks a page clean after a failed write. Not thread-safe.
 */
final class FalseSyncRetryDisk extends SyncFilterDisk {

    private final Set<String> failed = new HashSet<>(); // the names of files whose sync has failed

    FalseSyncRetryDisk(Disk disk) {
        super(disk);
    }

    @Override
    protected void sync(String name, Sync sync) throws IOException {
        if (failed.contains(name)) {
            return;
        }
        try {
            sync.run();
        } catch (IOException e) {
            failed.add(name);
            throw e;
        }
    }

    @Override
    public DiskFile create(String name) throws IOException {
        DiskFile created = super.create(name);
        failed.remove(name);
        return created;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        super.rename(from, to);
        if (failed.remove(from)) {
            failed.add(to);
        } else {
            failed.remove(to);
        }
    }
}
