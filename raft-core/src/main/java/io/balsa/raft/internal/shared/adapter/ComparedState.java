package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.Optional;

/**
 * Adds a declared state to the writes that replicas compare (ADR 278). The larger a state, the more rarely it is hashed. Only the command's
 * index and the state decide that, so every replica hashes after the same commands.
 */
public final class ComparedState {

    /** A codec of JSON. */
    public interface Form<T> {

        /** Writes the value in any order, and stops at once if the stream throws. */
        void writeUnsorted(T value, OutputStream out);

        Optional<byte[]> canonicalForm(T value);
    }

    private static final int PERIOD = 2003; // a prime, because commands may alternate with time entries
    private static final int SMALLEST_LIMIT_BYTES = 1 << 10;
    private static final int DOUBLINGS = 8; // up to 256 KiB
    private static final int MOST_BYTES_WITH_NULLS = 4; // for each byte without them

    private ComparedState() {}

    public static boolean isDue(long index) {
        return index % PERIOD == 0 && Call.current().isEntryWith(LibraryFeature.COMPARED_SQL_AND_STATE);
    }

    /** Hashes the value that the command at this index has left, unless it is too large for that index. */
    public static <T> void add(WriteSet writes, long index, Form<T> codec, T value) {
        int limit = SMALLEST_LIMIT_BYTES << Math.min(DOUBLINGS, Long.numberOfTrailingZeros(index / PERIOD));
        ByteArrayOutputStream json = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                if (size() + length > MOST_BYTES_WITH_NULLS * limit) {
                    throw new IllegalStateException("the state is too large to be compared");
                }
                super.write(bytes, offset, length);
            }
        };
        try {
            codec.writeUnsorted(value, json);
            if (WriteHash.lengthWithoutNullMembers(json.toByteArray()) < limit) {
                codec.canonicalForm(value).ifPresent(bytes -> writes.add(WriteHash.of(0, bytes, bytes.length)));
            }
        } catch (RuntimeException | StackOverflowError _) {
            // The state is too large, or a snapshot will report why it cannot be encoded. The command has succeeded.
        }
    }
}
