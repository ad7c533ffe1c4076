package io.balsa.raft.internal.shared.support;

/**
 * The division of the {@code RaftConfig.memoryBudget}. Each part gets the minimum that fits the longest message, plus a share of the rest.
 * The {@linkplain #FULL full} budget yields sizes that perform well within one data center.
 *
 * @param batchBytes for {@code RaftConfig.maxBatchBytes}
 * @param chunkBytes for {@code SnapshotConfig.chunkBytes}
 * @param inboxBytes for {@code RaftConfig.maxInboxBytes}
 * @param pendingBytes for {@code RaftConfig.maxPendingBytes}
 * @param cacheBytes for {@code RaftConfig.logCacheBytes}
 * @param windowBytes for {@code RaftConfig.maxInflightBytes}
 */
public record MemoryShares(
        int batchBytes, int chunkBytes, long inboxBytes, long pendingBytes, long cacheBytes, long windowBytes) {

    /** The default budget on a large heap. */
    public static final long FULL = 336L << 20;

    /** The number of followers that the budget assumes: those of a cluster of seven. */
    static final int FOLLOWERS = 6;

    /** A larger command is oversized, and the queues count it outside the budget. */
    public static final int MAX_MESSAGE_BYTES = 4 << 20;

    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;
    private static final int SMALL_PART = 64; // a batch or chunk defaults to 1/64 of the budget
    private static final int PART_OF_THE_HEAP = 3;

    // The weights that divide the rest. In a full budget, one unit is about 1 MiB.
    private static final long INBOX = 62;
    private static final long PENDING = 63;
    private static final long CACHE = 15;
    private static final long WINDOW = 15;
    private static final long ALL = INBOX + 2 * PENDING + 2 * CACHE + FOLLOWERS * WINDOW;

    /**
     * The sizes that are fixed before the budget is divided.
     *
     * @param batchBytes 0 if it is to be derived
     * @param chunkBytes 0 if it is to be derived
     */
    public record Given(int commandBytes, int batchBytes, int chunkBytes) {

        private long batchIn(long budget) {
            return batchBytes > 0 ? batchBytes : smallPartOf(budget);
        }

        private long chunkIn(long budget) {
            return chunkBytes > 0 ? chunkBytes : smallPartOf(budget);
        }

        /** The maximum size of one message, or of one read from the log. */
        private long messageIn(long budget) {
            return Math.max(Math.max(Math.min(commandBytes, MAX_MESSAGE_BYTES), batchIn(budget)), smallPartOf(budget));
        }

        /** The sum of the minimum sizes of all parts. */
        private long neededIn(long budget) {
            long message = messageIn(budget);
            long batch = batchIn(budget);
            long chunk = chunkIn(budget);
            long inboxAndPending = 2 * message + 2 * message;
            long loadAndLog = message + 2 * batch + 2 * message;
            return inboxAndPending + loadAndLog + FOLLOWERS * (batch + message + chunk) + chunk;
        }

        /** The smallest budget that fits the given sizes. */
        public long least() {
            long low = 0; // binary search works, because neededIn grows more slowly than the budget
            long high = FULL;
            while (low < high) {
                long middle = (low + high) / 2;
                if (neededIn(middle) <= middle) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
            return low;
        }

        /** A third of the heap, capped at {@link MemoryShares#FULL}, but never below {@link #least}. */
        public long budgetOfHeap(long heapBytes) {
            return Math.max(least(), Math.min(FULL, heapBytes / PART_OF_THE_HEAP));
        }
    }

    private static long smallPartOf(long budget) {
        return Math.clamp(budget / SMALL_PART, KIB, MIB);
    }

    /** The parts of a budget that is at least the {@linkplain Given#least least}. */
    public static MemoryShares of(long budget, Given given) {
        long batch = given.batchIn(budget);
        long message = given.messageIn(budget);
        long rest = Math.max(0, budget - given.neededIn(budget));
        return new MemoryShares(
                (int) batch,
                (int) given.chunkIn(budget),
                2 * message + shareOf(rest, INBOX),
                message + shareOf(rest, PENDING),
                batch + shareOf(rest, CACHE),
                batch + shareOf(rest, WINDOW));
    }

    private static long shareOf(long rest, long share) {
        return rest / ALL * share + rest % ALL * share / ALL;
    }
}
