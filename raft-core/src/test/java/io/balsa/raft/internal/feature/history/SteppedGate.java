package io.balsa.raft.internal.feature.history;

import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.HistoryRules;
import io.balsa.raft.internal.core.identity.IdentityRules;
import io.balsa.raft.internal.core.message.HistoryMessage;
import io.balsa.raft.internal.core.message.LevelProbe;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.transport.Transport;
import java.util.List;
import java.util.Optional;

/**
 * Connects the real rules, stamps and probes to a core that a test steps by itself. It stands in for {@link HistoryGate} and {@link
 * BootstrapGuard}, which need a whole node, and must call the rules in the same order. Notices have no rate limit.
 */
public final class SteppedGate {

    private final RaftCore core;
    private final GroupLog log;
    private final IdentityRules rules;
    private final FirstEntries firstEntries;
    private final PeerLinks links;
    private final HeaderWriter headerWriter;
    private final HistoryProbes probes;

    public SteppedGate(
            RaftCore core, GroupLog log, IdentityRules rules, FirstEntries firstEntries, Transport transport) {
        this.core = core;
        this.log = log;
        this.rules = rules;
        this.firstEntries = firstEntries;
        links = new PeerLinks(core, () -> 0, /* timeoutNanos= */ 0, SupportedLevels.DEFAULT.maxLibrary());
        headerWriter = new HeaderWriter(core, log, rules, links, SupportedLevels.DEFAULT);
        probes = new HistoryProbes(core, rules, links, headerWriter, transport, /* nowNanos= */ 0);
    }

    public HeaderWriter headerWriter() {
        return headerWriter;
    }

    public boolean stampsFramesTo(NodeId peer) {
        return links.takesHeaders(peer, log.latestHistory().exists());
    }

    public void probe(NodeId peer, long nonce) {
        probes.probe(peer, nonce);
    }

    /** Follows {@link HistoryGate#admits}. */
    public boolean admits(Message message, MessageHeader peer) {
        if (message instanceof LevelProbe probe) {
            probes.answer(probe);
            return false;
        } else if (message instanceof LevelReply reply) {
            rules.seatProbes()
                    .confirmationIn(reply, peer)
                    .map(Input.SeatConfirmed::new)
                    .ifPresent(core::step);
        }
        links.learn(peer, message);
        IdentityRules.Verdict verdict = rules.judge(peer, message);
        if (rules.owesEvidence(message, verdict) || verdict == IdentityRules.Verdict.SENDER_BEHIND) {
            probes.showHeader(message.from());
        } else if (verdict == IdentityRules.Verdict.SENDER_FOREIGN) {
            probes.refuseIfDue(message.from());
        }
        if (verdict != IdentityRules.Verdict.ADMITTED || message instanceof HistoryMessage) {
            return false;
        } else if (message instanceof RequestVote) {
            headerWriter.onVoteRequested();
        } else if (HistoryRules.isFromLeader(message)) {
            rules.histories().onLeaderMessage(peer);
        }
        return true;
    }

    /** Follows {@link BootstrapGuard#admits}, and steps the core. */
    public void deliver(Message message, MessageHeader peer) {
        Optional<Message> replacement = rules.replacementOf(peer, message);
        if (replacement.isPresent() || rules.election().admits(message)) {
            core.step(new Input.Received(replacement.orElse(message)));
        }
    }

    /** Follows {@link BootstrapGuard#afterMessages}. */
    public void afterMessages(long nowNanos) {
        List<RequestVoteReply> votes =
                rules.election().retainVotes() ? rules.election().takeVotes(nowNanos) : List.of();
        if (!votes.isEmpty()) {
            chooseFirstEntry(/* campaign= */ false);
            votes.forEach(vote -> core.step(new Input.Received(vote)));
        }
    }

    public void chooseFirstEntry(boolean campaign) {
        core.step(new Input.FirstEntryChosen(
                firstEntries.naming(rules.election().stores(), rules.election().commonLibrary()), campaign));
    }

    /** Follows {@link BootstrapGuard#poll}. */
    public void poll() {
        if (core.membershipIndex() == 0 && !core.initialStores().equals(log.initialStores())) {
            core.step(new Input.InitialStores(log.initialStores()));
        }
        rules.election().spreadEvidence().forEach(probes::showHeader);
    }
}
