package io.balsa.raft.storage.file.directory;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.ReadOnlyDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * A read-only view of a store as the next startup would see it: files that an interrupted creation left under temporary
 * names appear under their final names. Counts the bytes read. Not thread-safe.
 */
public final class InspectedDisk implements ReadOnlyDisk {

    /** Receives the bytes read so far and the expected total. */
    public interface Progress {
        void read(long bytes, long total);
    }

    private final Disk disk;
    private final List<String> unpublished;
    private final boolean inUse;
    private LongConsumer counter = _ -> {};

    /**
     * Wraps a disk without accessing it. {@code unpublished} holds the final names of the files that still have
     * temporary names.
     */
    public InspectedDisk(Disk disk, List<String> unpublished, boolean inUse) {
        this.disk = disk;
        this.unpublished = List.copyOf(unpublished);
        this.inUse = inUse;
    }

    /** Reports the progress of later reads, which are expected to read {@code total} bytes in all. */
    public void reportTo(Progress progress, long total) {
        long[] read = new long[1];
        counter = bytes -> {
            read[0] += bytes;
            progress.read(Math.min(read[0], total), total); // some bytes are read twice
        };
    }

    @Override
    public List<String> list() throws IOException {
        List<String> files = new ArrayList<>(disk.list());
        files.addAll(unpublished);
        return files;
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new CountedFile(disk.open(unpublished.contains(name) ? name + FileNames.TEMPORARY : name));
    }

    @Override
    public InspectedDisk directory(String name) {
        InspectedDisk inner = new InspectedDisk(disk.directory(name), List.of(), inUse);
        inner.counter = bytes -> counter.accept(bytes);
        return inner;
    }

    @Override
    public Optional<Closeable> lock(String name) {
        throw ReadOnlyDisk.refused();
    }

    @Override
    public String toString() {
        return disk.toString();
    }

    private final class CountedFile implements DiskFile {

        private final DiskFile file;

        CountedFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            int bytes = file.read(into, position);
            counter.accept(Math.max(0, bytes));
            return bytes;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }

        @Override
        public int write(ByteBuffer from, long position) {
            throw ReadOnlyDisk.refused();
        }

        @Override
        public void preallocate(long size) {
            throw ReadOnlyDisk.refused();
        }

        @Override
        public void force() {
            throw ReadOnlyDisk.refused();
        }

        @Override
        public void truncate(long size) {
            throw ReadOnlyDisk.refused();
        }
    }

    /** The total size of these files. */
    public long sizeOf(List<String> files) throws IOException {
        long bytes = 0;
        for (String name : files) {
            try (DiskFile file = open(name)) {
                bytes += file.size();
            } catch (IOException e) {
                rethrowUnlessDeleted(name, e);
            }
        }
        return bytes;
    }

    /** Rethrows the failure, unless a running node has deleted the file meanwhile. */
    public void rethrowUnlessDeleted(String name, IOException failure) throws IOException {
        if (!inUse || list().contains(name)) {
            throw failure;
        }
    }

    /** Whether a node was using the store when the inspection began. */
    public boolean isInUse() {
        return inUse;
    }
}
