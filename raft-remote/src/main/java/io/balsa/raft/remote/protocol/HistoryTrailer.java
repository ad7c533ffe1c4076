package io.balsa.raft.remote.protocol;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Carries the items' history ids in one more item at the end of a batch (ADR 81). It is a session request of version 0, which
 * an earlier endpoint refuses by itself while it runs the other items. Its payload is that byte, then an i16 position and an
 * i64 history id for each item that has one, in ascending order.
 */
final class HistoryTrailer {

    private static final byte MARK = 0;
    private static final int ENTRY_BYTES = Short.BYTES + Long.BYTES;

    private HistoryTrailer() {}

    /** The items as they are sent. */
    static List<Item> append(List<Item> items) {
        ByteBuffer out = ByteBuffer.allocate(1 + ENTRY_BYTES * items.size()).put(MARK);
        for (int position = 0; position < items.size(); position++) {
            if (items.get(position).history() != Item.UNBOUND) {
                out.putShort((short) position).putLong(items.get(position).history());
            }
        }
        if (out.position() == 1) {
            return items;
        }
        byte[] payload = new byte[out.position()];
        out.get(0, payload);
        List<Item> sent = new ArrayList<>(items);
        sent.add(Item.session(0, payload));
        return sent;
    }

    /** The items with their history ids. A last item that {@link #append} cannot have written is an ordinary one. */
    static List<Item> apply(List<Item> received) {
        if (received.isEmpty() || !mayBeTrailer(received.getLast())) {
            return received;
        }
        byte[] payload = received.getLast().payload();
        List<Item> items = new ArrayList<>(received.subList(0, received.size() - 1));
        int previous = -1;
        for (ByteBuffer in = ByteBuffer.wrap(payload).position(1); in.hasRemaining(); ) {
            int position = in.getShort();
            long history = in.getLong();
            if (position <= previous || position >= items.size() || history == Item.UNBOUND) {
                return received;
            }
            items.set(position, items.get(position).in(history));
            previous = position;
        }
        return items;
    }

    private static boolean mayBeTrailer(Item last) {
        byte[] payload = last.payload();
        return !last.isRead()
                && last.group() == 0
                && last.minIndex() == 0
                && payload.length > 1
                && payload.length % ENTRY_BYTES == 1
                && payload[0] == MARK;
    }
}
