package io.balsa.raft.remote.protocol;

import io.balsa.raft.typed.FollowUp;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * A {@link FollowUp} on the wire. Such items follow all other items of a batch, apart from the {@link HistoryTrailer}. Like that trailer,
 * each is a session request of version 0, which an earlier endpoint refuses by itself while it runs the other items.
 *
 * <p>The payload is the bytes 0 and 255, an i16 position, an i16 length of the prefix, the prefix and the query. A reply of {@code OK}
 * holds the changed answer, and every other reply means that there is none.
 *
 * @param position the position of the command in the batch
 */
@SuppressWarnings("ArrayRecordComponent") // items are never compared
public record FollowUpItem(int position, byte[] resultPrefix, byte[] query) {

    /** How long an endpoint waits for a change, once the command is applied. */
    public static final int WAIT_MILLIS = 250;

    private static final short MARK = 0x00ff;
    private static final int HEADER_BYTES = 3 * Short.BYTES;

    /** Whether a command with this result is followed up. */
    public boolean follows(byte[] result) {
        return result.length >= resultPrefix.length
                && Arrays.equals(result, 0, resultPrefix.length, resultPrefix, 0, resultPrefix.length);
    }

    /** The item for the command's group. */
    public Item encode(int group) {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + resultPrefix.length + query.length);
        out.putShort(MARK).putShort((short) position).putShort((short) resultPrefix.length);
        return Item.session(group, out.put(resultPrefix).put(query).array());
    }

    /** Empty for an item that {@link #encode} cannot have written, which is then an ordinary one. */
    public static Optional<FollowUpItem> decode(Item item) {
        ByteBuffer in = ByteBuffer.wrap(item.payload());
        if (item.isRead() || in.remaining() < HEADER_BYTES || in.getShort() != MARK) {
            return Optional.empty();
        }
        int position = in.getShort();
        int prefixBytes = in.getShort();
        if (position < 0 || prefixBytes < 0 || prefixBytes > in.remaining()) {
            return Optional.empty();
        }
        byte[] prefix = new byte[prefixBytes];
        byte[] query = new byte[in.remaining() - prefixBytes];
        in.get(prefix).get(query);
        return Optional.of(new FollowUpItem(position, prefix, query));
    }
}
