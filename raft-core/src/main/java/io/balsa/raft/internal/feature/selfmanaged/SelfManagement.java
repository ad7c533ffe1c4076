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
import io.balsa.raft.internal.core.message.JoinMessage;
import io.balsa.raft.internal.core.message.JoinProbe;
import io.balsa.raft.internal.core.message.JoinProbeReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.ReleasedEncodings;
import io.balsa.raft.internal.feature.history.GroupLog;
import io.balsa.raft.internal.feature.history.HistoryParts;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.consensus.AdminRequests;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.LearnerLinks;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.consensus.Peers;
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
 * A self-managed node's part of the slow path (ADR 112). It probes the other nodes until this node is a member, replies to
 * their join probes, and runs the membership policy. A <em>join probe</em> announces the sender's address and history, and
 * may ask to join. Runs on the consensus thread, except where noted.
 */
public final class SelfManagement implements FeatureTask, MessageFilter {

    /** Messages beyond this limit are dropped, and their senders repeat them. */
    private static final int MAX_QUEUED = 256;

    private static final int JOIN_PROBES_PER_TIMEOUT = 4;

    /** A link to another learner outlasts its last join probe, so a learner moves on to the next ones slowly. */
    private static final int JOIN_PROBES_PER_TURN = 2 * JOIN_PROBES_PER_TIMEOUT;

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
    private long nextJoinProbeNanos;
    private long joinProbes;
    private volatile List<Problem> problems = List.of();

    /** @param divergences the members that are known to have diverged, which the policy does not promote */
    public SelfManagement(
            RaftCore core,
            NodeParts parts,
            NodeEnvironment environment,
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
        incarnation = environment.random().nextLong();
        long timeoutNanos = parts.config().electionTimeout().toNanos();
        intervalNanos = timeoutNanos / JOIN_PROBES_PER_TIMEOUT;
        nextJoinProbeNanos = environment.clock().nanoTime();
        listening = new ListeningTime(parts.transport(), self, parts.initialMembership(), timeoutNanos);
        survey = new BootstrapSurvey(core, log, parts.initialMembership(), timeoutNanos);
        surveyHealth = new SurveyHealth(core, survey, parts.initialMembership(), listening);
        rivals = new RivalMonitor(log, timeoutNanos);
        joiner = new Joiner(core, self.address(), timeoutNanos, nextJoinProbeNanos);
        admission = new Admission(core, log, parts);
        confirmations = new Confirmations(core);
        policy = new PolicyRunner(core, log, parts, admission, admin, divergences, nextJoinProbeNanos);
        peers.joinAs(self);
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
        if (message instanceof JoinProbe joinProbe) {
            var _ = MessageHeader.of(joinProbe.header()); // an invalid header must not reach the consensus thread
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
    public boolean admits(Message message, MessageHeader peer, FeatureContext context) {
        return survey.admits(peer, message, context.nowNanos(), listening.lastsAt(context.nowNanos()))
                || (survey.isActive() && election.isOperatorBootstrap(message));
    }

    @Override
    public void poll(FeatureContext context) {
        long nowNanos = context.nowNanos();
        listening.onRunning(nowNanos);
        joiner.update();
        List<Received> arrived = inbox.takeAll();
        queued.addAndGet(-arrived.size());
        arrived.forEach(received -> handle(received.from, received.message, nowNanos));
        List<JoinProbe> confirmed = confirmations.takeDue();
        confirmed.forEach(this::answer);
        peers.setJoining(probes());
        boolean probes = probes() && nowNanos - nextJoinProbeNanos >= 0;
        if (probes) {
            sendJoinProbes(nowNanos);
        }
        if (probes || !arrived.isEmpty() || !confirmed.isEmpty()) {
            parts.transport().flush();
        }
        policy.poll(context);
        publishProblems(nowNanos);
    }

    private boolean probes() {
        return awaitsAnswers() || callsInitialMembers();
    }

    private boolean awaitsAnswers() {
        return joiner.isAsking() || survey.isActive() || survey.lacksStoreIds();
    }

    /**
     * Whether this node must probe the initial members to report that data exists. Empty initial members ask only each
     * other, so they would not learn of data on other nodes. The leader probes the initial members that are no longer
     * members. While there is no leader, the members that joined later probe the initial members.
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

    private void sendJoinProbes(long nowNanos) {
        nextJoinProbeNanos = nowNanos + intervalNanos;
        joiner.takeWarning(nowNanos).ifPresent(warning -> parts.log().warn("{}", warning));
        Set<NodeId> others = new TreeSet<>(parts.initialMembership().members().keySet());
        if (awaitsAnswers()) {
            others.addAll(
                    survey.isActive() || survey.lacksStoreIds()
                            ? core.membership().members().keySet()
                            : LearnerLinks.contacts(core.membership(), self.id(), joinProbes++ / JOIN_PROBES_PER_TURN));
            survey.laterSurvivor().ifPresent(others::add);
        } else if (core.role() == RaftRole.LEADER) {
            others.removeAll(core.membership().members().keySet());
        }
        others.remove(self.id());
        for (NodeId peer : others) {
            send(
                    peer,
                    new JoinProbe(
                            self,
                            incarnation,
                            nowNanos,
                            joiner.isAsking(),
                            survey.initialHash(),
                            core.commitIndex(),
                            history.headerWriter().header(peer).encode(),
                            joiner.heardFrom(peer)));
        }
    }

    private void handle(NodeId from, JoinMessage message, long nowNanos) {
        if (message instanceof JoinProbeReply answer && answer.incarnation() == incarnation) {
            survey.onAnswer(from, answer);
            election.onCommittedHistory(from, answer.historyId());
            joiner.onAnswer(from, answer);
            if (core.role() == RaftRole.LEADER) {
                rivals.onAnswerToLeader(from, answer, nowNanos);
            }
        } else if (message instanceof JoinProbe joinProbe) {
            boolean direct = joinProbe.sender().id().equals(from);
            if (direct) {
                MessageHeader header = MessageHeader.of(joinProbe.header());
                survey.observe(from, header, joinProbe.commitIndex());
                election.observe(from, header);
                rivals.onJoinProbe(joinProbe, nowNanos);
                answer(joinProbe);
            }
            if ((direct || core.membership().contains(from))
                    && core.leader().isPresent()
                    && admission.accepts(joinProbe)) {
                if (core.role() == RaftRole.LEADER) {
                    admission.add(joinProbe, nowNanos);
                } else if (direct) {
                    send(core.leader().get(), joinProbe);
                }
            }
        }
    }

    /**
     * Replies to a join probe. A node without a leader refuses no request to join, because its membership may be
     * outdated.
     */
    private void answer(JoinProbe joinProbe) {
        boolean hasData = survey.hasData();
        long historyId = log.isEstablished() ? log.committed().history().id() : heardOf(joinProbe);
        String refusal = joinProbe.joins() && hasData && core.leader().isPresent()
                ? admission.refusal(joinProbe).orElse("")
                : evidence()
                        .or(() -> survey.objectsTo(joinProbe)
                                ? Optional.of(surveyHealth.otherMembers())
                                : Optional.empty())
                        .filter(_ -> !hasData)
                        .orElse("");
        send(
                joinProbe.sender().id(),
                new JoinProbeReply(
                        joinProbe.incarnation(),
                        joinProbe.sentNanos(),
                        hasData,
                        historyId,
                        refusal,
                        confirmations.confirms(joinProbe),
                        core.last()));
    }

    /**
     * The history id for a reply, while this node's own log has no committed id. A node with entries names the history
     * from which it copied them. An empty node names a history only if the join probe's sender holds that history's first
     * entry, because the sender may not know that the entry is committed.
     */
    private long heardOf(JoinProbe joinProbe) {
        long heardOf = history.rules().evidenceToShare();
        return survey.hasData()
                        || heardOf
                                == MessageHeader.of(joinProbe.header())
                                        .history()
                                        .id()
                ? heardOf
                : 0;
    }

    /**
     * This node's evidence of an existing cluster, worded as a refusal. Earlier releases do not read the evidence in a
     * header, but they obey a refusal.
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
        // A leader that probes initial members can be steady, because it runs a full cycle for each heartbeat.
        return !awaitsAnswers();
    }

    @Override
    public boolean hasWork() {
        return !inbox.isEmpty();
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        return probes() && nextJoinProbeNanos - deadlineNanos < 0 ? nextJoinProbeNanos : deadlineNanos;
    }
}
