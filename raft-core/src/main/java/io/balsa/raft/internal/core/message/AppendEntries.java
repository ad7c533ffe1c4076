package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.util.List;

/**
 * The leader's request to append {@code runs} right after {@code previous} (figure 3.1).
 *
 * @param previous prevLogIndex and prevLogTerm
 * @param runs contiguous entries; empty when the leader only probes the follower's log
 * @param leaderCommit the leader's commit index
 */
public record AppendEntries(
        long term, NodeId from, NodeId to, LogPosition previous, List<EntryRun> runs, long leaderCommit)
        implements Message {

    public AppendEntries {
        runs = List.copyOf(runs);
        long lastIndex = previous.index();
        long lastTerm = previous.term();
        for (int i = 0; i < runs.size(); i++) {
            EntryRun run = runs.get(i);
            if (run.firstIndex() != lastIndex + 1 || run.term() < lastTerm || run.term() > term) {
                throw new IllegalArgumentException(
                        run + " cannot follow " + new LogPosition(lastIndex, lastTerm) + " in term " + term);
            }
            lastIndex = run.lastIndex();
            lastTerm = run.term();
        }
    }

    /** The index of the last entry, or the previous index if the request is empty. */
    public long lastIndex() {
        return runs.isEmpty() ? previous.index() : runs.getLast().lastIndex();
    }
}
