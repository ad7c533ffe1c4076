package io.balsa.raft;

import io.balsa.raft.storage.FileManifest;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The files of a snapshot that is being restored. They come from one stream, so each can be opened or linked once, in the
 * order of {@link #names}. Only verified bytes are returned. Not thread-safe.
 */
public final class SnapshotFiles {

    /** Creates hard links to a storage's files. */
    @FunctionalInterface
    public interface Linker {

        /** Links nothing. */
        Linker NONE = (_, _) -> false;

        /** Makes {@code target} a link to the named file, or returns false if the file must be copied. */
        boolean link(String name, Path target) throws IOException;
    }

    private final List<FileManifest.Entry> entries;
    private final List<String> names;
    private final InputStream in;
    private final Linker linker;
    private int current = -1;
    private long unreadBytes; // of the current file

    /** The files of these entries, whose contents follow one another in {@code in}. Only tests need to create one. */
    public SnapshotFiles(List<FileManifest.Entry> entries, InputStream in, Linker linker) {
        this.entries = List.copyOf(entries);
        this.names = entries.stream().map(FileManifest.Entry::name).toList();
        this.in = Objects.requireNonNull(in, "in");
        this.linker = Objects.requireNonNull(linker, "linker");
    }

    /** The file names in the order of the capture. None can refer to anything outside a directory. */
    public List<String> names() {
        return names;
    }

    /**
     * Puts all files into a directory, creating it if needed, and syncs them and the directory, but not its parent.
     *
     * @param immutable selects the files that will never be modified. They are hard-linked where possible, so a write to
     *     one would corrupt the snapshot
     * @throws IOException if a file exists already, is corrupt or cannot be written; the caller deletes what is left
     */
    public void writeTo(Path directory, Predicate<String> immutable) throws IOException {
        Files.createDirectories(directory);
        for (String name : names) {
            write(name, directory.resolve(name), immutable.test(name));
        }
        sync(directory);
    }

    void write(String name, Path target, boolean immutable) throws IOException {
        if (!immutable || !link(name, target)) {
            try (FileChannel out = FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                open(name).transferTo(Channels.newOutputStream(out));
                out.force(false);
            }
        }
    }

    static void sync(Path directory) throws IOException {
        if (File.separatorChar == '/') { // the JDK cannot sync a directory on Windows
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    /**
     * Hard-links a file and verifies it. The caller syncs the target's directory and never modifies the target.
     *
     * @return false if no link is possible; the file can then still be opened
     * @throws IOException if the file is corrupt; the caller deletes the target
     */
    public boolean link(String name, Path target) throws IOException {
        int index = indexOf(name);
        if (!linker.link(name, target)) {
            return false;
        }
        advanceTo(index).transferTo(OutputStream.nullOutputStream());
        return true;
    }

    /**
     * Opens a file. The stream is valid until the next file is opened or linked, and need not be closed.
     *
     * @throws IllegalArgumentException if there is no such file after the one used last
     */
    public InputStream open(String name) throws IOException {
        return advanceTo(indexOf(name));
    }

    private int indexOf(String name) {
        int ahead = names.subList(current + 1, names.size()).indexOf(name);
        if (ahead < 0) {
            throw new IllegalArgumentException(
                    "the snapshot has no unread file '" + name + "'; use each file once, in the order of names()");
        }
        return current + 1 + ahead;
    }

    private InputStream advanceTo(int index) throws IOException {
        while (current < index) {
            in.skipNBytes(unreadBytes);
            unreadBytes = entries.get(++current).length();
        }
        return new VerifiedInput();
    }

    private final class VerifiedInput extends InputStream {

        private final int index = current;
        private final FileManifest.Entry entry = entries.get(index);
        private final ByteBuffer block =
                ByteBuffer.allocate(entry.blockBytesAt(0)).limit(0);
        private long offset;

        @Override
        public int read() throws IOException {
            return fill() ? Byte.toUnsignedInt(block.get()) : -1;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, bytes.length);
            if (length > 0 && !fill()) {
                return -1;
            }
            int count = Math.min(length, block.remaining());
            block.get(bytes, from, count);
            return count;
        }

        private boolean fill() throws IOException {
            if (index != current) {
                throw new IOException("cannot read " + entry.name() + " after a later file was opened");
            }
            if (!block.hasRemaining() && offset < entry.length()) {
                int count = in.readNBytes(block.array(), 0, entry.blockBytesAt(offset));
                unreadBytes -= count;
                if (!entry.matches(offset, ByteBuffer.wrap(block.array(), 0, count))) {
                    throw new IOException("snapshot file " + entry.name() + " is corrupt at byte " + offset);
                }
                block.clear().limit(count);
                offset += count;
            }
            return block.hasRemaining();
        }
    }
}
