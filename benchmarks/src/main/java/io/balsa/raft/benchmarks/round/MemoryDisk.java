package io.balsa.raft.benchmarks.round;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A disk outside the heap, so that its contents count neither as allocation nor as work for the collector. Files are lists of
 * recycled pages, so that growing one copies nothing and deleting one frees its memory at once. Not thread-safe.
 */
final class MemoryDisk implements Disk {

    private static final int PAGE_BYTES = 16 * 1024;
    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    private final Map<String, MemoryFile> files = new HashMap<>();
    private final Map<String, MemoryDisk> directories = new HashMap<>();
    private final Deque<ByteBuffer> freePages;

    MemoryDisk() {
        this(new ArrayDeque<>());
    }

    private MemoryDisk(Deque<ByteBuffer> freePages) {
        this.freePages = freePages;
    }

    @Override
    public void createDirectory() {}

    @Override
    public Disk directory(String name) {
        return directories.computeIfAbsent(name, any -> new MemoryDisk(freePages));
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
        return files.computeIfAbsent(name, any -> new MemoryFile()).retain();
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return find(name).retain();
    }

    private MemoryFile find(String name) throws IOException {
        MemoryFile file = files.get(name);
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return file;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        MemoryFile file = find(from);
        files.remove(from);
        delete(to);
        files.put(to, file);
    }

    @Override
    public void delete(String name) {
        MemoryFile file = files.remove(name);
        if (file != null) {
            file.release();
        }
    }

    @Override
    public void syncDirectory() {}

    /** Like a real file, it keeps its contents while it has a name or is open. */
    private final class MemoryFile implements DiskFile {

        private final List<ByteBuffer> pages = new ArrayList<>();
        private long size;
        private int references = 1;

        MemoryFile retain() {
            references++;
            return this;
        }

        void release() {
            if (--references == 0) {
                truncate(0);
            }
        }

        @Override
        public int read(ByteBuffer into, long position) {
            if (position >= size) {
                return -1;
            }
            int total = (int) Math.min(into.remaining(), size - position);
            for (long at = position, end = position + total; at < end; ) {
                int count = countInPage(at, end);
                into.put(into.position(), page(at), offset(at), count).position(into.position() + count);
                at += count;
            }
            return total;
        }

        @Override
        public int write(ByteBuffer from, long position) {
            int total = from.remaining();
            preallocate(position + total);
            for (long at = position, end = position + total; at < end; ) {
                int count = countInPage(at, end);
                page(at).put(offset(at), from, from.position(), count);
                from.position(from.position() + count);
                at += count;
            }
            return total;
        }

        /** Writes zeros, as a real file does. */
        @Override
        public void preallocate(long wanted) {
            while (size < wanted) {
                if (offset(size) == 0) {
                    pages.add(freePages.isEmpty() ? ByteBuffer.allocateDirect(PAGE_BYTES) : freePages.pop());
                }
                int count = countInPage(size, wanted);
                page(size).put(offset(size), ZEROS, 0, count);
                size += count;
            }
        }

        private ByteBuffer page(long position) {
            return pages.get((int) (position / PAGE_BYTES));
        }

        private static int offset(long position) {
            return (int) (position % PAGE_BYTES);
        }

        private static int countInPage(long position, long end) {
            return (int) Math.min(PAGE_BYTES - offset(position), end - position);
        }

        @Override
        public void force() {}

        @Override
        public void truncate(long wanted) {
            size = Math.min(size, wanted);
            while ((pages.size() - 1L) * PAGE_BYTES >= size) {
                freePages.push(pages.remove(pages.size() - 1));
            }
        }

        @Override
        public long size() {
            return size;
        }

        @Override
        public void close() {
            release();
        }
    }
}
