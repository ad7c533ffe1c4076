package io.balsa.raft.remote.protocol;

import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.support.LargeCommandLimiter;
import java.util.concurrent.TimeUnit;

/** The sizes and times of commands above 4 MiB. Such a command travels alone, and an endpoint takes one at a time (ADR 171). */
public final class LargeCommands {

    /** The largest command that is not large. */
    public static final int ORDINARY_BYTES = LargeCommandLimiter.ORDINARY_BYTES;

    /** Covers the longest cluster name, the headers of a batch, an item and a session, and the {@link HistoryTrailer}. */
    public static final int ENVELOPE_BYTES = 2 << 10;

    /** The slowest upload that an endpoint waits for. */
    private static final int UPLOADED_BYTES_PER_SECOND = 1 << 20;

    /** At 100 Mbit/s, this lets a command reach a follower, then the leader, then four followers over one link. */
    private static final int COMMITTED_BYTES_PER_SECOND = 2 << 20;

    /** About 100 Mbit/s. */
    private static final int SENT_BYTES_PER_SECOND = 12 << 20;

    private LargeCommands() {}

    public static boolean isLarge(Item item) {
        return !item.isRead() && isLargeRequest(item.payload());
    }

    public static boolean isLargeRequest(byte[] sessionRequest) {
        return sessionRequest.length > ORDINARY_BYTES + SessionRequest.COMMAND_AT;
    }

    /** How much longer an endpoint waits for a body of this size than for an ordinary one. */
    public static long extraUploadNanos(long bytes) {
        return extraNanos(bytes, UPLOADED_BYTES_PER_SECOND);
    }

    /** How much longer a client lets one node work on a command of this size. */
    public static long extraAttemptNanos(long bytes) {
        return extraNanos(bytes, COMMITTED_BYTES_PER_SECOND);
    }

    /** How much longer an endpoint may be silent, because a command of this size fills the link that its probes share. */
    public static long extraSilenceNanos(long bytes) {
        return extraNanos(bytes, SENT_BYTES_PER_SECOND);
    }

    private static long extraNanos(long bytes, int bytesPerSecond) {
        return Math.max(0, bytes - ORDINARY_BYTES) * TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
    }
}
