package io.balsa.raft.transport.http.wire;

/**
 * A decoded frame. The consumer owns the payload, which is not copied.
 *
 * <p>Frames travel in <b>runs</b>: consecutive frames of one type and group share a header and a checksum, because
 * checksumming many small frames separately is slow. These runs are unrelated to the log's runs of entries.
 *
 * @param group the Raft group; 0 in a keep-alive
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and copying a snapshot chunk is expensive
public record WireFrame(FrameType type, int group, byte[] payload) {

    /** A run's header, big-endian: u32 length of its frames, u8 type, u8 flags, u16 reserved, u32 group. */
    public static final int HEADER_BYTES = 12;

    /** A frame's prefix: the u32 length of its payload. */
    public static final int LENGTH_BYTES = 4;

    /** A run's trailer: the u32 CRC32C of its header and frames. */
    public static final int TRAILER_BYTES = 4;

    /** The most bytes that the wire format adds to a payload. */
    public static final int OVERHEAD_BYTES = HEADER_BYTES + LENGTH_BYTES + TRAILER_BYTES;

    /** The largest wire size of a run of several frames. A longer run would delay its first frame. */
    static final int MAX_RUN_BYTES = 8 << 10;
}
