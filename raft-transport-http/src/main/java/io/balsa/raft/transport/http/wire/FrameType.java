package io.balsa.raft.transport.http.wire;

import io.balsa.raft.transport.Lane;
import org.jspecify.annotations.Nullable;

/**
 * The type of a frame on the wire. There is one type for keep-alives and one for each lane, except that heartbeats are
 * sent as {@code URGENT}.
 */
public enum FrameType {
    URGENT(1),
    ENTRIES(2),
    BULK(3),
    /** A {@link KeepAlive}. */
    KEEP_ALIVE(4);

    private static final FrameType[] ALL = values();

    private final byte code;

    FrameType(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    /** The type with this code, or null. */
    static @Nullable FrameType ofCode(byte code) {
        for (FrameType type : ALL) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }

    public static FrameType of(Lane lane) {
        return switch (lane) {
            case HEARTBEAT, URGENT -> URGENT;
            case ENTRIES -> ENTRIES;
            case BULK -> BULK;
        };
    }

    /** Whether a stream of this kind may carry frames of this type. */
    public boolean isAllowedOn(StreamKind kind) {
        return switch (this) {
            case URGENT -> kind != StreamKind.BULK;
            case ENTRIES -> kind == StreamKind.MAIN;
            case BULK -> kind == StreamKind.BULK;
            case KEEP_ALIVE -> true;
        };
    }
}
