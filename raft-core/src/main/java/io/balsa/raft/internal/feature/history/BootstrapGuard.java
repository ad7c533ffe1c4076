package io.balsa.raft.internal.feature.history;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.FirstElection;
import io.balsa.raft.internal.core.identity.IdentityRules;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import java.util.List;
import java.util.Optional;

/** Connects the {@link FirstElection} to the core: gives it the first entry and the released votes. Runs on the consensus thread. */
public final class BootstrapGuard implements MessageFilter {

    private final RaftCore core;
    private final GroupLog log;
    private final IdentityRules rules;
    private final FirstEntries firstEntries;
    private final HistoryProbes probes;
    private final Clock clock;
    private long nextProbeNanos;

    public BootstrapGuard(
            RaftCore core,
            GroupLog log,
            IdentityRules rules,
            FirstEntries firstEntries,
            HistoryProbes probes,
            Clock clock) {
        this.core = core;
        this.log = log;
        this.rules = rules;
        this.firstEntries = firstEntries;
        this.probes = probes;
        this.clock = clock;
        nextProbeNanos = clock.nanoTime();
    }

    @Override
    public boolean admits(Message message, MessageHeader peer, FeatureContext context) {
        Optional<Message> replacement = rules.replacementOf(peer, message);
        if (replacement.isPresent()) {
            context.step(new Input.Received(replacement.get(), peer.readiness()));
            return false;
        }
        return rules.election().admits(message);
    }

    @Override
    public void afterMessages(FeatureContext context) {
        FirstElection election = rules.election();
        List<RequestVoteReply> votes = election.retainVotes() ? election.takeVotes(clock.nanoTime()) : List.of();
        if (!votes.isEmpty()) {
            context.step(firstEntry(/* campaign= */ false));
            votes.forEach(vote -> context.step(new Input.Received(vote)));
        }
    }

    Input firstEntry(boolean campaign) {
        FirstElection election = rules.election();
        return new Input.FirstEntryChosen(firstEntries.naming(election.stores(), election.commonLibrary()), campaign);
    }

    /**
     * Ends a full cycle. Gives the core the stores that a new first entry names, saves and shares new evidence, and starts a sole voter's
     * first election.
     */
    void poll(FeatureContext context) {
        if (core.membershipIndex() == 0 && !core.initialStores().equals(log.initialStores())) {
            context.step(new Input.InitialStores(log.initialStores()));
        }
        for (NodeId member : rules.election().spreadEvidence()) {
            probes.showHeader(member);
        }
        nextProbeNanos = context.nowNanos() + probes.intervalNanos();
        if (rules.election().startsAlone(context.nowNanos())) {
            context.step(firstEntry(/* campaign= */ true));
            context.dispatch();
        }
    }

    /** Repeats the probes of a bootstrap, and notices when its wait for the learners ends. */
    long earlierDeadline(long deadlineNanos) {
        boolean probesEarlier = nextProbeNanos - deadlineNanos < 0
                && !rules.election().awaited().isEmpty();
        return probesEarlier ? nextProbeNanos : deadlineNanos;
    }
}
