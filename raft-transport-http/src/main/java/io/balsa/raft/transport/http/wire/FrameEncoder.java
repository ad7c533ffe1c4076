package io.balsa.raft.transport.http.wire;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes frames into the caller's buffers, combining small ones into {@linkplain WireFrame runs}. A frame that does
 * not fit continues in the next buffer, so a large frame needs neither a large buffer nor a joined copy of its parts.
 * Not thread-safe.
 */
public final class FrameEncoder {

    private static final int NONE = -1;

    private final CRC32C crc = new CRC32C();

    // The open run, which more frames may join.
    private int runStart = NONE;
    private FrameType runType = FrameType.KEEP_ALIVE;
    private int runGroup;

    // The unfinished frame, which did not fit its buffer and forms a run of its own.
    private List<ByteBuffer> parts = List.of();
    private int partIndex;
    private int partOffset;
    private final ByteBuffer header = ByteBuffer.allocate(WireFrame.HEADER_BYTES + WireFrame.LENGTH_BYTES);
    private int remainingBytes;

    /** The bytes left to write of the unfinished frame; 0 if there is none. */
    public int remainingBytes() {
        return remainingBytes;
    }

    /**
     * Writes as much of a frame as fits. The previous frame must be complete.
     *
     * @param length the total size of the parts
     * @return whether the frame is complete; if not, continue with {@link #writeRest}
     */
    public boolean write(FrameType type, int group, List<ByteBuffer> newParts, int length, ByteBuffer out) {
        assert remainingBytes == 0 : "the frame before should be complete, but lacks " + remainingBytes + " bytes";
        boolean joinsOpenRun = runStart != NONE
                && type == runType
                && group == runGroup
                && out.position() - runStart + WireFrame.LENGTH_BYTES + length + WireFrame.TRAILER_BYTES
                        <= WireFrame.MAX_RUN_BYTES;
        if (!joinsOpenRun) {
            finishRunOfFrames(out);
        }
        int overhead = joinsOpenRun ? WireFrame.LENGTH_BYTES + WireFrame.TRAILER_BYTES : WireFrame.OVERHEAD_BYTES;
        if (out.remaining() < length + overhead) {
            finishRunOfFrames(out);
            beginUnfinishedFrame(type, group, newParts, length);
            return writeRest(out);
        }
        if (!joinsOpenRun) {
            runStart = out.position();
            runType = type;
            runGroup = group;
            putHeader(0, type, group, out); // finishRunOfFrames fills in the length
        }
        out.putInt(length);
        for (int i = 0; i < newParts.size(); i++) { // storing the list in a field would cost a GC barrier
            ByteBuffer from = newParts.get(i);
            copy(from, from.position(), from.remaining(), out);
        }
        return true;
    }

    /** Completes the open run. Call this before sending the buffer. */
    public void finishRunOfFrames(ByteBuffer out) {
        if (runStart != NONE) {
            out.putInt(runStart, out.position() - runStart - WireFrame.HEADER_BYTES);
            crc.reset();
            addToChecksum(runStart, out);
            out.putInt((int) crc.getValue());
            runStart = NONE;
        }
    }

    private void beginUnfinishedFrame(FrameType type, int group, List<ByteBuffer> newParts, int length) {
        putHeader(WireFrame.LENGTH_BYTES + length, type, group, header.clear());
        header.putInt(length).flip();
        parts = newParts;
        partIndex = 0;
        partOffset = 0;
        remainingBytes = length + WireFrame.OVERHEAD_BYTES;
        crc.reset();
    }

    /** Writes as much more of the unfinished frame as fits, and returns whether it is complete. */
    public boolean writeRest(ByteBuffer out) {
        int start = out.position();
        boolean allParts = writeHeader(out) && writeParts(out);
        addToChecksum(start, out);
        boolean complete = allParts && writeTrailer(out);
        remainingBytes -= out.position() - start;
        if (complete) {
            parts = List.of();
        }
        return complete;
    }

    /**
     * Takes the next {@code count} bytes of the unfinished frame as a view, in place of {@link #writeRest}. Returns null, and takes
     * nothing, unless all of those bytes are in one part.
     */
    public @Nullable ByteBuffer takeView(int count) {
        if (header.hasRemaining()
                || partIndex >= parts.size()
                || parts.get(partIndex).remaining() - partOffset < count) {
            return null;
        }
        ByteBuffer part = parts.get(partIndex);
        ByteBuffer view = part.slice(part.position() + partOffset, count);
        crc.update(view);
        partOffset += count;
        remainingBytes -= count;
        return view.rewind();
    }

    /**
     * Adds all bytes from {@code start} on to the checksum. It uses a single call, because each call costs as much as
     * checksumming several hundred bytes.
     */
    private void addToChecksum(int start, ByteBuffer out) {
        int end = out.limit();
        crc.update(out.flip().position(start));
        out.limit(end);
    }

    private static void putHeader(int length, FrameType type, int group, ByteBuffer out) {
        out.putInt(length).put(type.code()).put((byte) 0).putShort((short) 0);
        out.putInt(group);
    }

    private boolean writeHeader(ByteBuffer out) {
        while (header.hasRemaining() && out.hasRemaining()) {
            out.put(header.get());
        }
        return !header.hasRemaining();
    }

    private boolean writeParts(ByteBuffer out) {
        while (partIndex < parts.size()) {
            ByteBuffer from = parts.get(partIndex);
            int rest = from.remaining() - partOffset;
            int count = Math.min(out.remaining(), rest);
            copy(from, from.position() + partOffset, count, out);
            if (count < rest) {
                partOffset += count;
                return false;
            }
            partIndex++;
            partOffset = 0;
        }
        return true;
    }

    private static void copy(ByteBuffer from, int index, int count, ByteBuffer out) {
        int start = out.position();
        out.put(start, from, index, count).position(start + count);
    }

    private boolean writeTrailer(ByteBuffer out) {
        if (out.remaining() < WireFrame.TRAILER_BYTES) {
            return false;
        }
        out.putInt((int) crc.getValue());
        return true;
    }
}
