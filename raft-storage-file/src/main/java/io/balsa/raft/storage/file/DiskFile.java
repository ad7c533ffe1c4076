package io.balsa.raft.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An open file of a {@link Disk}. Positions and sizes are bytes from the start of the file.
 *
 * <p>Several threads may call {@link #read} concurrently, even during a write. Only one thread at a time may call the
 * other methods.
 */
public interface DiskFile extends Closeable {

    /**
     * Reads up to {@code into.remaining()} bytes at {@code position}.
     *
     * @return the number of bytes read; -1 at or past the end of the file
     * @throws IOException if the read fails
     */
    int read(ByteBuffer into, long position) throws IOException;

    /**
     * Writes up to {@code from.remaining()} bytes at {@code position}, growing the file if needed.
     *
     * @return the number of bytes written
     * @throws IOException if the write fails; the contents of that range are then unknown
     */
    int write(ByteBuffer from, long position) throws IOException;

    /**
     * Grows the file to {@code size} by writing zeros, so that later writes allocate no blocks. Does nothing if the
     * file is already that large.
     *
     * @throws IOException if the file cannot grow, for example because the disk is full
     */
    void preallocate(long size) throws IOException;

    /**
     * Makes the contents and the size durable.
     *
     * @throws IOException if the sync fails; which writes are durable is then unknown
     */
    void force() throws IOException;

    /**
     * Truncates the file to {@code size}. Does nothing if the file is already smaller.
     *
     * @throws IOException if the file cannot be truncated
     */
    void truncate(long size) throws IOException;

    /**
     * The file size in bytes.
     *
     * @throws IOException if the size cannot be read
     */
    long size() throws IOException;

    /**
     * Reads until {@code into} is full or the file ends, and flips {@code into}.
     *
     * @throws IOException if reading failed
     */
    default ByteBuffer readAll(ByteBuffer into, long position) throws IOException {
        int start = into.position();
        while (into.hasRemaining() && read(into, position + into.position() - start) >= 0) {
            // A read may return fewer bytes than requested.
        }
        return into.flip();
    }

    /**
     * Writes until {@code from} is empty.
     *
     * @throws IOException if writing failed
     */
    default void writeAll(ByteBuffer from, long position) throws IOException {
        long next = position;
        while (from.hasRemaining()) {
            next += write(from, next);
        }
    }
}
