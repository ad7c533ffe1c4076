package io.balsa.raft.testkit.plan;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.testkit.draws.Draws;

/**
 * Selects the seeds with {@link Trait#OVERSIZED}, and scales their limits down so that a command of a few kilobytes is oversized. All
 * such seeds are at least {@link #FIRST_SEED}, so every recorded seed below it keeps its run.
 */
public final class OversizeProfile {

    public static final long FIRST_SEED = 1_000_000_000_000_000L;

    /** Smaller than most oversized commands. */
    static final int SEGMENT_BYTES = 4 << 10;

    private static final int ONE_IN = 5;
    private static final int KIB = 1 << 10;

    private OversizeProfile() {}

    /** Whether this seed has the trait. That is not drawn, so that a sweep can step through such seeds. */
    static boolean isUsedBy(long seed) {
        return seed >= FIRST_SEED && seed % ONE_IN == 0;
    }

    /** The seed with this number, counted from 0, among those with the trait from {@code from} on. A lower start counts from the first. */
    public static long seed(long from, long number) {
        long start = from >= FIRST_SEED ? from : FIRST_SEED + Math.max(0, from) * ONE_IN;
        return start + Math.floorMod(-start, ONE_IN) + number * ONE_IN;
    }

    static void scaleDown(RaftConfig.Builder config, long seed) {
        Draws draws = Draws.stream(seed, "oversized limits");
        SnapshotConfig snapshots = config.build().snapshots();
        config.maxBatchBytes(KIB)
                .maxPendingBytes(draws.nextBoolean() ? 4 * KIB : 6 * KIB)
                .maxCommandBytes((int) draws.between(16 * KIB, 32 * KIB))
                .maxInflightBytes(draws.logUniform(4 * KIB, 64 * KIB))
                .logCacheBytes(draws.logUniform(2 * KIB, 16 * KIB))
                .maxInboxBytes(draws.logUniform(16 * KIB, 256 * KIB))
                .forwardProposals(draws.nextBoolean())
                .snapshots(SnapshotConfig.builder()
                        .everyEntries(snapshots.everyEntries())
                        .everyBytes(snapshots.everyBytes())
                        .trailingEntries(snapshots.trailingEntries())
                        .chunkBytes(KIB)
                        .bytesPerSecond(snapshots.bytesPerSecond())
                        .compress(snapshots.compress())
                        .build());
    }
}
