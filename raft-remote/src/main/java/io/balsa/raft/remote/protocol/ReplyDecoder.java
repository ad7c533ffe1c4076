package io.balsa.raft.remote.protocol;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Decodes a response that arrives in arbitrary chunks. Allocates in proportion to the bytes received. */
public final class ReplyDecoder {

    private static final byte[] EMPTY = {};

    private final ByteBuffer header = ByteBuffer.allocate(Reply.HEADER_BYTES);
    private byte[] payload = EMPTY;
    private int filled;

    /** Returns the replies that this chunk completes, or throws {@link IllegalArgumentException}. */
    public List<Reply> accept(ByteBuffer chunk) {
        List<Reply> replies = new ArrayList<>();
        while (chunk.hasRemaining()) {
            while (header.hasRemaining() && chunk.hasRemaining()) {
                header.put(chunk.get());
            }
            if (!header.hasRemaining()) {
                readPayload(chunk, replies);
            }
        }
        return replies;
    }

    private void readPayload(ByteBuffer chunk, List<Reply> replies) {
        int item = Batch.atMost("a reply's item", header.getShort(0), Batch.MAX_ITEMS - 1);
        int status = Batch.atMost("a reply's status", header.get(2), Reply.STATUSES.size() - 1);
        int length = Batch.atMost("a reply's length", header.getInt(3), Reply.MAX_PAYLOAD_BYTES);
        int count = Math.min(length - filled, chunk.remaining());
        if (filled + count > payload.length) {
            payload = Arrays.copyOf(payload, Math.min(length, 2 * (filled + count)));
        }
        chunk.get(payload, filled, count);
        filled += count;
        if (filled == length) {
            replies.add(new Reply(item, Reply.STATUSES.get(status), payload));
            header.clear();
            payload = EMPTY;
            filled = 0;
        }
    }
}
