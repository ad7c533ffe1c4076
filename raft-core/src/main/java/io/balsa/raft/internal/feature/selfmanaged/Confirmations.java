package io.balsa.raft.internal.feature.selfmanaged;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.JoinProbe;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides when a leader may confirm that a join probe's sender is a member, which ends that node's requests to join. A deposed leader's
 * membership may list a node that was removed before it started. The leader therefore waits, as for a read, until a quorum has
 * acknowledged a heartbeat round that began after the process first probed it. Runs on the consensus thread.
 */
final class Confirmations {

    /** The latest join probe of a process, and the leader's term and heartbeat round at the first. */
    private record Request(JoinProbe joinProbe, long term, long round) {}

    private final RaftCore core;
    private final Map<NodeId, Request> requests = new TreeMap<>(); // only of members
    private final Map<NodeId, Request> waiting = new TreeMap<>(); // the requests that have had no confirmation yet

    Confirmations(RaftCore core) {
        this.core = core;
    }

    /** Returns whether the reply may confirm the sender. If that is only a matter of time, {@link #takeDue} returns the join probe later. */
    boolean confirms(JoinProbe joinProbe) {
        NodeId id = joinProbe.sender().id();
        if (core.role() != RaftRole.LEADER || !core.membership().contains(id)) {
            return false;
        }
        Request first = requests.get(id);
        boolean isRepeated = first != null
                && first.term == core.currentTerm()
                && first.joinProbe.incarnation() == joinProbe.incarnation();
        long round = first != null && isRepeated ? first.round : core.heartbeatRound();
        Request request = new Request(joinProbe, core.currentTerm(), round);
        requests.keySet().removeIf(other -> !core.membership().contains(other));
        requests.put(id, request);
        if (isDue(request)) {
            waiting.remove(id);
            return true;
        }
        if (joinProbe.joins()) {
            waiting.put(id, request);
        }
        return false;
    }

    /** The join probes that can now be confirmed, and must be replied to again. */
    List<JoinProbe> takeDue() {
        if (waiting.isEmpty()) {
            return List.of();
        }
        waiting.entrySet()
                .removeIf(entry -> entry.getValue().term != core.currentTerm()
                        || !core.membership().contains(entry.getKey()));
        List<JoinProbe> due = waiting.values().stream()
                .filter(this::isDue)
                .map(Request::joinProbe)
                .toList();
        due.forEach(joinProbe -> waiting.remove(joinProbe.sender().id()));
        return due;
    }

    /** The next leader may overwrite an uncommitted membership. */
    private boolean isDue(Request request) {
        return core.membershipIndex() <= core.commitIndex() && core.hasLedAfter(request.round);
    }
}
