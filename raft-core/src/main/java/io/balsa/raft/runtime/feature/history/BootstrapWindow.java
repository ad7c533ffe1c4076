package io.balsa.raft.runtime.feature.history;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.PeerProgress;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.runtime.agent.NodeLog;
import io.balsa.raft.runtime.state.GroupState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A leader's view of the window in which a lost disk can go unnoticed (ADR 25). The window is open while any member's log has an
 * <em>empty seat</em>: a voter whose store that log does not name. A member that is down cannot report its own log, so the group state
 * records the window for later leaders. Runs on the consensus thread.
 */
final class BootstrapWindow {

    private final RaftCore core;
    private final GroupLog log;
    private final NodeLog nodeLog;
    private final long quietNanos;
    private boolean isOpen;
    private List<NodeId> silent = List.of();

    BootstrapWindow(RaftCore core, GroupLog log, NodeLog nodeLog, long quietNanos) {
        this.core = core;
        this.log = log;
        this.nodeLog = nodeLog;
        this.quietNanos = quietNanos;
    }

    /** The voters whose store this node's log does not name. */
    List<NodeId> emptySeats() {
        List<NodeId> seats = new ArrayList<>();
        for (NodeId voter : core.membership().voters()) {
            if (core.storeOf(voter) == 0) {
                seats.add(voter);
            }
        }
        return seats;
    }

    /** Whether this node leads, and must check its followers even if its own log names every store. */
    boolean needsUpdate() {
        return isOpen || (core.role() == RaftRole.LEADER && log.latest().recordsOpenWindow());
    }

    /** Learners count too, because a demoted voter still votes according to its own log. */
    void update() {
        boolean leads = core.role() == RaftRole.LEADER;
        boolean hasEmptySeats = leads && !emptySeats().isEmpty();
        List<PeerProgress> behind = leads && (hasEmptySeats || needsUpdate())
                ? core.followers().stream()
                        .filter(peer ->
                                core.membership().contains(peer.id()) && peer.matchIndex() < core.membershipIndex())
                        .toList()
                : List.of();
        for (NodeId id : silent) {
            if (leads && !core.membership().contains(id)) {
                nodeLog.warn(
                        "term={} node {} was removed while its log may not name every voter's store; delete its data, because it could"
                                + " elect a voter that has lost its disk",
                        core.currentTerm(),
                        id.value());
            }
        }
        silent = behind.isEmpty()
                ? List.of()
                : behind.stream()
                        .filter(peer -> peer.silentNanos() >= quietNanos)
                        .map(PeerProgress::id)
                        .toList();
        isOpen = hasEmptySeats || !behind.isEmpty();
    }

    /** The members that keep the window open and do not reply; empty unless this node leads. */
    List<NodeId> silentMembers() {
        return silent;
    }

    /**
     * The state that this leader must append to correct the record of the window, if any. An open window is recorded only once a
     * member is silent, because it otherwise closes within a few round trips. Below library level 2, a member may be unable to decode
     * the entry.
     */
    Optional<GroupState> correctedState() {
        GroupState current = log.committed();
        if (!current.requiresHistoryIds() || (silent.isEmpty() && !current.recordsOpenWindow())) {
            return Optional.empty();
        }
        update();
        boolean mustRecord = current.recordsOpenWindow() ? isOpen || core.membershipIndex() == 0 : !silent.isEmpty();
        return mustRecord == current.recordsOpenWindow()
                ? Optional.empty()
                : Optional.of(current.withOpenWindow(mustRecord));
    }
}
