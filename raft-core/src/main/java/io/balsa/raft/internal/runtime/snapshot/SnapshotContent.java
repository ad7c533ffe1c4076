package io.balsa.raft.internal.runtime.snapshot;

import io.balsa.raft.FileCapture;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.SnapshotFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/**
 * The format of a snapshot's content, which is opaque to storage and transport.
 *
 * <p>All numbers are big-endian:
 *
 * <pre>
 *   magic     4 bytes   "BLSS"
 *   version   1 byte    1
 *   flags     1 byte    1: all that follows is deflated (zlib); no other bit may be set
 *   sections            for each: id (2 bytes, not 0), length (4 bytes), as many bytes
 *   end       2 bytes   0
 *   state     the rest  what the state machine wrote
 * </pre>
 *
 * <p>Sections hold the library's state. A reader rejects an unknown section: ignoring it would cause divergence. It
 * holds the sections in memory, and limits their number and size, because a deflated stream can grow a thousandfold.
 *
 * <p>A {@linkplain FileManifest file set} holds the above, with an empty state, as its first file.
 */
public final class SnapshotContent {

    /** The limit for all sections together. Full sessions, hashes and group state take less than 12 MiB. */
    static final int MAX_SECTION_BYTES_IN_ALL = 16 << 20;

    static final int MAX_SECTIONS = 64;

    /** The size of the magic, the version and the flags. */
    public static final int HEADER_BYTES = Integer.BYTES + 2;

    private static final int MAGIC = 0x424C5353;
    private static final int VERSION = 1;
    private static final int DEFLATED = 1;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final String LIBRARY_FILE = "balsa-library";

    private SnapshotContent() {}

    /** A section of library state. */
    @SuppressWarnings("ArrayRecordComponent") // sections are never compared
    public record Section(int id, byte[] bytes) {}

    /** A captured section. It may be large, so the snapshot thread writes it later. */
    public record Captured(int id, int length, Writing writing) {

        public Captured {
            if (id < 1 || id > Short.MAX_VALUE || length < 0) {
                throw new IllegalArgumentException("invalid section " + id + " of " + length + " bytes");
            }
        }

        public static Captured of(int id, byte[] bytes) {
            return new Captured(id, bytes.length, out -> out.write(bytes));
        }
    }

    /** Writes an immutable capture. */
    @FunctionalInterface
    public interface Writing {
        void writeTo(DataOutput out) throws IOException;
    }

    // --- writing ---

    /** Writes a snapshot; {@code out} is neither flushed nor closed, and should be buffered. */
    public static void write(OutputStream out, boolean deflated, List<Captured> sections, SnapshotWriter state)
            throws IOException {
        DataOutputStream header = new DataOutputStream(out);
        header.writeInt(MAGIC);
        header.writeByte(VERSION);
        header.writeByte(deflated ? DEFLATED : 0);
        if (!deflated) {
            writeBody(out, sections, state);
            return;
        }
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            DeflaterOutputStream body = new DeflaterOutputStream(out, deflater, BUFFER_BYTES);
            writeBody(body, sections, state);
            body.finish();
        } finally {
            deflater.end(); // frees native memory
        }
    }

    private static void writeBody(OutputStream out, List<Captured> sections, SnapshotWriter state) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        for (Captured section : sections) {
            data.writeShort(section.id());
            data.writeInt(section.length());
            int begin = data.size();
            section.writing().writeTo(data);
            if (data.size() - begin != section.length()) {
                throw new IllegalStateException("section " + section.id() + " has " + (data.size() - begin)
                        + " bytes, and not " + section.length());
            }
        }
        data.writeShort(0);
        state.writeTo(new LentOutput(out));
    }

    /** The files of a file-set snapshot: the library's, then the state machine's. */
    public static List<SnapshotFile> files(List<Captured> sections, FileCapture capture, SnapshotFile.Progress progress)
            throws IOException {
        ByteArrayOutputStream library = new ByteArrayOutputStream();
        write(library, false, sections, _ -> {});
        byte[] bytes = library.toByteArray();
        List<SnapshotFile> files = new ArrayList<>();
        files.add(SnapshotFile.copied(LIBRARY_FILE, () -> new ByteArrayInputStream(bytes)));
        try {
            files.addAll(List.copyOf(capture.files(progress)));
        } catch (RuntimeException e) {
            throw new IOException("the state machine could not produce its files: " + e, e);
        }
        return files;
    }

    /** Shields the underlying stream from the application's flush and close. */
    private static final class LentOutput extends FilterOutputStream {

        LentOutput(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    // --- reading ---

    /** An open snapshot: the library's sections and the state machine's stream, which may consist of files. */
    public record Opened(
            List<Section> sections, InputStream state, Inflater inflater, Optional<List<FileManifest.Entry>> files)
            implements AutoCloseable {

        @Override
        public void close() {
            inflater.end();
        }
    }

    /**
     * Reads up to where the state machine's bytes begin.
     *
     * @param in should be buffered
     * @throws IOException if it cannot be read or is no snapshot that this version of the library understands
     */
    public static Opened open(InputStream in) throws IOException {
        PushbackInputStream stream = new PushbackInputStream(in, FileManifest.PREFIX_BYTES);
        if (!isFileSet(stream)) {
            return openStream(stream);
        }
        List<FileManifest.Entry> files = FileManifest.read(stream).entries();
        if (files.isEmpty() || !files.getFirst().name().equals(LIBRARY_FILE)) {
            throw new IOException("the file set does not begin with " + LIBRARY_FILE);
        }
        InputStream first = new SnapshotFiles(files, stream, SnapshotFiles.Linker.NONE).open(LIBRARY_FILE);
        Opened library = openStream(first);
        return new Opened(library.sections, stream, library.inflater, Optional.of(files.subList(1, files.size())));
    }

    public static boolean isFileSet(PushbackInputStream in) throws IOException {
        byte[] prefix = in.readNBytes(FileManifest.PREFIX_BYTES);
        in.unread(prefix);
        return FileManifest.isFileSet(prefix);
    }

    /** Whether these first bytes begin a stream in this format, which a file set does not. */
    public static boolean hasMagic(ByteBuffer header) {
        return header.getInt(0) == MAGIC;
    }

    /** Checks the first {@link #HEADER_BYTES}, and returns whether the rest is deflated. */
    public static boolean isDeflated(ByteBuffer header) throws IOException {
        int magic = header.getInt();
        int version = Byte.toUnsignedInt(header.get());
        int flags = Byte.toUnsignedInt(header.get());
        if (magic != MAGIC || version != VERSION || (flags & ~DEFLATED) != 0) {
            throw new IOException(String.format(
                    Locale.ROOT,
                    "not a snapshot, or written by a later version: magic %08x, version %d, flags %d",
                    magic,
                    version,
                    flags));
        }
        return (flags & DEFLATED) != 0;
    }

    private static Opened openStream(InputStream in) throws IOException {
        byte[] header = new byte[HEADER_BYTES];
        new DataInputStream(in).readFully(header);
        boolean deflated = isDeflated(ByteBuffer.wrap(header));
        Inflater inflater = new Inflater();
        try {
            InputStream body = deflated ? new InflaterInputStream(in, inflater, BUFFER_BYTES) : in;
            return new Opened(readSections(new DataInputStream(body)), body, inflater, Optional.empty());
        } catch (IOException | RuntimeException e) {
            inflater.end();
            throw e;
        }
    }

    private static List<Section> readSections(DataInputStream in) throws IOException {
        List<Section> sections = new ArrayList<>();
        SectionLimit limit = new SectionLimit();
        for (int id = in.readUnsignedShort(); id != 0; id = in.readUnsignedShort()) {
            int length = in.readInt();
            limit.take(id, length);
            byte[] bytes = in.readNBytes(length);
            if (bytes.length < length) {
                throw new IOException("section " + id + " ends after " + bytes.length + " of " + length + " bytes");
            }
            sections.add(new Section(id, bytes));
        }
        return List.copyOf(sections);
    }

    /** Holds the sections of one snapshot to the limits. */
    public static final class SectionLimit {

        private int sections;
        private int bytesLeft = MAX_SECTION_BYTES_IN_ALL;

        /** Counts the next section, before its bytes are read. */
        public void take(int id, int length) throws IOException {
            if (length < 0 || id > Short.MAX_VALUE) {
                throw new IOException("invalid section " + id + " of " + length + " bytes");
            }
            if (length > bytesLeft || sections == MAX_SECTIONS) {
                throw new IOException("section " + id + " of " + length + " bytes exceeds the limit of " + MAX_SECTIONS
                        + " sections and " + MAX_SECTION_BYTES_IN_ALL
                        + " bytes in all; the snapshot is corrupt, or a later version wrote it");
            }
            bytesLeft -= length;
            sections++;
        }
    }
}
