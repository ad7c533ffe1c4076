package io.balsa.raft;

/**
 * Totals over a host's groups. Its size does not depend on their number, so it suits metrics.
 *
 * @param groups the stored replicas
 * @param leaders the replicas that lead
 * @param quiescent the replicas that are idle and exchange no heartbeats
 * @param leaderless the running replicas that know no leader, except those that a peer has told of their removal
 * @param stopped the replicas that failed or were closed
 * @param waitingElections the replicas that wait for their turn to start an election
 * @param appliedEntries the entries applied since the host started
 * @param pendingBytes the bytes of commands that wait to be committed and applied
 * @param draining whether the host gives up leadership: see {@link RaftHost#drain}
 */
public record HostStatus(
        int groups,
        int leaders,
        int quiescent,
        int leaderless,
        int stopped,
        int waitingElections,
        long appliedEntries,
        long pendingBytes,
        boolean draining) {}
