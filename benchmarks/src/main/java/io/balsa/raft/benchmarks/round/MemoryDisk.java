package io.balsa.raft.benchmarks.round;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A disk outside the heap, so that its contents count neither as allocation nor as work for the collector. Not thread-safe. */
final class MemoryDisk implements Disk {

    private final Map<String, MemoryFile> files = new HashMap<>();
    private final Map<String, MemoryDisk> directories = new HashMap<>();

    @Override
    public void createDirectory() {}

    @Override
    public Disk directory(String name) {
        return directories.computeIfAbsent(name, any -> new MemoryDisk());
    }

    @Override
    public Optional<Closeable> lock(String name) {
        return Optional.of(() -> {});
    }

    @Override
    public List<String> list() {
        return List.copyOf(files.keySet());
    }

    @Override
    public DiskFile create(String name) {
        return files.computeIfAbsent(name, any -> new MemoryFile());
    }

    @Override
    public MemoryFile open(String name) throws IOException {
        MemoryFile file = files.get(name);
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return file;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        files.put(to, open(from));
        files.remove(from);
    }

    @Override
    public void delete(String name) {
        files.remove(name);
    }

    @Override
    public void syncDirectory() {}

    static final class MemoryFile implements DiskFile {

        private ByteBuffer bytes = ByteBuffer.allocateDirect(0);
        private int size;

        @Override
        public int read(ByteBuffer into, long position) {
            if (position >= size) {
                return -1;
            }
            int count = (int) Math.min(into.remaining(), size - position);
            into.put(bytes.slice((int) position, count));
            return count;
        }

        @Override
        public int write(ByteBuffer from, long position) {
            int count = from.remaining();
            preallocate(position + count);
            bytes.position((int) position).put(from);
            return count;
        }

        @Override
        public void preallocate(long wanted) {
            if (wanted > bytes.capacity()) {
                bytes = ByteBuffer.allocateDirect((int) Math.max(wanted, 2L * size))
                        .put(bytes.slice(0, size));
            }
            size = (int) Math.max(size, wanted);
        }

        @Override
        public void force() {}

        @Override
        public void truncate(long wanted) {
            size = (int) Math.min(size, wanted);
        }

        @Override
        public long size() {
            return size;
        }

        @Override
        public void close() {}
    }
}
