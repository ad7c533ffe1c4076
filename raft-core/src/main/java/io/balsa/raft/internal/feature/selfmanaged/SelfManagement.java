package io.balsa.raft.internal.feature.selfmanaged;

import io.balsa.raft.Divergence;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.BootstrapSurvey;
import io.balsa.raft.internal.core.identity.FirstElection;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.Greeting;
import io.balsa.raft.internal.core.message.GreetingReply;
import io.balsa.raft.internal.core.message.JoinMessage;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.ReleasedEncodings;
import io.balsa.raft.internal.feature.history.GroupLog;
import io.balsa.raft.internal.feature.history.HistoryParts;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Seams;
import io.balsa.raft.internal.runtime.consensus.AdminRequests;
import io.balsa.raft.internal.runtime.consensus.Cycle;
import io.balsa.raft.internal.runtime.consensus.Duty;
import io.balsa.raft.internal.runtime.consensus.LearnerLinks;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.Peers;
import io.balsa.raft.internal.runtime.consensus.Stamp;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A self-managed node's part of the upkeep (ADR 112). It greets the other nodes until this node is a member, replies to
 * their greetings, and runs the membership policy. A <em>greeting</em> announces the sender's address and history, and
 * may ask to join. Runs on the consensus thread, except where noted.
 */
public final class SelfManagement implements Duty, MessageFilter {

    /** Messages beyond this limit are dropped, and their senders repeat them. */
    private static final int MAX_QUEUED = 256;

    private static final int GREETINGS_PER_TIMEOUT = 4;

    /** A link to another learner outlasts its last greeting, so a learner moves on to the next ones slowly. */
    private static final int GREETINGS_PER_TURN = 2 * GREETINGS_PER_TIMEOUT;

    private static final Problem PAUSED = new Problem(
            Kind.POLICY_PAUSED,
            "the membership policy is paused, so no node is added, replaced or removed until it is resumed");

    private record Received(NodeId from, JoinMessage message) {}

    private final RaftCore core;
    private final GroupLog log;
    private final HistoryParts history;
    private final FirstElection election;
    private final NodeParts parts;
    private final Peers peers;
    private final BooleanSupplier obsolete; // whether a peer has reported this node's removal
    private final Member self;
    private final long incarnation;
    private final long intervalNanos;
    private final ListeningTime listening;
    private final BootstrapSurvey survey;
    private final SurveyHealth surveyHealth;
    private final Joiner joiner;
    private final RivalMonitor rivals;
    private final Admission admission;
    private final Confirmations confirmations;
    private final PolicyRunner policy;
    private final Inbox<Received> inbox = new Inbox<>();
    private final AtomicInteger queued = new AtomicInteger();
    private long nextGreetingNanos;
    private long greetings;
    private volatile List<Problem> problems = List.of();

    /** @param divergences the members that are known to have diverged, which the policy does not promote */
    public SelfManagement(
            RaftCore core,
            NodeParts parts,
            Seams seams,
            GroupLog log,
            HistoryParts history,
            Peers peers,
            AdminRequests admin,
            BooleanSupplier obsolete,
            Supplier<List<Divergence>> divergences) {
        this.core = core;
        this.parts = parts;
        this.log = log;
        this.history = history;
        election = history.rules().election();
        this.peers = peers;
        this.obsolete = obsolete;
        self = new Member(
                parts.self(), parts.options().selfManaged().orElseThrow().ownAddress());
        incarnation = seams.random().nextLong();
        long timeoutNanos = parts.config().electionTimeout().toNanos();
        intervalNanos = timeoutNanos / GREETINGS_PER_TIMEOUT;
        nextGreetingNanos = seams.clock().nanoTime();
        listening = new ListeningTime(parts.transport(), self, parts.initialMembership(), timeoutNanos);
        survey = new BootstrapSurvey(core, log, parts.initialMembership(), timeoutNanos);
        surveyHealth = new SurveyHealth(core, survey, parts.initialMembership(), listening);
        rivals = new RivalMonitor(log, timeoutNanos);
        joiner = new Joiner(core, self.address(), timeoutNanos, nextGreetingNanos);
        admission = new Admission(core, log, parts);
        confirmations = new Confirmations(core);
        policy = new PolicyRunner(core, log, parts, admission, admin, divergences, nextGreetingNanos);
        peers.greetAs(self);
    }

    /**
     * Queues the message of a frame. Called by any thread, which must then ask the consensus agent for a full cycle.
     *
     * @throws io.balsa.raft.internal.core.message.MalformedMessageException if the frame is invalid
     */
    public void onFrame(NodeId from, ByteBuffer payload) {
        ReleasedEncodings.decodeJoinMessage(payload).ifPresent(message -> receive(from, message));
    }

    private void receive(NodeId from, JoinMessage message) {
        if (message instanceof Greeting greeting) {
            var _ = Stamp.of(greeting.stamp()); // an invalid stamp must not reach the consensus thread
        }
        if (queued.incrementAndGet() <= MAX_QUEUED) {
            inbox.put(new Received(from, message));
        } else {
            queued.decrementAndGet();
        }
    }

    @Override
    public List<Problem> problems() {
        return problems;
    }

    @Override
    public boolean admits(Message message, Stamp peer, Cycle cycle) {
        return survey.admits(peer, message, cycle.nowNanos(), listening.lastsAt(cycle.nowNanos()))
                || (survey.isActive() && election.isOperatorBootstrap(message));
    }

    @Override
    public void poll(Cycle cycle) {
        long nowNanos = cycle.nowNanos();
        listening.onRunning(nowNanos);
        joiner.update();
        List<Received> arrived = inbox.takeAll();
        queued.addAndGet(-arrived.size());
        arrived.forEach(received -> handle(received.from, received.message, nowNanos));
        List<Greeting> confirmed = confirmations.takeDue();
        confirmed.forEach(this::answer);
        peers.setGreeting(greets());
        boolean greets = greets() && nowNanos - nextGreetingNanos >= 0;
        if (greets) {
            greet(nowNanos);
        }
        if (greets || !arrived.isEmpty() || !confirmed.isEmpty()) {
            parts.transport().flush();
        }
        policy.poll(cycle);
        publishProblems(nowNanos);
    }

    private boolean greets() {
        return awaitsAnswers() || callsInitialMembers();
    }

    private boolean awaitsAnswers() {
        return joiner.isAsking() || survey.isActive() || survey.lacksStoreIds();
    }

    /**
     * Whether this node must greet the initial members to report that data exists. Empty initial members ask only each
     * other, so they would not learn of data on other nodes. The leader greets the initial members that are no longer
     * members. While there is no leader, the members that joined later greet the initial members.
     */
    private boolean callsInitialMembers() {
        Membership initial = parts.initialMembership();
        return core.role() == RaftRole.LEADER
                ? !core.membership()
                        .members()
                        .keySet()
                        .containsAll(initial.members().keySet())
                : core.leader().isEmpty() && !initial.contains(self.id());
    }

    private void greet(long nowNanos) {
        nextGreetingNanos = nowNanos + intervalNanos;
        joiner.takeWarning(nowNanos).ifPresent(warning -> parts.log().warn("{}", warning));
        Set<NodeId> others = new TreeSet<>(parts.initialMembership().members().keySet());
        if (awaitsAnswers()) {
            others.addAll(
                    survey.isActive() || survey.lacksStoreIds()
                            ? core.membership().members().keySet()
                            : LearnerLinks.contacts(core.membership(), self.id(), greetings++ / GREETINGS_PER_TURN));
            survey.laterSurvivor().ifPresent(others::add);
        } else if (core.role() == RaftRole.LEADER) {
            others.removeAll(core.membership().members().keySet());
        }
        others.remove(self.id());
        for (NodeId peer : others) {
            send(
                    peer,
                    new Greeting(
                            self,
                            incarnation,
                            nowNanos,
                            joiner.isAsking(),
                            survey.initialHash(),
                            core.commitIndex(),
                            history.stamper().stamp(peer).encode(),
                            joiner.heardFrom(peer)));
        }
    }

    private void handle(NodeId from, JoinMessage message, long nowNanos) {
        if (message instanceof GreetingReply answer && answer.incarnation() == incarnation) {
            survey.onAnswer(from, answer);
            election.onCommittedHistory(from, answer.historyId());
            joiner.onAnswer(from, answer);
            if (core.role() == RaftRole.LEADER) {
                rivals.onAnswerToLeader(from, answer, nowNanos);
            }
        } else if (message instanceof Greeting greeting) {
            boolean direct = greeting.sender().id().equals(from);
            if (direct) {
                Stamp stamp = Stamp.of(greeting.stamp());
                survey.observe(from, stamp, greeting.commitIndex());
                election.observe(from, stamp);
                rivals.onGreeting(greeting, nowNanos);
                answer(greeting);
            }
            if ((direct || core.membership().contains(from))
                    && core.leader().isPresent()
                    && admission.accepts(greeting)) {
                if (core.role() == RaftRole.LEADER) {
                    admission.add(greeting, nowNanos);
                } else if (direct) {
                    send(core.leader().get(), greeting);
                }
            }
        }
    }

    /**
     * Replies to a greeting. A node without a leader refuses no request to join, because its membership may be
     * outdated.
     */
    private void answer(Greeting greeting) {
        boolean hasData = survey.hasData();
        long historyId = log.isEstablished() ? log.committed().history().id() : heardOf(greeting);
        String refusal = greeting.joins() && hasData && core.leader().isPresent()
                ? admission.refusal(greeting).orElse("")
                : evidence()
                        .or(() -> survey.objectsTo(greeting)
                                ? Optional.of(surveyHealth.otherMembers())
                                : Optional.empty())
                        .filter(_ -> !hasData)
                        .orElse("");
        send(
                greeting.sender().id(),
                new GreetingReply(
                        greeting.incarnation(),
                        greeting.sentNanos(),
                        hasData,
                        historyId,
                        refusal,
                        confirmations.confirms(greeting),
                        core.last()));
    }

    /**
     * The history id for a reply, while this node's own log has no committed id. A node with entries names the history
     * from which it copied them. An empty node names a history only if the greeting's sender holds that history's first
     * entry, because the sender may not know that the entry is committed.
     */
    private long heardOf(Greeting greeting) {
        long heardOf = history.rules().evidenceToShare();
        return survey.hasData()
                        || heardOf == Stamp.of(greeting.stamp()).history().id()
                ? heardOf
                : 0;
    }

    /**
     * This node's evidence of an existing cluster, worded as a refusal. Earlier releases do not read the evidence in a
     * stamp, but they obey a refusal.
     */
    private Optional<String> evidence() {
        long heardOf = election.heardOf();
        return heardOf == 0
                ? Optional.empty()
                : Optional.of(
                        "node " + self.id().value() + " has heard of a cluster with history " + History.of(heardOf));
    }

    private void send(NodeId peer, JoinMessage message) {
        List<ByteBuffer> payload = ReleasedEncodings.encode(self.id(), peer, message);
        parts.transport().send(peer, new Frame(ReleasedEncodings.JOIN_GROUP, Lane.URGENT, payload));
    }

    private void publishProblems(long nowNanos) {
        List<Problem> found = new ArrayList<>();
        Optional<Problem> atStart = history.bootstrapHealth().problem();
        surveyHealth
                .problem(nowNanos)
                .filter(_ -> atStart.isEmpty() || atStart.get().kind() == Kind.BOOTSTRAP_INCOMPLETE)
                .or(() -> atStart)
                .filter(_ -> !joiner.isRefused(nowNanos))
                .ifPresent(found::add);
        joiner.problem(obsolete.getAsBoolean(), nowNanos).ifPresent(found::add);
        rivals.problem(nowNanos).ifPresent(found::add);
        if (log.isPolicyPaused()) {
            found.add(PAUSED);
        }
        policy.pending().forEach(sentence -> found.add(new Problem(Kind.POLICY_PENDING, sentence)));
        problems = found;
    }

    @Override
    public boolean isSteady() {
        // A leader that greets initial members can be steady, because it runs a full cycle for each heartbeat.
        return !awaitsAnswers();
    }

    @Override
    public boolean hasWork() {
        return !inbox.isEmpty();
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        return greets() && nextGreetingNanos - deadlineNanos < 0 ? nextGreetingNanos : deadlineNanos;
    }
}
