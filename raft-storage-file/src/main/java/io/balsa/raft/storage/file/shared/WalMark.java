package io.balsa.raft.storage.file.shared;

import java.nio.ByteBuffer;

/**
 * A point between two records of the shared log.
 *
 * @param offset the segment number in the high 32 bits, the position in its file in the low ones
 * @param sequence the number of runs before this point; it wraps around on overflow
 * @param chain the checksum of the preceding record's header
 */
record WalMark(long offset, int sequence, int chain) {

    static WalMark startOf(int segment) {
        return new WalMark(offsetOf(segment), 0, 0);
    }

    static long offsetOf(int segment) {
        return (long) segment << Integer.SIZE;
    }

    static int segmentOf(long offset) {
        return (int) (offset >>> Integer.SIZE);
    }

    static long positionOf(long offset) {
        return offset & 0xffff_ffffL;
    }

    int segment() {
        return segmentOf(offset);
    }

    long position() {
        return positionOf(offset);
    }

    void encode(ByteBuffer out) {
        out.putLong(offset).putInt(sequence).putInt(chain);
    }

    static WalMark decode(ByteBuffer in) {
        return new WalMark(in.getLong(), in.getInt(), in.getInt());
    }
}
