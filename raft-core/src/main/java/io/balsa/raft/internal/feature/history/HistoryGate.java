package io.balsa.raft.internal.feature.history;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.HistoryRules;
import io.balsa.raft.internal.core.identity.IdentityRules;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.HistoryMessage;
import io.balsa.raft.internal.core.message.LevelProbe;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.HeaderCodec;
import io.balsa.raft.internal.runtime.consensus.InputObserver;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Carries out the verdicts of the {@link IdentityRules}, and checks a leader's levels. The core sees no message from another history or
 * a release that is too old, at unsupported levels, or meant for a lost store. Runs on the consensus thread.
 */
public final class HistoryGate implements MessageFilter, InputObserver {

    private final RaftCore core;
    private final GroupLog log;
    private final IdentityRules rules;
    private final PeerLinks links;
    private final HeaderWriter headerWriter;
    private final HistoryProbes probes;
    private final HistoryHealth health;
    // The committed history id and the packed levels, both as of the last call of isSteady.
    private long steadyHistory;
    private long steadyLevels;

    public HistoryGate(
            RaftCore core,
            GroupLog log,
            IdentityRules rules,
            PeerLinks links,
            HeaderWriter headerWriter,
            HistoryProbes probes,
            HistoryHealth health) {
        this.core = core;
        this.log = log;
        this.rules = rules;
        this.links = links;
        this.headerWriter = headerWriter;
        this.probes = probes;
        this.health = health;
    }

    /** Whether {@link #admits} would admit entries and acknowledgements of this history, with no other effect. */
    boolean isSteady() {
        GroupState committed = log.committed();
        steadyHistory = committed.history().id();
        steadyLevels = HeaderCodec.packed(committed.levels());
        return !log.hasPending()
                && log.isEstablished()
                && committed.requiresHistoryIds()
                && !rules.histories().isCopying()
                && headerWriter.supported().highest().isAtLeast(committed.levels())
                && problems().isEmpty();
    }

    /** Whether the frame is from a supported release, at the history and levels at which this gate was steady. Allocates nothing. */
    public boolean sharesHistory(ByteBuffer frame) {
        return HeaderCodec.matches(frame, steadyHistory, steadyLevels, links.requiredLevel());
    }

    /**
     * Judges a message by its header. No {@link HistoryMessage} reaches the later filters or the core.
     *
     * @throws IllegalStateException if the leader has committed levels above those this node supports
     */
    @Override
    public boolean admits(Message message, MessageHeader peer, FeatureContext context) {
        if (peer.history().exists()
                && !(log.isEstablished()
                        && peer.history().id() == log.latestHistory().id())) {
            context.dispatch(); // the verdict needs the entries that earlier messages of this cycle have appended
        }
        if (message instanceof LevelProbe probe) {
            probes.answer(probe);
            return false;
        } else if (!checkRelease(peer, message)) {
            return false;
        } else if (message instanceof LevelReply reply) {
            rules.seatProbes()
                    .confirmationIn(reply, peer)
                    .map(Input.SeatConfirmed::new)
                    .ifPresent(context::step);
        }
        if (!judge(peer, message) || message instanceof HistoryMessage) {
            return false;
        } else if (message instanceof AppendEntriesAccepted) {
            health.clear(message.from());
        } else if (message instanceof RequestVote) {
            headerWriter.onVoteRequested();
        }
        return !HistoryRules.isFromLeader(message) || follows(peer, message.from());
    }

    /** Returns whether this node works with the sender's release. If a frame does not show the release, the reply to a probe will. */
    private boolean checkRelease(MessageHeader peer, Message message) {
        NodeId id = message.from();
        boolean wasTooOld = links.isTooOld(id);
        links.learn(peer, message);
        boolean tooOld = links.isTooOld(id);
        if (wasTooOld && !tooOld) {
            health.clear(id);
        }
        if (peer.isAbsent() && (tooOld || (core.lastIndex() > 0 && !links.isKnownToBeSupported(id)))) {
            probes.probeIfDue(id, LevelProbe.NO_SURVEY);
        }
        if (tooOld) {
            health.onTooOld(id);
            return false;
        }
        Levels active = log.committed().levels();
        if (message instanceof HistoryMessage && !peer.supported().highest().isAtLeast(active)) {
            health.onOutdated(id, peer.supported(), active);
        }
        return true;
    }

    private boolean judge(MessageHeader peer, Message message) {
        NodeId id = message.from();
        IdentityRules.Verdict verdict = rules.judge(peer, message);
        if (rules.owesEvidence(message, verdict)) {
            probes.showHeaderIfDue(id);
        }
        switch (verdict) {
            case SENDER_BEHIND -> probes.showHeaderIfDue(id);
            case SENDER_FOREIGN -> {
                health.onForeign(id, peer.history(), log.latestHistory());
                probes.refuseIfDue(id);
            }
            case REFUSED_BY_SENDER -> health.onForeign(id, peer.history(), log.latestHistory());
            case AGAINST_EVIDENCE -> health.onAgainstEvidence(id, peer, rules.evidence());
            case ADMITTED, DROPPED -> {}
        }
        return verdict == IdentityRules.Verdict.ADMITTED;
    }

    /**
     * Whether this node may follow the leader. A node acknowledges nothing at levels that it does not support.
     * Otherwise the node could be promoted to a voter, and then stop.
     */
    private boolean follows(MessageHeader leader, NodeId id) {
        SupportedLevels supported = headerWriter.supported();
        if (!supported.highest().isAtLeast(leader.levels())) {
            probes.showHeader(id);
            throw new IllegalStateException(ReplicatedState.unsupported(leader.levels(), supported));
        }
        boolean joining = core.lastIndex() == 0 && !core.membership().contains(core.self());
        if (joining && !supported.includes(leader.levels())) {
            health.report(
                    id, RaftHealth.Kind.LEVEL_NOT_SUPPORTED, ReplicatedState.unsupported(leader.levels(), supported));
            return false;
        }
        rules.histories().onLeaderMessage(leader);
        return true;
    }

    @Override
    public void beforeStep(Input input) {
        if (input instanceof Input.Unreachable unreachable) {
            if (links.isTooOld(unreachable.peer())) {
                health.clear(unreachable.peer()); // it may be restarting on a later release
            }
            links.onUnreachable(unreachable.peer());
            rules.election().onUnreachable(unreachable.peer());
        }
    }

    /** Called by any thread. */
    List<RaftHealth.Problem> problems() {
        return health.problems();
    }
}
