package io.balsa.raft.transport.http.wire;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Decodes frames from an untrusted stream. Whatever the input, a read returns a frame, reports the end of the stream or
 * throws an {@link IOException}. It allocates no more than the largest frame allowed. Not thread-safe.
 */
public final class FrameReader {

    private static final int BUFFER_BYTES = 64 << 10;

    private final InputStream in;
    private final int maxFrameBytes;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
    private final CRC32C crc = new CRC32C();

    // The current run, whose checksum has been verified.
    private FrameType type = FrameType.KEEP_ALIVE;
    private int group;
    private int unreadRunBytes;

    public FrameReader(InputStream in, int maxFrameBytes) {
        this.in = in;
        this.maxFrameBytes = maxFrameBytes;
    }

    /**
     * Blocks for the next frame; returns null if the stream ends between two runs.
     *
     * @throws FrameException if the data is malformed
     */
    @Nullable
    public WireFrame next() throws IOException {
        if (unreadRunBytes > 0) {
            return nextInRun();
        }
        return fill(WireFrame.HEADER_BYTES) ? beginRun() : null;
    }

    /** Like {@link #next}, but never blocks: returns null unless the frame's whole run is already buffered. */
    @Nullable
    public WireFrame nextBuffered() throws IOException {
        if (unreadRunBytes > 0) {
            return nextInRun();
        }
        int available = buffer.remaining() - WireFrame.HEADER_BYTES - WireFrame.TRAILER_BYTES;
        return available >= 0 && buffer.getInt(buffer.position()) <= available ? beginRun() : null;
    }

    /** Returns the first frame of the run whose header is in the buffer. */
    private WireFrame beginRun() throws IOException {
        int length = buffer.getInt(buffer.position());
        int limit = Math.max(WireFrame.LENGTH_BYTES + maxFrameBytes, WireFrame.MAX_RUN_BYTES);
        if (length < 0 || length > limit) {
            throw new FrameException("a run of frames announces " + Integer.toUnsignedString(length)
                    + " bytes, but at most " + limit + " are allowed");
        }
        int bytes = WireFrame.HEADER_BYTES + length + WireFrame.TRAILER_BYTES;
        crc.reset();
        if (bytes > BUFFER_BYTES) {
            crc.update(buffer.array(), buffer.position(), WireFrame.HEADER_BYTES);
            readHeader();
            return readLarge(length);
        }
        fill(bytes);
        crc.update(buffer.array(), buffer.position(), bytes - WireFrame.TRAILER_BYTES);
        verifyChecksum(buffer.getInt(buffer.position() + bytes - WireFrame.TRAILER_BYTES));
        readHeader();
        unreadRunBytes = length;
        return nextInRun();
    }

    private void readHeader() throws FrameException {
        buffer.getInt(); // skips the length
        FrameType known = FrameType.ofCode(buffer.get());
        byte flags = buffer.get();
        short reserved = buffer.getShort();
        group = buffer.getInt();
        if (known == null) {
            throw new FrameException("unknown frame type");
        }
        if (flags != 0 || reserved != 0) {
            throw new FrameException("unknown frame flags");
        }
        type = known;
    }

    private void verifyChecksum(int checksum) throws FrameException {
        if (checksum != (int) crc.getValue()) {
            throw new FrameException("corrupt frame: checksum mismatch");
        }
    }

    /** The next frame of a run that is in the buffer. */
    private WireFrame nextInRun() throws FrameException {
        int length = unreadRunBytes < WireFrame.LENGTH_BYTES ? -1 : buffer.getInt();
        unreadRunBytes -= WireFrame.LENGTH_BYTES + length;
        if (length < 0 || unreadRunBytes < 0 || length > maxFrameBytes) {
            throw new FrameException(
                    "a frame does not fit into its run, or is longer than " + maxFrameBytes + " bytes");
        }
        int start = buffer.position();
        int end = start + length;
        byte[] payload = Arrays.copyOfRange(buffer.array(), start, end); // unlike a new array, needs no zeroing
        buffer.position(unreadRunBytes == 0 ? end + WireFrame.TRAILER_BYTES : end);
        return new WireFrame(type, group, payload);
    }

    /** Reads a run that is larger than the buffer. Such a run holds exactly one frame. */
    private WireFrame readLarge(int runLength) throws IOException {
        fillWithinFrame(WireFrame.LENGTH_BYTES);
        crc.update(buffer.array(), buffer.position(), WireFrame.LENGTH_BYTES);
        if (buffer.getInt() != runLength - WireFrame.LENGTH_BYTES) {
            throw new FrameException("a run of " + runLength + " bytes should be one frame");
        }
        byte[] payload = new byte[runLength - WireFrame.LENGTH_BYTES];
        readInto(payload);
        crc.update(payload);
        fillWithinFrame(WireFrame.TRAILER_BYTES);
        verifyChecksum(buffer.getInt());
        return new WireFrame(type, group, payload);
    }

    private void readInto(byte[] payload) throws IOException {
        int copied = Math.min(payload.length, buffer.remaining());
        buffer.get(payload, 0, copied);
        // Read the bulk of a large frame directly into its array, bypassing the buffer.
        while (payload.length - copied >= BUFFER_BYTES) {
            int count = in.read(payload, copied, payload.length - copied);
            if (count < 0) {
                throw truncated();
            }
            copied += count;
        }
        int rest = payload.length - copied;
        if (rest > 0) {
            fillWithinFrame(rest);
            buffer.get(payload, copied, rest);
        }
    }

    /** Blocks until the buffer holds {@code wanted} bytes; returns false if the stream ends with the buffer empty. */
    private boolean fill(int wanted) throws IOException {
        if (buffer.remaining() >= wanted) {
            return true;
        }
        buffer.compact();
        try {
            while (buffer.position() < wanted) {
                int count = in.read(buffer.array(), buffer.position(), buffer.remaining());
                if (count < 0) {
                    if (buffer.position() == 0) {
                        return false;
                    }
                    throw truncated();
                }
                buffer.position(buffer.position() + count);
            }
            return true;
        } finally {
            buffer.flip();
        }
    }

    private void fillWithinFrame(int wanted) throws IOException {
        if (!fill(wanted)) {
            throw truncated();
        }
    }

    private static FrameException truncated() {
        return new FrameException("the stream ended within a frame");
    }
}
