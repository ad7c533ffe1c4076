package io.balsa.raft.storage.file.snapshot;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.io.Obsolete;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Adds the files of one local snapshot to the {@link FilePool}. A file that is already linked into the pool is
 * recognised by its inode and not read. Not thread-safe.
 */
final class FileSetWriter {

    private static final String TEMPORARY = FileNames.LOCAL_POOL_FILE;

    private final Disk disk;
    private final FilePool pool;
    private final SnapshotFile.Progress progress;
    private final Set<String> pooledNames = new HashSet<>();
    private final Map<Object, FileManifest.Entry> entriesByKey = new HashMap<>();
    private final Set<Object> corruptKeys = new HashSet<>();

    FileSetWriter(Disk disk, FilePool pool, SnapshotFile.Progress progress) {
        this.disk = disk;
        this.pool = pool;
        this.progress = progress;
    }

    /** Adds the files and returns their manifest. The files and their names are then durable. */
    FileManifest write(List<SnapshotFile> files) throws IOException {
        pool.prepare();
        pool.collect(disk.list(), 0);
        List<String> corrupt = indexPool();
        List<FileManifest.Entry> entries = new ArrayList<>();
        for (SnapshotFile file : files) {
            progress.step();
            entries.add(add(file));
        }
        FileManifest manifest = FileManifest.of(entries);
        for (String name : corrupt) {
            Obsolete.delete(disk, name); // the state machine no longer uses it
        }
        pool.sync();
        return manifest;
    }

    /** Indexes the pool, and returns the pool files that were found corrupt earlier. */
    private List<String> indexPool() throws IOException {
        List<String> names = disk.list();
        Map<String, FileManifest.Entry> known = pool.referenced(names, 0);
        List<String> corrupt = new ArrayList<>();
        for (String name : names) {
            FileManifest.Entry entry = known.get(name);
            if (entry != null) {
                addToIndex(entry);
            } else if (FileNames.isCorruptPoolFile(name)) {
                corrupt.add(name);
                disk.fileKey(name).ifPresent(corruptKeys::add);
            }
        }
        return corrupt;
    }

    private void addToIndex(FileManifest.Entry entry) throws IOException {
        pooledNames.add(FileNames.poolFile(entry));
        disk.fileKey(FileNames.poolFile(entry)).ifPresent(key -> entriesByKey.put(key, entry));
    }

    private FileManifest.Entry add(SnapshotFile file) throws IOException {
        if (file.linkSource().isEmpty()) {
            return copy(file);
        }
        if (disk.linkFrom(file.linkSource().get(), TEMPORARY)) {
            return adoptLink(file);
        }
        FileManifest.Entry entry = file.scan(_ -> progress.step());
        return hasIntactCopy(entry) ? entry : copy(file);
    }

    private FileManifest.Entry adoptLink(SnapshotFile file) throws IOException {
        Optional<Object> key = disk.fileKey(TEMPORARY);
        Optional<FileManifest.Entry> known = key.map(entriesByKey::get);
        FileManifest.Entry entry;
        try (DiskFile linked = disk.open(TEMPORARY)) {
            entry = known.isPresent() ? known.get().withName(file.name()) : file.scan(_ -> progress.step());
            if (key.filter(corruptKeys::contains).isPresent() || linked.size() != entry.length()) {
                String finding = "the state machine's file " + file.name()
                        + " is corrupt, or was modified although it is declared immutable";
                throw new IOException(finding, new CorruptStateException(finding));
            }
            if (known.isEmpty()) {
                linked.force();
            }
        }
        if (known.isPresent()) {
            disk.delete(TEMPORARY);
            return entry;
        }
        return addToPool(entry);
    }

    private boolean hasIntactCopy(FileManifest.Entry entry) throws IOException {
        if (!pooledNames.contains(FileNames.poolFile(entry))) {
            return false;
        }
        try (DiskFile file = disk.open(FileNames.poolFile(entry))) {
            ByteBuffer block = ByteBuffer.allocate(entry.blockBytesAt(0));
            boolean intact = file.size() == entry.length();
            for (long offset = 0; intact && offset < entry.length(); offset += FileManifest.BLOCK_BYTES) {
                progress.step();
                intact = FilePool.readBlock(file, entry, offset, block);
            }
            return intact;
        }
    }

    private FileManifest.Entry copy(SnapshotFile file) throws IOException {
        FileManifest.Entry entry;
        try (DiskFile copy = disk.create(TEMPORARY)) {
            PoolOutput out = new PoolOutput(copy);
            entry = file.scan(block -> {
                progress.step();
                out.append(block);
            });
            copy.force();
        }
        return addToPool(entry);
    }

    private FileManifest.Entry addToPool(FileManifest.Entry entry) throws IOException {
        if (entry.length() == 0) {
            disk.delete(TEMPORARY);
        } else {
            try {
                pool.add(TEMPORARY, entry);
            } catch (FileSystemException e) {
                if (!hasIntactCopy(entry)) {
                    throw e;
                }
                disk.delete(TEMPORARY); // Windows cannot replace a copy that a reader has open
            }
            addToIndex(entry);
        }
        return entry;
    }
}
