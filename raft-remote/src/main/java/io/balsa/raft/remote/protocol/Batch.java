package io.balsa.raft.remote.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The body of a request. A batch without items only asks for the directory.
 *
 * @param waitMillis how long the endpoint waits for results before it ends the response
 * @param directoryChecksum the checksum of the last directory from this endpoint, which resends only a changed directory
 */
public record Batch(String cluster, int waitMillis, int directoryChecksum, List<Item> items) {

    public static final String PATH = "/v1/batch";
    public static final String CONTENT_TYPE = "application/vnd.balsa.batch";

    /**
     * For how many milliseconds the batch's commands may wait before the log; negative if they must not wait. With this header, they also
     * stay beyond {@link #waitMillis} while their node makes progress.
     */
    public static final String PATIENCE_HEADER = "Balsa-Patience";

    /** For how many milliseconds the client's oldest command for the batch's groups has waited. It accompanies {@link #PATIENCE_HEADER}. */
    public static final String WAITED_HEADER = "Balsa-Waited";

    /** In a response, the node's {@code maxQueueDelay} in milliseconds, if it has one. */
    public static final String MAX_QUEUE_DELAY_HEADER = "Balsa-Max-Queue-Delay";

    /** For how many milliseconds the batch's last caller of a query waits. A client that is cut off cannot withdraw its queries. */
    public static final String QUERY_TIMEOUT_HEADER = "Balsa-Query-Timeout";

    /** In a response that has to wait for queries, the id by which a {@link Withdrawal} names the batch. */
    public static final String ID_HEADER = "Balsa-Batch";

    public static final int MAX_ITEMS = 1024;

    /** How many items a client puts into a batch, which leaves a place for the {@link HistoryTrailer}. */
    public static final int MAX_CLIENT_ITEMS = MAX_ITEMS - 1;

    public static final int MAX_WAIT_MILLIS = 60_000;

    private static final byte VERSION = 1;
    private static final List<Item.Kind> KINDS = List.of(Item.Kind.values());

    public byte[] encode() {
        byte[] name = cluster.getBytes(UTF_8);
        List<Item> sent = HistoryTrailer.append(items);
        int sizeBytes = 1 + 4 * Integer.BYTES + name.length;
        for (Item item : sent) {
            sizeBytes += item.sizeBytes();
        }
        ByteBuffer out = ByteBuffer.allocate(sizeBytes);
        out.put(VERSION).putInt(name.length).put(name);
        out.putInt(waitMillis).putInt(directoryChecksum).putInt(sent.size());
        for (Item item : sent) {
            out.put((byte) KINDS.indexOf(item.kind())).putInt(item.group()).putLong(item.minIndex());
            out.putInt(item.payload().length).put(item.payload());
        }
        return out.array();
    }

    /** Throws {@link IllegalArgumentException} unless the bytes are exactly one batch. */
    public static Batch decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            byte version = in.get();
            if (version != VERSION) {
                throw new IllegalArgumentException("batch version " + version + " is not supported; use " + VERSION);
            }
            String cluster = new String(bytes(in, "the cluster name's length", 1024), UTF_8);
            int waitMillis = atMost("the wait", in.getInt(), MAX_WAIT_MILLIS);
            int checksum = in.getInt();
            List<Item> items = new ArrayList<>();
            for (int count = atMost("the item count", in.getInt(), MAX_ITEMS); count > 0; count--) {
                Item.Kind kind = KINDS.get(atMost("an item's kind", in.get(), KINDS.size() - 1));
                items.add(new Item(kind, in.getInt(), in.getLong(), bytes(in, "an item's length", bytes.length)));
            }
            if (in.hasRemaining()) {
                throw new IllegalArgumentException("the batch has " + in.remaining() + " trailing bytes");
            }
            return new Batch(cluster, waitMillis, checksum, HistoryTrailer.apply(items));
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the batch is truncated", e);
        }
    }

    private static byte[] bytes(ByteBuffer in, String name, int maxLength) {
        int length = in.getInt();
        byte[] bytes = new byte[atMost(name, length, Math.min(maxLength, in.remaining()))];
        in.get(bytes);
        return bytes;
    }

    static int atMost(String name, int value, int max) {
        if (value < 0 || value > max) {
            throw new IllegalArgumentException(name + " must be 0 to " + max + ", not " + value);
        }
        return value;
    }
}
