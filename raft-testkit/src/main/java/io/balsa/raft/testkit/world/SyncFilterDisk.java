package io.balsa.raft.testkit.world;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.ForwardingDisk;
import io.balsa.raft.storage.file.io.ForwardingFile;
import java.io.IOException;

/** Passes calls to another disk, and lets a subclass skip, delay or fail each sync. */
public abstract class SyncFilterDisk extends ForwardingDisk {

    private static final String DIRECTORY = ".";

    protected SyncFilterDisk(Disk disk) {
        super(disk);
    }

    /** The underlying sync. */
    public interface Sync {
        void run() throws IOException;
    }

    /** Runs or skips the sync of the named file, or of the directory. */
    protected abstract void sync(String name, Sync sync) throws IOException;

    @Override
    public void syncDirectory() throws IOException {
        sync(DIRECTORY, disk::syncDirectory);
    }

    @Override
    protected DiskFile wrap(String name, DiskFile file) {
        return new ForwardingFile(file) {
            @Override
            public void force() throws IOException {
                sync(name, file::force);
            }
        };
    }
}
