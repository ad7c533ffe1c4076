package io.balsa.raft.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * The table of contents of a {@linkplain SnapshotFile file-set snapshot}. As a byte stream, such a snapshot is the
 * manifest followed by the files in order. Only a storage that keeps the files separately needs this class. Immutable;
 * {@code docs/internals/storage-format.md} specifies the encoding.
 */
public final class FileManifest {

    /** The unit in which files are verified. */
    public static final int BLOCK_BYTES = 256 * 1024;

    /** The number of leading bytes of a stream that {@link #isFileSet} and {@link #encodedBytes} need. */
    public static final int PREFIX_BYTES = Long.BYTES + Integer.BYTES;

    private static final long MAGIC = 0x424C5346_53455431L; // "BLSFSET1"
    private static final int HASH_BYTES = 32;
    private static final int MIN_BYTES = PREFIX_BYTES + Integer.BYTES;
    private static final int MAX_BYTES = 32 << 20; // enough for the checksums of almost 2 TiB of files
    private static final int MAX_FILES = 1 << 16;
    private static final int BLOCK_SHIFT = Crc32c.shift(BLOCK_BYTES);

    private final List<Entry> entries;
    private final int sizeBytes;

    private FileManifest(List<Entry> entries, int sizeBytes) {
        this.entries = List.copyOf(entries);
        this.sizeBytes = sizeBytes;
    }

    /**
     * The manifest of these files.
     *
     * @throws IOException if two names are equal ignoring case, or the set is too large
     */
    public static FileManifest of(List<Entry> entries) throws IOException {
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        long size = MIN_BYTES;
        for (Entry entry : entries) {
            if (!names.add(entry.name)) {
                throw new IOException("the snapshot has two files named " + entry.name + ", ignoring case");
            }
            size += 1L + entry.name.length() + Long.BYTES + HASH_BYTES + (long) Integer.BYTES * entry.checksums.length;
        }
        if (entries.size() > MAX_FILES || size > MAX_BYTES) {
            throw new IOException("the snapshot exceeds " + MAX_FILES + " files or about 2 TiB");
        }
        return new FileManifest(entries, (int) size);
    }

    /**
     * Writes the whole stream of a file set, reading each file twice.
     *
     * @throws IOException if a file changes meanwhile, or cannot be read or written
     */
    public static void writeStream(List<SnapshotFile> files, SnapshotFile.Blocks out, SnapshotFile.Progress progress)
            throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (SnapshotFile file : files) {
            entries.add(file.scan(_ -> progress.step()));
        }
        out.accept(of(entries).encode());
        for (int i = 0; i < files.size(); i++) {
            Entry written = files.get(i).scan(block -> {
                progress.step();
                out.accept(block);
            });
            if (!written.equals(entries.get(i))) {
                throw new IOException(written.name + " changed while the snapshot was being written");
            }
        }
    }

    /** Whether a stream that begins with these bytes is a file set. */
    public static boolean isFileSet(byte[] prefix) {
        return prefix.length >= PREFIX_BYTES && ByteBuffer.wrap(prefix).getLong() == MAGIC;
    }

    /**
     * The size of the manifest that begins with these bytes.
     *
     * @throws IOException if they are not the start of a manifest
     */
    public static int encodedBytes(byte[] prefix) throws IOException {
        int size = isFileSet(prefix) ? ByteBuffer.wrap(prefix).getInt(Long.BYTES) : 0;
        if (size < MIN_BYTES || size > MAX_BYTES) {
            throw new IOException("not a file-set snapshot, or its manifest is corrupt");
        }
        return size;
    }

    /**
     * Reads a manifest and leaves the stream at the first file.
     *
     * @throws IOException if it is unreadable or corrupt, or has an invalid file name
     */
    public static FileManifest read(InputStream in) throws IOException {
        byte[] prefix = in.readNBytes(PREFIX_BYTES);
        int size = encodedBytes(prefix);
        byte[] rest = in.readNBytes(size - PREFIX_BYTES); // allocates only for the bytes that exist
        byte[] bytes = ByteBuffer.allocate(PREFIX_BYTES + rest.length)
                .put(prefix)
                .put(rest)
                .array();
        int end = bytes.length - Integer.BYTES;
        ByteBuffer body = ByteBuffer.wrap(bytes, 0, end);
        if (bytes.length < size || ByteBuffer.wrap(bytes).getInt(end) != Crc32c.of(body)) {
            throw new IOException("the snapshot's manifest is truncated or corrupt");
        }
        body.position(PREFIX_BYTES);
        List<Entry> entries = new ArrayList<>();
        try {
            while (body.hasRemaining() && entries.size() <= MAX_FILES) {
                entries.add(readEntry(body));
            }
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw new IOException("the snapshot's manifest is invalid: " + e, e);
        }
        return of(entries);
    }

    private static Entry readEntry(ByteBuffer in) {
        byte[] name = new byte[Byte.toUnsignedInt(in.get())];
        long length = in.get(name).getLong();
        byte[] hash = new byte[HASH_BYTES];
        in.get(hash);
        if (length < 0 || length / BLOCK_BYTES > in.remaining() / Integer.BYTES) {
            throw new IllegalArgumentException("invalid file length " + length);
        }
        int[] checksums = new int[(int) ((length + BLOCK_BYTES - 1) / BLOCK_BYTES)];
        for (int i = 0; i < checksums.length; i++) {
            checksums[i] = in.getInt();
        }
        return new Entry(
                new String(name, StandardCharsets.US_ASCII),
                length,
                HexFormat.of().formatHex(hash),
                checksums);
    }

    /** The encoding, in a new buffer. */
    public ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(sizeBytes).putLong(MAGIC).putInt(sizeBytes);
        for (Entry entry : entries) {
            out.put((byte) entry.name.length()).put(entry.name.getBytes(StandardCharsets.US_ASCII));
            out.putLong(entry.length).put(HexFormat.of().parseHex(entry.sha256));
            for (int checksum : entry.checksums) {
                out.putInt(checksum);
            }
        }
        return out.putInt(Crc32c.of(out.duplicate().flip())).flip();
    }

    /** The files in stream order. */
    public List<Entry> entries() {
        return entries;
    }

    /** Returns a copy of the metadata with the size and checksum of this file set's whole stream. Reads no file. */
    public SnapshotInfo describe(SnapshotInfo snapshot) {
        long size = sizeBytes;
        int checksum = Crc32c.of(encode());
        for (Entry entry : entries) {
            size += entry.length;
            for (int i = 0; i < entry.checksums.length; i++) {
                int bytes = entry.blockBytesAt((long) i * BLOCK_BYTES);
                int shift = bytes == BLOCK_BYTES ? BLOCK_SHIFT : Crc32c.shift(bytes);
                checksum = Crc32c.combine(checksum, entry.checksums[i], shift);
            }
        }
        return new SnapshotInfo(snapshot.last(), snapshot.membershipIndex(), snapshot.membership(), size, checksum);
    }

    /** The name, length and checksums of one file. Immutable. */
    public static final class Entry {

        private final String name;
        private final long length;
        private final String sha256;
        private final int[] checksums;

        private Entry(String name, long length, String sha256, int[] checksums) {
            this.name = SnapshotFile.requireValidName(name);
            this.length = length;
            this.sha256 = sha256;
            this.checksums = checksums;
        }

        /** The name, valid as {@link SnapshotFile} defines it. */
        public String name() {
            return name;
        }

        /** The length in bytes. */
        public long length() {
            return length;
        }

        /** The SHA-256 of the content, in lower-case hexadecimal. */
        public String sha256() {
            return sha256;
        }

        /** The same content under another name. */
        public Entry withName(String other) {
            return new Entry(other, length, sha256, checksums);
        }

        /** The size of the block that begins at this offset. */
        public int blockBytesAt(long offset) {
            return (int) Math.min(BLOCK_BYTES, length - offset);
        }

        /** Whether the buffer has the size and checksum of the block at this offset. The buffer is not consumed. */
        public boolean matches(long offset, ByteBuffer block) {
            return block.remaining() == blockBytesAt(offset)
                    && Crc32c.of(block) == checksums[(int) (offset / BLOCK_BYTES)];
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Entry entry
                    && name.equals(entry.name)
                    && length == entry.length
                    && sha256.equals(entry.sha256)
                    && Arrays.equals(checksums, entry.checksums);
        }

        @Override
        public int hashCode() {
            return Objects.hash(name, sha256);
        }
    }

    /** Computes the entry of one file from its bytes. Not thread-safe. */
    public static final class Hasher {

        private final MessageDigest digest;
        private final CRC32C block = new CRC32C();
        private final IntStream.Builder checksums = IntStream.builder();
        private long length;

        /** Creates a hasher for an empty file. */
        public Hasher() {
            try {
                digest = MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("every Java platform must provide SHA-256", e);
            }
        }

        /** Adds the remaining bytes without consuming them. */
        public void update(ByteBuffer bytes) {
            digest.update(bytes.duplicate());
            int at = bytes.position();
            while (at < bytes.limit()) {
                int count = Math.min(bytes.limit() - at, BLOCK_BYTES - (int) (length % BLOCK_BYTES));
                block.update(bytes.slice(at, count));
                at += count;
                length += count;
                if (length % BLOCK_BYTES == 0) {
                    checksums.add((int) block.getValue());
                    block.reset();
                }
            }
        }

        /** The entry for all bytes added. Call it once. */
        public Entry finish(String name) {
            if (length % BLOCK_BYTES != 0) {
                checksums.add((int) block.getValue());
            }
            return new Entry(
                    name,
                    length,
                    HexFormat.of().formatHex(digest.digest()),
                    checksums.build().toArray());
        }
    }
}
