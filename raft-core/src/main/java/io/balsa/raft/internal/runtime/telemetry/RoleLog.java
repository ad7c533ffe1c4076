package io.balsa.raft.internal.runtime.telemetry;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Logs changes of role, leader and membership, silent peers and lost stores. */
public final class RoleLog {

    private final NodeLog log;
    private final boolean logsSilence;
    private boolean wasLeader;

    /** @param logsSilence false on a host, which logs a silent peer once for all groups */
    public RoleLog(NodeIdentity identity, boolean logsSilence) {
        this.logsSilence = logsSilence;
        this.log = NodeLog.of(identity);
    }

    public void onCoreEvent(CoreEvent coreEvent) {
        switch (coreEvent) {
            case CoreEvent.RoleChanged changed -> onRoleChanged(changed);
            case CoreEvent.MembershipChanged changed -> onMembershipChanged(changed);
            case CoreEvent.PeerSilence silence when logsSilence -> onPeerSilence(silence);
            case CoreEvent.StoreLost lost -> onStoreLost(lost);
            default -> {}
        }
    }

    public void onEntriesLost(long term) {
        log.warn(
                "term={} lacks entries that it has acknowledged, so its disk was rolled back or has lost writes; it has no vote until it has caught up",
                term);
    }

    private void onRoleChanged(CoreEvent.RoleChanged coreEvent) {
        // Election attempts repeat, so they are logged at debug level.
        boolean news = wasLeader || coreEvent.leader().isPresent();
        wasLeader = coreEvent.role() == RaftRole.LEADER;
        if (news) {
            log.info(
                    "term={} role={} leader={}",
                    coreEvent.term(),
                    coreEvent.role(),
                    coreEvent.leader().map(id -> String.valueOf(id.value())).orElse("none"));
        } else {
            log.debug("term={} role={} leader=none", coreEvent.term(), coreEvent.role());
        }
    }

    private void onMembershipChanged(CoreEvent.MembershipChanged coreEvent) {
        if (!NodeLog.LOG.isInfoEnabled()) {
            return;
        }
        Membership membership = coreEvent.membership();
        log.info(
                "index={} members={} voters={} outgoing={} learners={}",
                coreEvent.index(),
                membership.members().values().stream()
                        .map(member -> member.id().value() + "=" + member.address())
                        .toList(),
                numbers(membership.voters()),
                numbers(membership.outgoingVoters()),
                numbers(membership.learners()));
    }

    private static List<Long> numbers(Set<NodeId> ids) {
        return ids.stream().map(NodeId::value).toList();
    }

    private void onPeerSilence(CoreEvent.PeerSilence coreEvent) {

        long millis = TimeUnit.NANOSECONDS.toMillis(coreEvent.forNanos());
        if (coreEvent.silent()) {
            log.warn("peer={} suspected: silent for {} ms", coreEvent.peer().value(), millis);
        } else {
            log.info("peer={} is responding again", coreEvent.peer().value());
        }
    }

    private void onStoreLost(CoreEvent.StoreLost coreEvent) {
        log.warn(
                "peer={} has lost its store {} and came back with {}: it has no vote until it has caught up",
                coreEvent.peer().value(),
                Long.toHexString(coreEvent.knownStoreId()),
                Long.toHexString(coreEvent.storeId()));
    }
}
