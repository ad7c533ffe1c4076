package io.balsa.raft.sqlite.integrity;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;

/**
 * The committed frames of a database's write-ahead log at one moment. SQLite gives each frame a checksum, but verifies it only after
 * a crash. Reading this file is safe beside open connections, because SQLite holds no lock on it.
 */
public final class WriteAheadLog {

    private static final int HEADER_BYTES = 32;
    private static final int FRAME_HEADER_BYTES = 24;

    private final Path file;
    private final long frames;
    private final byte[] header;
    private int firstSum;
    private int secondSum;

    /** No transaction may be open, on this connection or the writer's. */
    public WriteAheadLog(Path database, Connection db) throws IOException, SQLException {
        Path real = database.toRealPath();
        file = real.resolveSibling(real.getFileName() + "-wal");
        try (Statement statement = db.createStatement();
                ResultSet state = statement.executeQuery("PRAGMA wal_checkpoint(NOOP)")) {
            frames = state.next() ? state.getLong(2) : 0;
        }
        header = readHeader();
    }

    /**
     * Verifies the frames that were committed when this object was created, unless SQLite has restarted the log since.
     * Called once, by any thread.
     *
     * @throws SQLException with the code {@code SQLITE_CORRUPT} if a frame is corrupt or missing
     */
    public void verify() throws IOException, SQLException {
        if (frames > 0 && !hasValidFrames() && Arrays.equals(header, readHeader())) {
            throw IntegrityCheck.corrupt("the write-ahead log fails its checksums");
        }
    }

    private byte[] readHeader() throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(HEADER_BYTES);
        } catch (NoSuchFileException _) {
            return new byte[0];
        }
    }

    private boolean hasValidFrames() throws IOException {
        if (header.length < HEADER_BYTES) {
            return false;
        }
        updateChecksum(header, 0, HEADER_BYTES - Long.BYTES);
        if (!checksumMatches(header, HEADER_BYTES - Long.BYTES)) {
            return false;
        }
        byte[] frame = new byte[FRAME_HEADER_BYTES + ByteBuffer.wrap(header).getInt(8)];
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            boolean valid = in.readNBytes(HEADER_BYTES).length == HEADER_BYTES;
            for (long i = 0; valid && i < frames; i++) {
                valid = in.readNBytes(frame, 0, frame.length) == frame.length;
                updateChecksum(frame, 0, Long.BYTES); // the page number and the database's size
                updateChecksum(frame, FRAME_HEADER_BYTES, frame.length);
                valid &= checksumMatches(frame, FRAME_HEADER_BYTES - Long.BYTES);
            }
            return valid;
        }
    }

    /** The last bit of the magic number selects the byte order of the summed words. */
    private void updateChecksum(byte[] bytes, int from, int to) {
        ByteBuffer words =
                ByteBuffer.wrap(bytes).order((header[3] & 1) == 1 ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
        for (int at = from; at < to; at += Long.BYTES) {
            firstSum += words.getInt(at) + secondSum;
            secondSum += words.getInt(at + Integer.BYTES) + firstSum;
        }
    }

    private boolean checksumMatches(byte[] bytes, int offset) {
        ByteBuffer stored = ByteBuffer.wrap(bytes);
        return stored.getInt(offset) == firstSum && stored.getInt(offset + Integer.BYTES) == secondSum;
    }
}
