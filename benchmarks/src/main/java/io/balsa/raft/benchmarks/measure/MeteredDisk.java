package io.balsa.raft.benchmarks.measure;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.ForwardingDisk;
import io.balsa.raft.storage.file.io.ForwardingFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A disk wrapper that meters syncs and writes, excluding preallocation. */
public final class MeteredDisk extends ForwardingDisk {

    private final SyncMeter meter;

    public MeteredDisk(Disk disk, SyncMeter meter) {
        super(disk);
        this.meter = meter;
    }

    @Override
    protected DiskFile wrap(String name, DiskFile file) {
        return new ForwardingFile(file) {
            @Override
            public int write(ByteBuffer from, long position) throws IOException {
                int written = file.write(from, position);
                meter.wrote(written);
                return written;
            }

            @Override
            public void force() throws IOException {
                meter.measure(file::force);
            }
        };
    }

    @Override
    public Disk directory(String name) {
        return new MeteredDisk(disk.directory(name), meter);
    }

    @Override
    public void deleteDirectory() throws IOException {
        disk.deleteDirectory();
    }

    @Override
    public void syncDirectory() throws IOException {
        meter.measure(disk::syncDirectory);
    }
}
