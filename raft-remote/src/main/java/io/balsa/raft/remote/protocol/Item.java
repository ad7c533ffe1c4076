package io.balsa.raft.remote.protocol;

import io.balsa.raft.ReadPolicy;
import java.util.Objects;

/**
 * One session request or query in a batch. Only queries use {@code minIndex}.
 *
 * @param history the history id that the item's session or {@code minIndex} belongs to, {@link #UNBOUND} or {@link #ASK}
 */
@SuppressWarnings("ArrayRecordComponent") // items are never compared
public record Item(Kind kind, int group, long minIndex, byte[] payload, long history) {

    /** The item runs in any history. */
    public static final long UNBOUND = 0;

    /** The item runs in any history, and asks for a {@link ResultWithHistory}. */
    public static final long ASK = -1;

    static final int HEADER_BYTES = 1 + Integer.BYTES + Long.BYTES + Integer.BYTES;

    /** The ordinal is the code on the wire: append only. */
    public enum Kind {
        SESSION,
        LINEARIZABLE_READ,
        LEASE_READ,
        LOCAL_READ;

        public static Kind of(ReadPolicy policy) {
            return switch (policy) {
                case LINEARIZABLE -> LINEARIZABLE_READ;
                case LEASE -> LEASE_READ;
                case LOCAL -> LOCAL_READ;
            };
        }
    }

    public Item {
        Objects.requireNonNull(payload, "payload");
        if (group < 0 || minIndex < 0) {
            throw new IllegalArgumentException(
                    "group " + group + " and minIndex " + minIndex + " must not be negative");
        }
    }

    public Item(Kind kind, int group, long minIndex, byte[] payload) {
        this(kind, group, minIndex, payload, UNBOUND);
    }

    public Item in(long historyId) {
        return new Item(kind, group, minIndex, payload, historyId);
    }

    public static Item session(int group, byte[] request) {
        return new Item(Kind.SESSION, group, 0, request);
    }

    public boolean isRead() {
        return kind != Kind.SESSION;
    }

    public int sizeBytes() {
        return HEADER_BYTES + payload.length;
    }
}
