package io.balsa.raft.remote.protocol;

import io.balsa.raft.internal.shared.access.WatchDigest;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The body of a watch request: a batch of linearizable reads, each of which waits while its answer is unchanged (ADR 110).
 *
 * @param id chosen by the client, so that a later request can replace this one
 * @param replaces the ids of this caller's requests that the endpoint ends first
 * @param conditions one for each item of the batch
 */
public record WatchBatch(long id, List<Long> replaces, List<Condition> conditions, Batch batch) {

    public static final String PATH = "/v1/watch";
    public static final int MAX_REPLACED = 64;
    public static final int CONDITION_BYTES = Integer.BYTES + WatchDigest.DIGEST_BYTES;

    /** Begins the text of a {@code BUSY} reply if the node has no capacity for the watch. */
    public static final String NODE_IS_FULL = "the node is full: ";

    private static final byte VERSION = 1;

    /** How long a read waits while its answer has this SHA-256 digest. */
    @SuppressWarnings("ArrayRecordComponent") // conditions are never compared
    public record Condition(int waitMillis, byte[] digest) {}

    public WatchBatch {
        if (conditions.size() != batch.items().size()) {
            throw new IllegalArgumentException("the request has " + conditions.size() + " conditions for "
                    + batch.items().size() + " items");
        }
        for (Item item : batch.items()) {
            if (item.kind() != Item.Kind.LINEARIZABLE_READ || item.minIndex() != 0) {
                throw new IllegalArgumentException("a watch must be a linearizable read with minIndex 0");
            }
        }
    }

    public byte[] encode() {
        byte[] reads = batch.encode();
        ByteBuffer out = ByteBuffer.allocate(1
                + 2 * Integer.BYTES
                + Long.BYTES * (1 + replaces.size())
                + CONDITION_BYTES * conditions.size()
                + reads.length);
        out.put(VERSION).putLong(id).putInt(replaces.size());
        replaces.forEach(out::putLong);
        out.putInt(conditions.size());
        conditions.forEach(condition -> out.putInt(condition.waitMillis).put(condition.digest));
        return out.put(reads).array();
    }

    /** Throws {@link IllegalArgumentException} unless the bytes are exactly one watch request. */
    public static WatchBatch decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            byte version = in.get();
            if (version != VERSION) {
                throw new IllegalArgumentException("watch version " + version + " is not supported; use " + VERSION);
            }
            long id = in.getLong();
            List<Long> replaces = new ArrayList<>();
            for (int count = Batch.atMost("the count of replaced requests", in.getInt(), MAX_REPLACED);
                    count > 0;
                    count--) {
                replaces.add(in.getLong());
            }
            List<Condition> conditions = new ArrayList<>();
            for (int count = Batch.atMost("the watch count", in.getInt(), Batch.MAX_ITEMS); count > 0; count--) {
                int waitMillis = Batch.atMost("a watch's wait", in.getInt(), Batch.MAX_WAIT_MILLIS);
                byte[] digest = new byte[WatchDigest.DIGEST_BYTES];
                in.get(digest);
                conditions.add(new Condition(waitMillis, digest));
            }
            return new WatchBatch(
                    id, replaces, conditions, Batch.decode(Arrays.copyOfRange(bytes, in.position(), bytes.length)));
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the watch request is truncated", e);
        }
    }
}
