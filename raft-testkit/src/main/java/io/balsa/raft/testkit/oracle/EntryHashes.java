package io.balsa.raft.testkit.oracle;

import io.balsa.raft.storage.EntryRun;
import java.nio.ByteBuffer;

/**
 * Hashes the term, kind and payload of each entry, independently of how entries are grouped into runs. The hashes are
 * computed once per run, because payloads are read byte by byte.
 */
final class EntryHashes {

    private EntryHashes() {}

    static long[] of(EntryRun run) {
        ByteBuffer bytes = run.encoded();
        int count = run.count();
        int payloads = EntryRun.HEADER_BYTES + Integer.BYTES * count;
        long seed = mix(run.term(), run.kind().code());
        long[] hashes = new long[count];
        int start = payloads;
        for (int i = 0; i < count; i++) {
            int end = payloads + bytes.getInt(EntryRun.HEADER_BYTES + Integer.BYTES * i);
            hashes[i] = hash(seed, bytes, start, end);
            start = end;
        }
        return hashes;
    }

    /** The hash of a single entry. */
    static long of(EntryRun run, long index) {
        ByteBuffer payload = run.payload(index);
        return hash(mix(run.term(), run.kind().code()), payload, 0, payload.limit());
    }

    static long of(byte[] bytes) {
        return hash(7, ByteBuffer.wrap(bytes), 0, bytes.length);
    }

    private static long hash(long seed, ByteBuffer bytes, int start, int end) {
        long hash = mix(seed, end - start);
        int at = start;
        while (end - at >= Long.BYTES) {
            hash = mix(hash, bytes.getLong(at));
            at += Long.BYTES;
        }
        while (at < end) {
            hash = hash * 31 + bytes.get(at++);
        }
        return mix(hash, 1);
    }

    static long mix(long hash, long value) {
        long z = (hash ^ value) * 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 32)) * 0xBF58476D1CE4E5B9L;
        return z ^ (z >>> 29);
    }
}
