package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.LoadPermits;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.storage.EntryRun;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Holds the {@linkplain LoadPermits permit} of each oversized entry that was loaded for a follower, while the transport may still have
 * the entry. The transport does not report that, so the follower's acknowledgement or a deadline ends the wait. Without the deadline, a
 * follower with a full disk would keep its permit. Silence does not end it, because a stalled link holds the entry too.
 */
public final class OversizedSends implements FeatureTask {

    /** The deadline allows one election timeout for each of these, and two more. */
    private static final int BYTES_PER_TIMEOUT = Oversize.ORDINARY_BYTES;

    private record Send(NodeId follower, long lastIndex, long deadlineNanos, LoadPermits.Permit permit) {}

    private final RaftCore core;
    private final Clock clock;
    private final long timeoutNanos;
    private final Queue<Send> sends = new ConcurrentLinkedQueue<>();

    public OversizedSends(RaftCore core, Clock clock, long electionTimeoutNanos) {
        this.core = core;
        this.clock = clock;
        this.timeoutNanos = electionTimeoutNanos;
    }

    /** Called by the load agent, before it passes the run to the consensus agent. */
    void onLoaded(NodeId follower, EntryRun run, LoadPermits.Permit permit) {
        long deadlineNanos = clock.nanoTime() + (2 + run.sizeBytes() / BYTES_PER_TIMEOUT) * timeoutNanos;
        sends.add(new Send(follower, run.lastIndex(), deadlineNanos, permit));
    }

    /** The core loads more for a follower only after its oversized entry was acknowledged, rejected or lost. */
    void beforeLoad(NodeId follower) {
        sends.stream().filter(send -> send.follower.equals(follower)).toList().forEach(this::end);
    }

    @Override
    public void poll(FeatureContext context) {
        if (!sends.isEmpty()) {
            List<PeerProgress> followers = core.followers();
            sends.stream()
                    .filter(send -> context.nowNanos() - send.deadlineNanos >= 0
                            || followers.stream().noneMatch(follower -> awaits(follower, send)))
                    .toList()
                    .forEach(this::end);
        }
    }

    private boolean awaits(PeerProgress follower, Send send) {
        return follower.id().equals(send.follower)
                && follower.matchIndex() < send.lastIndex
                && !follower.receivesSnapshot();
    }

    private void end(Send send) {
        sends.remove(send);
        send.permit.release();
    }

    @Override
    public boolean isSteady() {
        return sends.isEmpty();
    }

    @Override
    public boolean hasWork() {
        return false;
    }

    /** The leader's heartbeats cause enough polls, and its group does not quiesce while this feature task is not steady. */
    @Override
    public long earlierDeadline(long deadlineNanos) {
        return deadlineNanos;
    }
}
