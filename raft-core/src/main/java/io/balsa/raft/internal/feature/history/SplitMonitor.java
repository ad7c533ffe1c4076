package io.balsa.raft.internal.feature.history;

import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.HistoryRules;
import io.balsa.raft.internal.core.message.LeaderProbe;
import io.balsa.raft.internal.core.message.LeaderReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.consensus.Peers;
import io.balsa.raft.internal.runtime.consensus.ProposalFilter;
import io.balsa.raft.internal.runtime.consensus.Requests;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.shared.support.SmallMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Looks for other histories around a restored or forced sole voter, which needs no peer to lead (ADR 134). While one of them
 * has a leader, the node is unready and refuses commands. Runs on the consensus thread; any thread may call {@link #problems} and
 * {@link #isSplit}.
 */
public final class SplitMonitor implements FeatureTask, MessageFilter, ProposalFilter {

    /** A peer is probed once per election timeout, and forgotten after this many without news. */
    private static final int REPORTED_TIMEOUTS = 5;

    /** @param isRival whether the peer has a live leader, and is no restored or forced copy of this node's own history */
    private record ForeignPeer(Problem problem, boolean isRival, long nanos) {}

    private final RaftCore core;
    private final GroupLog log;
    private final HistoryProbes probes;
    private final NodeParts parts;
    private final Optional<Peers> peers;
    private final Requests requests;
    private final Clock clock;
    private final long timeoutNanos;
    private final Map<NodeId, ForeignPeer> foreign = new SmallMap<>();
    private long nextProbeNanos;

    /** @param peers empty on a host, which has no configured peers to probe */
    public SplitMonitor(
            RaftCore core,
            GroupLog log,
            HistoryProbes probes,
            NodeParts parts,
            Optional<Peers> peers,
            Requests requests,
            Clock clock) {
        this.core = core;
        this.log = log;
        this.probes = probes;
        this.parts = parts;
        this.peers = peers;
        this.requests = requests;
        this.clock = clock;
        timeoutNanos = parts.config().electionTimeout().toNanos();
        nextProbeNanos = clock.nanoTime();
    }

    private boolean isActive() {
        return log.latest().history().isForked()
                && core.role() == RaftRole.LEADER
                && core.membership().voters().size() == 1;
    }

    @Override
    public void poll(FeatureContext context) {
        if (peers.isEmpty()) {
            return;
        }
        peers.get().setProbing(isActive());
        if (isActive() && context.nowNanos() - nextProbeNanos >= 0) {
            nextProbeNanos = context.nowNanos() + timeoutNanos;
            parts.initialMembership().members().keySet().stream()
                    .filter(id -> !core.membership().contains(id))
                    .forEach(id -> probes.askForLeader(id));
        }
    }

    @Override
    public boolean admits(Message message, MessageHeader peer, FeatureContext context) {
        if (message instanceof LeaderProbe) {
            probes.sendWithHeader(new LeaderReply(core.self(), message.from(), hasLiveLeader()));
            return false;
        }
        if (message instanceof LeaderReply reply) {
            // A new member replays the parent history under this leader.
            if (!core.membership().contains(reply.from())) {
                observe(reply.from(), peer, reply.hasLeader());
            }
            return false;
        }
        // Without checkQuorum, a stale survivor sends heartbeats for ever.
        if (HistoryRules.isFromLeader(message) && parts.config().checkQuorum()) {
            observe(message.from(), peer, /* hasLeader= */ true);
        }
        return true;
    }

    /** Without {@code checkQuorum}, a leader keeps its role after it has lost its majority. */
    private boolean hasLiveLeader() {
        long silent = core.followers().stream()
                .filter(peer -> core.membership().voters().contains(peer.id()) && peer.silentNanos() >= timeoutNanos)
                .count();
        return core.leader().isPresent()
                && 2 * silent < core.membership().voters().size();
    }

    private void observe(NodeId id, MessageHeader peer, boolean hasLeader) {
        if (!isActive()
                || !peer.established()
                || peer.history().id() == log.latest().history().id()) {
            return;
        }
        foreign.entrySet().removeIf(known -> !isRecent(known.getValue()));
        ForeignPeer before = foreign.get(id);
        // This node may be a running cluster that was restored long ago. A restore of its own backup must not stop it.
        boolean isCopy = peer.history().forkFrom(log.latest().history()).isPresent();
        boolean isRival = hasLeader && !isCopy;
        // A message that mentions no leader must not cancel that leader's heartbeats.
        if (before == null ? foreign.size() >= Membership.MAX_MEMBERS : before.isRival && !isRival) {
            return;
        }
        String sentence = "this server was restored or forced into a cluster of one voter, with history "
                + log.latest().history()
                + ", but node " + id.value() + " has history " + peer.history()
                + consequence(isCopy, hasLeader);
        if (before == null || before.isRival != isRival) {
            parts.log().warn("term={} {}", core.currentTerm(), sentence);
        }
        foreign.put(id, new ForeignPeer(new Problem(Kind.FOREIGN_HISTORY, sentence), isRival, clock.nanoTime()));
    }

    private static String consequence(boolean isCopy, boolean hasLeader) {
        if (isCopy) {
            return ", which was restored or forced from this one: there are two clusters. Stop the one that does not belong";
        }
        return hasLeader
                ? " and a leader: there are two clusters, so this server is not ready and refuses commands. Back up both, keep one, and let the other's servers join it empty"
                : " and reports no leader. Stop that node, move its data away and let it join empty";
    }

    private boolean isRecent(ForeignPeer peer) {
        return clock.nanoTime() - peer.nanos < REPORTED_TIMEOUTS * timeoutNanos;
    }

    private Stream<ForeignPeer> recent() {
        return foreign.values().stream().filter(this::isRecent);
    }

    private Optional<ForeignPeer> rival() {
        return foreign.isEmpty()
                ? Optional.empty()
                : recent().filter(ForeignPeer::isRival).findFirst();
    }

    /** Whether a peer has a live leader of another history, unless that history branched off this one. */
    public boolean isSplit() {
        return rival().isPresent();
    }

    /** One of the two clusters will be discarded, with every command that it has acknowledged. */
    @Override
    public List<Proposal> route(List<Proposal> proposals, FeatureContext context) {
        Optional<ForeignPeer> rival = proposals.isEmpty() ? Optional.empty() : rival();
        if (rival.isEmpty()) {
            return proposals;
        }
        requests.fail(
                List.copyOf(proposals),
                new NotLeaderException(rival.get().problem.sentence()));
        return List.of();
    }

    @Override
    public List<Problem> problems() {
        return recent().map(ForeignPeer::problem).toList();
    }

    @Override
    public boolean isSteady() {
        return !isSplit();
    }

    @Override
    public boolean hasWork() {
        return false;
    }

    /** Sets no deadline, because a leader runs a full cycle for each heartbeat. */
    @Override
    public long earlierDeadline(long deadlineNanos) {
        return deadlineNanos;
    }
}
