package io.balsa.raft.testkit.world;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * An encoded query for the whole state of a built-in state machine. The answer begins with the state's <i>version</i>, a {@code long} that
 * rises with each command.
 *
 * @param id distinguishes the scans of one node
 * @param beforeNanos how long a view sleeps before it reads the state
 * @param afterNanos how long a view sleeps afterwards
 */
public record Scan(long id, long beforeNanos, long afterNanos) {

    private static final byte MARKER = -1; // begins no key of a register
    private static final int BYTES = 1 + 3 * Long.BYTES;

    /** Empty for any other query. */
    public static Optional<Scan> decode(byte[] query) {
        if (query.length != BYTES || query[0] != MARKER) {
            return Optional.empty();
        }
        ByteBuffer fields = ByteBuffer.wrap(query, 1, BYTES - 1);
        return Optional.of(new Scan(fields.getLong(), fields.getLong(), fields.getLong()));
    }

    public byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .put(MARKER)
                .putLong(id)
                .putLong(beforeNanos)
                .putLong(afterNanos)
                .array();
    }
}
