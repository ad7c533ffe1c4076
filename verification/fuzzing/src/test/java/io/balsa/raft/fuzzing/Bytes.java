package io.balsa.raft.fuzzing;

import io.balsa.raft.storage.EntryRun;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/** Builds inputs, and recomputes their checksums. */
public final class Bytes {

    /** An encoder that writes to a stream. */
    public interface Writing {
        void writeTo(DataOutputStream out) throws IOException;
    }

    private Bytes() {}

    /** Joins what remains in the buffers, without consuming it. */
    public static byte[] of(List<ByteBuffer> parts) {
        ByteBuffer out = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(part -> out.put(part.duplicate()));
        return out.array();
    }

    public static byte[] of(ByteBuffer buffer) {
        return of(List.of(buffer));
    }

    public static byte[] written(Writing writing) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writing.writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** The unsigned 32-bit number at this offset; 0 if the input is too short. */
    public static long u32(byte[] input, long at) {
        return at + Integer.BYTES > input.length
                ? 0
                : Integer.toUnsignedLong(ByteBuffer.wrap(input).getInt((int) at));
    }

    /** Stores the CRC32C of a range at an offset, unless one of them is outside the input. Returns the input. */
    public static byte[] putChecksum(byte[] input, long from, long to, long at) {
        if (from <= to && to <= input.length && at + Integer.BYTES <= input.length) {
            CRC32C crc = new CRC32C();
            crc.update(input, (int) from, (int) (to - from));
            ByteBuffer.wrap(input).putInt((int) at, (int) crc.getValue());
        }
        return input;
    }

    /** Stores the CRC32C of a range right after it. */
    public static byte[] putChecksumAfter(byte[] input, long from, long to) {
        return putChecksum(input, from, to, to);
    }

    /** Stores the CRC32C of all other bytes in the last four. */
    public static byte[] putFinalChecksum(byte[] input) {
        return putChecksumAfter(input, 0, input.length - Integer.BYTES);
    }

    /** Recomputes the checksums of consecutive runs of entries. */
    public static byte[] putRunChecksums(byte[] input, long from) {
        for (long at = from; u32(input, at + EntryRun.LENGTH_AT) >= EntryRun.HEADER_BYTES; ) {
            long end = at + u32(input, at + EntryRun.LENGTH_AT);
            putChecksum(input, at + Integer.BYTES, end, at);
            at = end;
        }
        return input;
    }
}
