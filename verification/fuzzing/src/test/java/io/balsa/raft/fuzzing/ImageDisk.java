package io.balsa.raft.fuzzing;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A directory in memory, which converts to and from one input. That image omits long stretches of zeros, so that most
 * mutations hit a record. Not thread-safe.
 *
 * <pre>
 *   file:   name (as by writeUTF), size (u16), extents, 0 (u16)
 *   extent: length (u16), position (u16), bytes
 * </pre>
 */
final class ImageDisk implements Disk {

    private static final int UNIT_BYTES = 64;
    private static final int MAX_IMAGE_FILE_BYTES = 16 << 10;
    private static final int MAX_IMAGE_FILES = 32;
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final byte[] ZEROS = new byte[UNIT_BYTES];

    private final SortedMap<String, MemoryFile> files = new TreeMap<>();

    /** Empty if the mutation has broken the image's own framing. */
    static Optional<ImageDisk> of(byte[] image) {
        ImageDisk disk = new ImageDisk();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(image))) {
            while (in.available() > 0 && disk.files.size() < MAX_IMAGE_FILES) {
                DiskFile file = disk.create(in.readUTF());
                int size = in.readUnsignedShort() % MAX_IMAGE_FILE_BYTES;
                file.preallocate(size);
                for (int length = in.readUnsignedShort(); length > 0; length = in.readUnsignedShort()) {
                    int position = in.readUnsignedShort() % MAX_IMAGE_FILE_BYTES;
                    file.writeAll(ByteBuffer.wrap(in.readNBytes(length)), position);
                }
                file.truncate(size);
            }
            return Optional.of(disk);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    ImageDisk copy() {
        ImageDisk copy = new ImageDisk();
        files.forEach(
                (name, file) -> copy.files.computeIfAbsent(name, any -> new MemoryFile()).bytes = file.bytes.clone());
        return copy;
    }

    byte[] image() {
        return Bytes.written(out -> {
            for (String name : list()) {
                byte[] bytes = contents(name);
                out.writeUTF(name);
                out.writeShort(bytes.length);
                for (int start = 0, end = 0; start < bytes.length; start = end + UNIT_BYTES) {
                    end = endOfExtent(bytes, start);
                    if (end > start) {
                        out.writeShort(end - start);
                        out.writeShort(start);
                        out.write(bytes, start, end - start);
                    }
                }
                out.writeShort(0);
            }
        });
    }

    private static int endOfExtent(byte[] bytes, int start) {
        for (int at = start; at < bytes.length; at += UNIT_BYTES) {
            int length = Math.min(UNIT_BYTES, bytes.length - at);
            if (Arrays.equals(bytes, at, at + length, ZEROS, 0, length)) {
                return at;
            }
        }
        return bytes.length;
    }

    /** The file's own bytes, not a copy. */
    byte[] contents(String name) {
        return files.get(name).bytes;
    }

    @Override
    public void createDirectory() {}

    @Override
    public Optional<Closeable> lock(String name) {
        files.putIfAbsent(name, new MemoryFile());
        return Optional.of(() -> {});
    }

    @Override
    public List<String> list() {
        return List.copyOf(files.keySet());
    }

    @Override
    public DiskFile create(String name) throws IOException {
        if (files.putIfAbsent(name, new MemoryFile()) != null) {
            throw new FileAlreadyExistsException(name);
        }
        return open(name);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return existing(name, files.get(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        files.put(to, existing(from, files.remove(from)));
    }

    @Override
    public void delete(String name) throws IOException {
        existing(name, files.remove(name));
    }

    private static MemoryFile existing(String name, MemoryFile file) throws IOException {
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return file;
    }

    @Override
    public void syncDirectory() {}

    /** Like a real file, it throws an unchecked exception for a negative position. */
    private static final class MemoryFile implements DiskFile {
        private byte[] bytes = {};

        @Override
        public int read(ByteBuffer into, long position) {
            if (position >= bytes.length) {
                return -1;
            }
            int count = (int) Math.min(into.remaining(), bytes.length - position);
            into.put(bytes, Math.toIntExact(position), count);
            return count;
        }

        @Override
        public int write(ByteBuffer from, long position) throws IOException {
            int count = from.remaining();
            preallocate(position + count);
            from.get(bytes, Math.toIntExact(position), count);
            return count;
        }

        @Override
        public void preallocate(long size) {
            Target.require(size <= MAX_FILE_BYTES, "a file grows far beyond the input");
            bytes = size > bytes.length ? Arrays.copyOf(bytes, (int) size) : bytes;
        }

        @Override
        public void truncate(long size) {
            bytes = size < bytes.length ? Arrays.copyOf(bytes, Math.toIntExact(size)) : bytes;
        }

        @Override
        public long size() {
            return bytes.length;
        }

        @Override
        public void force() {}

        @Override
        public void close() {}
    }
}
