package io.balsa.raft.internal.core;

/**
 * The settings of the algorithm. Times are in nanoseconds and sizes in bytes. The caller validates them.
 *
 * @param electionTimeoutNanos the minimum election timeout; each timeout is drawn between this value and twice this
 *     value (section 9.3)
 * @param heartbeatIntervalNanos the time between a leader's heartbeats
 * @param preVote whether a pre-vote precedes each election (section 9.6)
 * @param checkQuorum whether a leader steps down without a majority, and voters with a live leader ignore candidates
 * @param maxBatchBytes the size limit for the entries of one AppendEntries; a single run may exceed it
 * @param window the limit on in-flight entries per follower
 * @param maxUncommittedBytes the size limit for a leader's uncommitted entries
 * @param recentBytes the size of the cache of recent entries
 * @param options the settings of features beyond replication
 */
public record CoreSettings(
        long electionTimeoutNanos,
        long heartbeatIntervalNanos,
        boolean preVote,
        boolean checkQuorum,
        int maxBatchBytes,
        SendWindow window,
        long maxUncommittedBytes,
        long recentBytes,
        CoreOptions options) {

    /** Settings with the default options. */
    public CoreSettings(
            long electionTimeoutNanos,
            long heartbeatIntervalNanos,
            boolean preVote,
            boolean checkQuorum,
            int maxBatchBytes,
            SendWindow window,
            long maxUncommittedBytes,
            long recentBytes) {
        this(
                electionTimeoutNanos,
                heartbeatIntervalNanos,
                preVote,
                checkQuorum,
                maxBatchBytes,
                window,
                maxUncommittedBytes,
                recentBytes,
                CoreOptions.DEFAULT);
    }

    CoreSettings withPreVote(boolean on) {
        return new CoreSettings(
                electionTimeoutNanos,
                heartbeatIntervalNanos,
                on,
                checkQuorum,
                maxBatchBytes,
                window,
                maxUncommittedBytes,
                recentBytes,
                options);
    }

    CoreSettings withWindow(SendWindow other) {
        return new CoreSettings(
                electionTimeoutNanos,
                heartbeatIntervalNanos,
                preVote,
                checkQuorum,
                maxBatchBytes,
                other,
                maxUncommittedBytes,
                recentBytes,
                options);
    }
}
