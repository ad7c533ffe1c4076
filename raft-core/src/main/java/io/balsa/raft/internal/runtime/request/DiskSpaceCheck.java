package io.balsa.raft.internal.runtime.request;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.storage.Storage;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the oversized commands that do not fit on the leader's disk, and makes the log give way to them. No reserve covers such a
 * write, so it would leave the group without a leader if the other disks are alike. Thread-safe.
 */
public final class DiskSpaceCheck {

    /** A command may never fit, and each compaction costs a snapshot. The pause between compactions therefore doubles. */
    private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(256);

    /** How long health reports a refusal that is not repeated. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The latest refusal, and the latest compaction with the pause that follows it. */
    private record Shortage(int commandBytes, long refusedNanos, long compactedNanos, long pauseNanos) {}

    private final Storage storage;
    private final Clock clock;
    private final Runnable freeSpace;
    private volatile @Nullable Shortage shortage;

    /** @param freeSpace starts a compaction, and does not wait for it */
    public DiskSpaceCheck(Storage storage, Clock clock, Runnable freeSpace) {
        this.storage = storage;
        this.clock = clock;
        this.freeSpace = freeSpace;
    }

    /** Why a leader must not append this oversized entry; empty if it may. */
    public Optional<ProposalRefusedException> refusalOf(byte[] payload) {
        if (payload.length <= Oversize.ORDINARY_BYTES) {
            return Optional.empty();
        }
        long usableBytes = storage.usableBytes();
        if (usableBytes >= payload.length) {
            endShortageWithin(usableBytes);
            return Optional.empty();
        }
        if (recordRefusal(payload.length)) {
            freeSpace.run();
        }
        return Optional.of(new ProposalRefusedException(
                ProposalRefusedException.Reason.DISK_FULL,
                "a command of " + payload.length + " bytes, but the leader's disk has " + usableBytes + " free"));
    }

    private synchronized void endShortageWithin(long usableBytes) {
        Shortage last = shortage;
        if (last != null && last.commandBytes <= usableBytes) {
            shortage = null;
        }
    }

    /** Returns whether a compaction is due. */
    private synchronized boolean recordRefusal(int commandBytes) {
        Shortage last = shortage;
        long nowNanos = clock.nanoTime();
        if (last != null && nowNanos - last.compactedNanos < last.pauseNanos) {
            shortage = new Shortage(commandBytes, nowNanos, last.compactedNanos, last.pauseNanos);
            return false;
        }
        long pauseNanos = last == null ? FIRST_PAUSE_NANOS : Math.min(2 * last.pauseNanos, MAX_PAUSE_NANOS);
        shortage = new Shortage(commandBytes, nowNanos, nowNanos, pauseNanos);
        return true;
    }

    /** The latest refusal, while it is recent and its command still does not fit. */
    public Optional<Problem> problem() {
        Shortage last = shortage;
        if (last == null || clock.nanoTime() - last.refusedNanos >= REPORT_NANOS) {
            return Optional.empty();
        }
        long usableBytes = storage.usableBytes();
        return usableBytes >= last.commandBytes
                ? Optional.empty()
                : Optional.of(new Problem(
                        Kind.DISK_FULL,
                        "a command of " + last.commandBytes + " bytes was refused, because the disk has only "
                                + usableBytes + " free"));
    }
}
