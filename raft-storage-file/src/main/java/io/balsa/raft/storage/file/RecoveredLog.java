package io.balsa.raft.storage.file;

import java.util.List;

/**
 * The result of replaying the log.
 *
 * @param index the locations of the runs
 * @param summary the positions, terms and memberships
 * @param tally the statistics of the replay
 * @param segments the log's segments; the last is the active one
 * @param unused the empty segments that a crash left beyond the end
 * @param end the global offset at which the log ends
 * @param endOfTornTail the global offset at which the torn tail ends
 * @param chain the chain value of the last record
 * @param synced the offset up to which the log is known to be durable; the rest may be only in the page cache
 * @param hardStateVersion the highest hard-state version in any record
 */
record RecoveredLog(
        RunIndex index,
        LogSummary summary,
        Tally tally,
        List<SegmentHeader> segments,
        List<SegmentHeader> unused,
        long end,
        long endOfTornTail,
        int chain,
        long synced,
        long hardStateVersion) {

    /**
     * The statistics of a replay.
     *
     * @param runs the number of runs replayed, including superseded ones
     * @param tornRuns the number of intact run headers in the torn tail
     * @param closed whether the last record marks a clean shutdown
     */
    record Tally(long runs, int tornRuns, boolean closed) {}

    SegmentHeader active() {
        return segments.get(segments.size() - 1);
    }
}
