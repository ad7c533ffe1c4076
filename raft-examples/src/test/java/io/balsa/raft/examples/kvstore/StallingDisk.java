package io.balsa.raft.examples.kvstore;

import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.testkit.world.SyncFilterDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A disk whose syncs block while the switch file exists. */
public final class StallingDisk extends SyncFilterDisk {

    private static final Duration FOREVER = Duration.ofMinutes(5);

    private final Path switchFile;

    public StallingDisk(Disk disk, Path switchFile) {
        super(disk);
        this.switchFile = switchFile;
    }

    @Override
    protected void sync(String name, Sync sync) throws IOException {
        LocalCluster.await(FOREVER, () -> !Files.exists(switchFile));
        sync.run();
    }
}
