package io.balsa.raft.remote.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.raft.storage.EntryRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The reply of {@code GET /admin/log}: committed entries after a position.
 *
 * @param status how the server's log relates to the position
 * @param historyId the server's history id; empty if it has none
 * @param readIndex covers every write that was acknowledged before the request
 * @param runs consecutive entries; none unless the status is {@link Status#FOLLOWS}
 */
public record LogPage(Status status, String historyId, long readIndex, List<EntryRun> runs) {

    /** The request's header with the checksum of the caller's last entry. A server of release 9 ignores it. */
    static final String CHECKSUM_HEADER = "Balsa-Entry-Checksum";

    /** A page ends with the run that reaches this size. */
    public static final int FULL_BYTES = 4 << 20;

    /** How a server's log relates to a position. */
    public enum Status {
        /** The runs follow the position. There are none if the server has stored no later commit. */
        FOLLOWS,
        /** The server has compacted the position, or cannot read its log there. */
        GONE,
        /** The server has committed another entry at that index. */
        CONFLICT
    }

    /** A status is sent as its position here. */
    private static final List<Status> STATUS_CODES = List.of(Status.FOLLOWS, Status.GONE, Status.CONFLICT);

    public LogPage {
        runs = List.copyOf(runs);
    }

    /** The encoded size of the runs. */
    public int runBytes() {
        return runs.stream().mapToInt(EntryRun::sizeBytes).sum();
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(2 + historyId.length() + Long.BYTES + runBytes());
        out.put((byte) STATUS_CODES.indexOf(status))
                .put((byte) historyId.length())
                .put(historyId.getBytes(US_ASCII));
        out.putLong(readIndex);
        runs.forEach(run -> out.put(run.encoded()));
        return out.array();
    }

    /** Throws IllegalArgumentException if the page is malformed, or a run fails its checksum. */
    static LogPage decode(byte[] bytes) {
        try {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            Status status = STATUS_CODES.get(in.get());
            byte[] history = new byte[in.get()];
            long readIndex = in.get(history).getLong();
            List<EntryRun> runs = new ArrayList<>();
            while (in.hasRemaining()) {
                int length = in.getInt(in.position() + EntryRun.LENGTH_AT);
                runs.add(EntryRun.decode(in.slice(in.position(), length)));
                in.position(in.position() + length);
            }
            return new LogPage(status, new String(history, US_ASCII), readIndex, runs);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("a malformed page of the log: " + e, e);
        }
    }
}
