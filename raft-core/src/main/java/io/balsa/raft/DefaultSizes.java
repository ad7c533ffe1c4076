package io.balsa.raft;

import io.balsa.raft.internal.shared.support.MemoryShares;

/** Lowers message sizes that are at their default to what a transport carries. */
final class DefaultSizes {

    private static final int MIN_BYTES = 1024;

    private DefaultSizes() {}

    /** The same settings, with default sizes lowered to these limits. The caller refuses what still exceeds them. */
    static RaftConfig fit(RaftConfig config, long entryLimit, long chunkLimit) {
        int command = config.maxCommandBytes();
        int batch = config.maxBatchBytes();
        int chunk = config.snapshots().chunkBytes();
        MemoryShares derived = shares(config, 0, 0);
        boolean defaultBatch = batch == derived.batchBytes()
                || batch == shares(config, 0, chunk).batchBytes();
        boolean defaultChunk = chunk == derived.chunkBytes()
                || chunk == shares(config, batch, 0).chunkBytes();
        if (command > entryLimit && command == RaftConfig.defaults().maxCommandBytes()) {
            command = (int) Math.max(MIN_BYTES, entryLimit);
        }
        if (batch > entryLimit && defaultBatch) {
            batch = (int) Math.max(MIN_BYTES, entryLimit);
        }
        if (chunk > chunkLimit && defaultChunk) {
            chunk = (int) Math.max(MIN_BYTES, chunkLimit / 2); // the membership shares the frame, and may grow
        }
        boolean unchanged = command == config.maxCommandBytes()
                && batch == config.maxBatchBytes()
                && chunk == config.snapshots().chunkBytes();
        return unchanged ? config : withSizes(config, command, batch, chunk);
    }

    /** What the memory budget yields for the sizes given as 0. */
    private static MemoryShares shares(RaftConfig config, int batch, int chunk) {
        MemoryShares.Given given = new MemoryShares.Given(config.maxCommandBytes(), batch, chunk);
        return MemoryShares.of(Math.max(given.least(), config.memoryBudget()), given);
    }

    private static RaftConfig withSizes(RaftConfig config, int command, int batch, int chunk) {
        long leastBudget = new MemoryShares.Given(command, batch, chunk).least();
        return config.toBuilder()
                .maxCommandBytes(command)
                .maxBatchBytes(batch)
                .snapshots(config.snapshots().withChunkBytes(chunk))
                .memoryBudget(Math.max(leastBudget, config.memoryBudget()))
                .build();
    }
}
