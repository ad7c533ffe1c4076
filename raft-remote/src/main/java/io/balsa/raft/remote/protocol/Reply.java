package io.balsa.raft.remote.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The outcome of one item. A response is a stream of replies in completion order.
 *
 * @param item the item's position in its batch
 * @param payload a message in UTF-8, unless the status says otherwise
 */
@SuppressWarnings("ArrayRecordComponent") // replies are never compared
public record Reply(int item, Status status, byte[] payload) {

    public static final int MAX_PAYLOAD_BYTES = 64 << 20;

    static final int HEADER_BYTES = Short.BYTES + 1 + Integer.BYTES;
    static final List<Status> STATUSES = List.of(Status.values());

    /** The ordinal is the code on the wire: append only. Only OK and UNKNOWN can mean that a command was applied. */
    public enum Status {
        /** The payload is the result. */
        OK,
        UNKNOWN,
        /** Belongs to no item. The payload lists the known endpoints, one URL per line. */
        DIRECTORY,
        /** The payload is the URL of the leader's endpoint. */
        REDIRECT,
        /** Try another node. */
        UNAVAILABLE,
        /** Try this node again. */
        BUSY,
        TOO_LARGE,
        UNKNOWN_GROUP,
        FORBIDDEN,
        INVALID,
        QUERY_FAILED,
        DELETED_GROUP,
        /** Only for an item that names its history, so earlier clients never get it. */
        OTHER_HISTORY,
        /** Only for a watch: its wait has ended, and the answer still has the known digest. */
        UNCHANGED,
        /** Only for a watch, which stays unanswered. The payload is the URL of the leader, which sees changes first. */
        LEADER
    }

    public static Reply of(int item, Status status, String text) {
        return new Reply(item, status, text.getBytes(UTF_8));
    }

    public String text() {
        return new String(payload, UTF_8);
    }

    public int checksum() {
        CRC32C crc = new CRC32C();
        crc.update(payload);
        return (int) crc.getValue();
    }

    public static byte[] encode(List<Reply> replies) {
        int sizeBytes = 0;
        for (Reply reply : replies) {
            sizeBytes += HEADER_BYTES + reply.payload.length;
        }
        ByteBuffer out = ByteBuffer.allocate(sizeBytes);
        for (Reply reply : replies) {
            out.putShort((short) reply.item).put((byte) STATUSES.indexOf(reply.status));
            out.putInt(reply.payload.length).put(reply.payload);
        }
        return out.array();
    }
}
