package io.balsa.raft.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The pages and cursors of one order of a table. A cursor is the last row's key in the index, if any, and its own key. A checksum ties it to
 * the order. Clients keep cursors across deployments, so their format must never change.
 *
 * @param order names the table or index, and the direction
 */
record Paging<K extends Comparable<? super K>>(RowCodec<K, ?> codec, String order) {

    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 2 * Integer.BYTES + 1;

    static <K extends Comparable<? super K>> Paging<K> of(RowCodec<K, ?> codec, String rows, boolean isReversed) {
        return new Paging<>(codec, isReversed ? rows + ", reversed" : rows);
    }

    /** The position that a cursor names; null for the first page. It reads no row. */
    @Nullable
    IndexEntry<K> parse(@Nullable String cursor) {
        if (cursor == null || cursor.isEmpty()) {
            return null;
        }
        try {
            return decode(Base64.getUrlDecoder().decode(cursor));
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("the cursor is not from a page of " + order, e);
        }
    }

    /** A client can compute the checksum, so the rest is not trusted either. */
    private IndexEntry<K> decode(byte[] cursor) {
        ByteBuffer in = ByteBuffer.wrap(cursor);
        if (in.getInt() != checksum(cursor) || in.get() != VERSION) {
            throw new IllegalArgumentException("wrong checksum or version");
        }
        int length = in.getInt();
        byte[] rowKey = new byte[in.remaining() - Objects.checkIndex(length, in.remaining() + 1)];
        byte[] indexKey = new byte[length];
        in.get(indexKey).get(rowKey);
        K key = codec.key(rowKey);
        codec.requireComparable(key);
        return new IndexEntry<>(indexKey, key);
    }

    private String format(IndexEntry<K> position) {
        byte[] rowKey = codec.encodedKey(position.row());
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + position.bytes().length + rowKey.length);
        out.putInt(0)
                .put(VERSION)
                .putInt(position.bytes().length)
                .put(position.bytes())
                .put(rowKey);
        out.putInt(0, checksum(out.array()));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.array());
    }

    private int checksum(byte[] cursor) {
        CRC32C sum = new CRC32C();
        sum.update(order.getBytes(UTF_8));
        sum.update(cursor, Integer.BYTES, cursor.length - Integer.BYTES);
        return (int) sum.getValue();
    }

    /** Takes a page from a scan that begins behind the cursor. An empty page keeps that cursor. */
    <T, V> Page<K, V> page(
            Iterator<T> scan,
            @Nullable String cursor,
            int limit,
            Function<T, Map.Entry<K, V>> decoder,
            Function<T, IndexEntry<K>> position) {
        if (limit < 1) {
            throw new IllegalArgumentException("a page's limit must be at least 1, not " + limit);
        }
        List<Map.Entry<K, V>> rows = new ArrayList<>();
        T last = null;
        while (rows.size() < limit && scan.hasNext()) {
            last = scan.next();
            rows.add(decoder.apply(last));
        }
        String next = last == null ? Objects.requireNonNullElse(cursor, "") : format(position.apply(last));
        return new Page<>(List.copyOf(rows), next, scan.hasNext());
    }
}
