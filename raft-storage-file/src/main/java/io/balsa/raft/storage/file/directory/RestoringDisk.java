package io.balsa.raft.storage.file.directory;

import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.io.ForwardingDisk;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A directory as a restore sees it: an ordinary single-group store, whose identity file is really named {@link FileNames#RESTORING}. That
 * name keeps nodes out from the first write to the last. The caller holds the store's lock throughout. Not thread-safe.
 */
public final class RestoringDisk extends ForwardingDisk {

    private boolean hasIdentity; // until then, the file only holds the name

    private RestoringDisk(Disk disk) {
        super(disk);
    }

    /** Claims a directory without a store, or deletes what an interrupted restore has left there. */
    public static RestoringDisk begin(Disk disk) throws IOException {
        List<String> files = disk.list();
        List<String> stored = files.stream().filter(FileNames::isStored).toList();
        boolean interrupted = files.contains(FileNames.RESTORING)
                && !files.contains(FileNames.IDENTITY)
                && files.stream().noneMatch(SharedNames::isStored);
        if (interrupted) {
            for (String name : stored) {
                disk.delete(name);
            }
        } else if (stored.isEmpty()) {
            disk.create(FileNames.RESTORING).close();
        } else {
            throw new StorageException("a store already exists in " + disk + "; restore into an empty directory");
        }
        disk.syncDirectory();
        return new RestoringDisk(disk);
    }

    /** Lets nodes open the store, which must be durable and closed. */
    public void publish() throws IOException {
        disk.rename(FileNames.RESTORING, FileNames.IDENTITY);
        disk.syncDirectory();
    }

    @Override
    protected String storedName(String name) {
        return name.equals(FileNames.IDENTITY) ? FileNames.RESTORING : name;
    }

    @Override
    public List<String> list() throws IOException {
        return disk.list().stream()
                .filter(name -> hasIdentity || !name.equals(FileNames.RESTORING))
                .map(name -> name.equals(FileNames.RESTORING) ? FileNames.IDENTITY : name)
                .toList();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        super.rename(from, to);
        hasIdentity |= to.equals(FileNames.IDENTITY);
    }

    @Override
    public Optional<Closeable> lock(String name) {
        return Optional.of(() -> {});
    }
}
