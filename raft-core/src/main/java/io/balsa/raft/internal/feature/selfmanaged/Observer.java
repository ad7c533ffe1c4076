package io.balsa.raft.internal.feature.selfmanaged;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.core.RaftCore;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Observes a leader's followers during one term: how long each has been silent, and which could become voters.
 * Consensus thread only.
 */
public final class Observer {

    /**
     * A learner becomes a <em>spare</em>, which the policy may promote, after it has kept up for this many election
     * timeouts. The wait keeps a flapping learner from becoming a voter.
     */
    private static final int STABLE_TIMEOUTS = 3;

    /** A spare must have replied within this many heartbeat intervals. A longer silence only delays its promotion. */
    private static final int RECENT_HEARTBEATS = 2;

    private final RaftCore core;
    private final long timeoutNanos;
    private final Map<NodeId, Long> currentSinceNanos = new TreeMap<>();
    /** The former voters that an operator has demoted, and that are not replaced yet. */
    private final Set<NodeId> demoted = new TreeSet<>();

    private Set<NodeId> voters = Set.of();
    private long term;
    private long sinceNanos;
    private long lastNanos;
    private long goalIndex; // the last index one to two election timeouts ago
    private long nextGoalIndex;
    private long nextGoalNanos;

    public Observer(RaftCore core, long timeoutNanos) {
        this.core = core;
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Notes the voters that an operator demotes. To become a spare, a demoted voter must keep up again, and for twice
     * the usual time, so that any other spare is promoted first. Called in every role, because after a leader is
     * demoted, its successor chooses the spare.
     */
    public void trackDemotions() {
        Set<NodeId> current = core.membership().voters();
        if (current.size() < voters.size()) {
            demoted.addAll(voters);
            demoted.removeAll(current);
            currentSinceNanos.keySet().removeAll(demoted);
        } else if (current.size() > voters.size()) {
            demoted.clear();
        }
        voters = current;
    }

    /** Called about once per heartbeat interval while this node leads. */
    public Map<NodeId, Planner.Peer> observe(Set<NodeId> diverged, long nowNanos) {
        if (term != core.currentTerm() || nowNanos - lastNanos > timeoutNanos) {
            // A leader that was paused has heard from no follower, but that is not the followers' fault.
            restart(nowNanos);
        }
        lastNanos = nowNanos;
        if (nowNanos - nextGoalNanos >= 0) {
            goalIndex = nextGoalIndex;
            nextGoalIndex = core.lastIndex();
            nextGoalNanos = nowNanos + timeoutNanos;
        }
        Map<NodeId, Planner.Peer> peers = new TreeMap<>();
        for (PeerProgress follower : core.followers()) {
            boolean responds = follower.storeId() != 0 && follower.silentNanos() < timeoutNanos;
            boolean stable = false;
            if (responds && isHealthy(follower) && !diverged.contains(follower.id())) {
                stable = nowNanos - currentSinceNanos.computeIfAbsent(follower.id(), _ -> nowNanos)
                        >= (demoted.contains(follower.id()) ? 2L : 1L) * STABLE_TIMEOUTS * timeoutNanos;
                stable &= hasJustReplied(follower);
            } else {
                currentSinceNanos.remove(follower.id());
            }
            Duration silence = Duration.ofNanos(Math.min(follower.silentNanos(), nowNanos - sinceNanos));
            peers.put(follower.id(), new Planner.Peer(silence, responds, stable));
        }
        currentSinceNanos.keySet().retainAll(peers.keySet());
        peers.put(core.self(), new Planner.Peer(Duration.ZERO, true, true));
        return peers;
    }

    private boolean isHealthy(PeerProgress follower) {
        return follower.matchIndex() >= goalIndex && follower.readiness().canServe();
    }

    private boolean hasJustReplied(PeerProgress follower) {
        return follower.silentNanos() <= RECENT_HEARTBEATS * core.heartbeatIntervalNanos();
    }

    private void restart(long nowNanos) {
        term = core.currentTerm();
        sinceNanos = nowNanos;
        currentSinceNanos.clear();
        nextGoalIndex = core.lastIndex();
        nextGoalNanos = nowNanos;
    }
}
