package io.balsa.raft.internal.runtime.telemetry;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Notice;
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

    public void onNotice(Notice notice) {
        switch (notice) {
            case Notice.RoleChanged changed -> onRoleChanged(changed);
            case Notice.MembershipChanged changed -> onMembershipChanged(changed);
            case Notice.PeerSilence silence when logsSilence -> onPeerSilence(silence);
            case Notice.StoreLost lost -> onStoreLost(lost);
            default -> {}
        }
    }

    public void onEntriesLost(long term) {
        log.warn(
                "term={} lacks entries that it has acknowledged, so its disk was rolled back or has lost writes; it has no vote until it has caught up",
                term);
    }

    private void onRoleChanged(Notice.RoleChanged notice) {
        // Election attempts repeat, so they are logged at debug level.
        boolean news = wasLeader || notice.leader().isPresent();
        wasLeader = notice.role() == RaftRole.LEADER;
        if (news) {
            log.info(
                    "term={} role={} leader={}",
                    notice.term(),
                    notice.role(),
                    notice.leader().map(id -> String.valueOf(id.value())).orElse("none"));
        } else {
            log.debug("term={} role={} leader=none", notice.term(), notice.role());
        }
    }

    private void onMembershipChanged(Notice.MembershipChanged notice) {
        if (!NodeLog.LOG.isInfoEnabled()) {
            return;
        }
        Membership membership = notice.membership();
        log.info(
                "index={} members={} voters={} outgoing={} learners={}",
                notice.index(),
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

    private void onPeerSilence(Notice.PeerSilence notice) {

        long millis = TimeUnit.NANOSECONDS.toMillis(notice.forNanos());
        if (notice.silent()) {
            log.warn("peer={} suspected: silent for {} ms", notice.peer().value(), millis);
        } else {
            log.info("peer={} is responding again", notice.peer().value());
        }
    }

    private void onStoreLost(Notice.StoreLost notice) {
        log.warn(
                "peer={} has lost its store {} and came back with {}: it has no vote until it has caught up",
                notice.peer().value(),
                Long.toHexString(notice.knownStoreId()),
                Long.toHexString(notice.storeId()));
    }
}
