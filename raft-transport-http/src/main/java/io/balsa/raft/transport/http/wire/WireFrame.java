package io.balsa.raft.transport.http.wire;

/**
 * A frame as it came off the wire. The array is not copied: it belongs to whoever takes the frame.
 *
 * <p>Frames travel in <b>runs</b>: some that follow one another, are of one type and for one group have one header and one checksum,
 * for a checksum over a few bytes costs far more a byte than one over many.
 *
 * @param type what it is
 * @param group which Raft group it is for; 0 in a frame of our own
 * @param payload its bytes
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and a copy of a snapshot chunk would be dear
public record WireFrame(FrameType type, int group, byte[] payload) {

    /** Before the frames of a run: u32 length of all of them, u8 type, u8 flags, u16 reserved, u32 group; big-endian. */
    public static final int HEADER_BYTES = 12;

    /** Before the payload of each frame: u32 its length. */
    public static final int LENGTH_BYTES = 4;

    /** After the frames of a run: u32 CRC32C of everything before it. */
    public static final int TRAILER_BYTES = 4;

    /** What a frame takes on the wire at most, beside its payload. */
    public static final int OVERHEAD_BYTES = HEADER_BYTES + LENGTH_BYTES + TRAILER_BYTES;

    /**
     * How long a run of several frames may be, all included. It can be read only when all of it is there, so a longer one would
     * only keep the receiver waiting.
     */
    static final int MAX_RUN_BYTES = 8 << 10;
}
