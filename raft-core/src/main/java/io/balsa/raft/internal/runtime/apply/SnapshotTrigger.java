package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.machine.Application;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Decides when a snapshot is due, and how many entries stay behind it. Defers it under load and backs off after a failure. The settings
 * that are unset follow the snapshot's size (ADR 161) and the free disk space (ADR 186). Apply thread only.
 */
public final class SnapshotTrigger {

    private static final int HARD_LIMIT = 2; // a multiple of the configured threshold
    private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_DOUBLINGS = 6;
    private static final int BACKLOG_PART = 16;
    private static final long MIN_BACKLOG = 16;

    /** Below a database's default, because a restart replays the log. */
    private static final int REPLAYED_LOG_PERCENT = 33;

    private static final int TRAILING_PART = 5;

    /** The default number of trailing entries may always take this much. */
    private static final long MIN_TRAILING_BYTES = 64 << 20;

    /** The space for what the log receives while a snapshot is written. A small snapshot is quick, and gets only its own size. */
    private static final long MAX_HEADROOM_BYTES = 128 << 20;

    /** Asking for the free space takes system calls, so the answer serves until the log has grown by this much. */
    private static final long BYTES_PER_SPACE_CHECK = 4 << 20;

    // A replay is short if it takes no longer than a restore at this rate, or than the minimum.
    private static final double RESTORE_BYTES_PER_NANO = (64 << 20) / 1e9;
    private static final long MIN_REPLAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final double MAX_STAGGER = 0.25;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L; // its multiples spread consecutive ids evenly

    /** What a snapshot of the state machine writes. */
    public enum Kind {
        /** The files that have changed. */
        INCREMENTAL,
        /** The whole state. */
        FULL,
        /** A whole database, which needs no replay after a restart. */
        DATABASE_COPY;

        public static Kind of(Application application) {
            if (application.takesFullSnapshots()) {
                return DATABASE_COPY;
            }
            return application.hasFileSnapshots() ? INCREMENTAL : FULL;
        }
    }

    private final Clock clock;
    private final Kind kind;
    private final LongSupplier snapshotBytes;
    private final LongSupplier usableBytes;
    private final boolean hasExplicitPercent;
    private final float stagger; // this node's factor for the defaults
    private final float minLogPercent;
    private SnapshotConfig config;
    private boolean hasExplicitEntries;
    private boolean hasExplicitBytes;
    // The counters of the applied position when the last snapshot was captured.
    private long entriesBefore;
    private long bytesBefore;
    private long nanosBefore;
    private int failures;
    private long pauseUntilNanos;
    private long nextSpaceCheckBytes;
    private boolean lacksSpace;
    private volatile long trailingBytes; // the allowance behind the newest snapshot; set by the snapshot thread

    /**
     * @param snapshotBytes the newest snapshot's size; 0 if there is none
     * @param usableBytes the free space of the storage, for any thread
     */
    public SnapshotTrigger(
            SnapshotConfig config,
            Clock clock,
            Kind kind,
            NodeId self,
            LongSupplier snapshotBytes,
            LongSupplier usableBytes) {
        this.clock = clock;
        this.kind = kind;
        this.snapshotBytes = snapshotBytes;
        this.usableBytes = usableBytes;
        trailingBytes = snapshotBytes.getAsLong() / TRAILING_PART;
        hasExplicitPercent = config.explicitSettings().contains("minLogPercent");
        stagger = (float) (1 + MAX_STAGGER * ((self.value() * GOLDEN_RATIO) >>> 1) / 0x1p63);
        minLogPercent = hasExplicitPercent
                ? config.minLogPercent()
                : stagger * (kind == Kind.FULL ? REPLAYED_LOG_PERCENT : config.minLogPercent());
        this.config = config;
        change(config);
    }

    Clock clock() {
        return clock;
    }

    /** Changes the three thresholds. The entries applied since the last snapshot count towards the new thresholds. */
    void change(SnapshotConfig next) {
        config = next;
        hasExplicitEntries = next.explicitSettings().contains("everyEntries");
        hasExplicitBytes = next.explicitSettings().contains("everyBytes");
    }

    /**
     * How many entries stay in the log behind a snapshot of this position, given the snapshot's size. Every node keeps them, because any
     * voter may lead when an absent member returns.
     */
    LongUnaryOperator trailingEntries(AppliedPosition position) {
        long count = config.trailingEntries();
        if (config.explicitSettings().contains("trailingEntries")) {
            return _ -> count;
        }
        boolean mayExceedCount =
                kind != Kind.INCREMENTAL && position.membership().members().size() > 1;
        long knownBytes = position.bytes();
        long logBytes = knownBytes - bytesBefore;
        AppliedMarks marks = position.marks();
        return size -> {
            long bytes = Math.min(size / TRAILING_PART, spaceForLog(logBytes + trailingBytes, size));
            trailingBytes = mayExceedCount ? bytes : 0;
            // Entries from before the node's start have no known size, but an earlier snapshot has limited them.
            long maxBytes = Math.max(MIN_TRAILING_BYTES, bytes);
            long least =
                    knownBytes <= maxBytes ? count : Math.min(count, marks.entriesWithin(maxBytes, Long.MAX_VALUE));
            return mayExceedCount ? Math.max(least, marks.entriesWithin(bytes, shortReplayNanos(size))) : least;
        };
    }

    /**
     * How large the log may be beside the next snapshot. If that snapshot would not even fit beside an empty log, the storage must
     * delete an older one for it. A shorter log does not avoid that, so the log then only stays clear of a full disk.
     */
    private long spaceForLog(long logBytes, long nextSnapshotBytes) {
        long freeBytes = Math.min(usableBytes.getAsLong(), Long.MAX_VALUE / 2) + logBytes;
        long neededBytes = kind == Kind.INCREMENTAL || nextSnapshotBytes > freeBytes ? 0 : nextSnapshotBytes;
        long spareBytes = freeBytes - neededBytes;
        // The log gets at least half, or a few small commands would cost a whole snapshot.
        return Math.max(spareBytes / 2, spareBytes - Math.min(nextSnapshotBytes, MAX_HEADROOM_BYTES));
    }

    private static long shortReplayNanos(long snapshotBytes) {
        return Math.max(MIN_REPLAY_NANOS, (long) (snapshotBytes / RESTORE_BYTES_PER_NANO));
    }

    /** Whether the apply backlog justifies deferring a snapshot. */
    boolean isLargeBacklog(long backlog) {
        return backlog > Math.max(MIN_BACKLOG, config.everyEntries() / BACKLOG_PART);
    }

    boolean isDue(AppliedPosition position, boolean busy) {
        if (failures > 0 && clock.nanoTime() - pauseUntilNanos < 0) {
            return false;
        }
        boolean due = isReached(position, busy ? HARD_LIMIT : 1);
        if (failures > 0 && !due) {
            pauseUntilNanos = clock.nanoTime() + FIRST_PAUSE_NANOS;
        }
        return due;
    }

    boolean isReached(AppliedPosition position, int times) {
        boolean byEntries =
                isOver(position.entries() - entriesBefore, config.everyEntries(), hasExplicitEntries, times);
        boolean byBytes = isOver(position.bytes() - bytesBefore, config.everyBytes(), hasExplicitBytes, times);
        if (!byEntries && !byBytes) {
            return false;
        }
        return switch (kind) {
            case INCREMENTAL -> true;
            case DATABASE_COPY -> isInProportion(position);
            case FULL ->
                (byEntries && hasExplicitEntries)
                        || (byBytes && hasExplicitBytes)
                        || isInProportion(position)
                        || position.applyNanos() - nanosBefore >= shortReplayNanos(snapshotBytes.getAsLong());
        };
    }

    private boolean isOver(long count, long threshold, boolean explicit, int times) {
        return threshold > 0
                && (explicit || times > 1 ? count / times : (long) (count / (double) stagger)) >= threshold;
    }

    /** Whether the log has grown by its share of the snapshot or, if that share is unset, as far as the disk allows. */
    private boolean isInProportion(AppliedPosition position) {
        long grownBytes = position.bytes() - bytesBefore;
        long size = snapshotBytes.getAsLong();
        if (grownBytes >= (long) (size * (double) minLogPercent / 100)) {
            return true;
        }
        if (!hasExplicitPercent && position.bytes() >= nextSpaceCheckBytes) {
            nextSpaceCheckBytes = position.bytes() + BYTES_PER_SPACE_CHECK;
            long logBytes = grownBytes + trailingBytes;
            lacksSpace = logBytes + grownBytes > spaceForLog(logBytes, size); // the state may have grown with the log
        }
        return lacksSpace;
    }

    /** The time until the backoff ends. */
    long nanosToDeadline(AppliedPosition position) {
        return failures > 0 && isReached(position, 1)
                ? Math.max(0, pauseUntilNanos - clock.nanoTime())
                : Long.MAX_VALUE;
    }

    /** Records the counters at which a successful snapshot was captured. */
    void taken(long entries, long bytes, long applyNanos) {
        entriesBefore = entries;
        bytesBefore = bytes;
        nanosBefore = applyNanos;
        failures = 0;
        nextSpaceCheckBytes = 0;
    }

    /** Whether a snapshot has failed since the last one that succeeded. */
    boolean hasFailed() {
        return failures > 0;
    }

    void failed() {
        pauseUntilNanos = clock.nanoTime() + (FIRST_PAUSE_NANOS << Math.min(failures, MAX_DOUBLINGS));
        failures++;
    }
}
