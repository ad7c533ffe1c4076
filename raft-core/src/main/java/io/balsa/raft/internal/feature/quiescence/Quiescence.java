package io.balsa.raft.internal.feature.quiescence;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.RemovalInquiry;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.runtime.agent.Hosting.Signal;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.InputObserver;
import io.balsa.raft.internal.runtime.consensus.ProposalHook;
import io.balsa.raft.internal.shared.support.SmallSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Stops an idle group's timers and restarts them when anything happens (ADR 71). Only timers depend on this class, so
 * a mistake costs availability and never safety. Consensus thread only.
 */
public final class Quiescence implements FeatureTask, InputObserver, ProposalHook {

    private final RaftCore core;
    private final Hosting host;
    private final BooleanSupplier obsolete;
    private final BooleanSupplier leaseInUse;
    private final List<FeatureTask> periodic;
    private final Consumer<Input> step;
    private final OverloadGrace grace;
    private final long idleNanos;
    private final long patienceNanos;
    private final Set<NodeId> agreed = new SmallSet<>(); // the peers that are quiescent with this replica
    /** The followers that have not yet acknowledged the offer to quiesce. */
    private final Set<NodeId> awaited = new SmallSet<>();

    private final Set<NodeId> absent = new SmallSet<>();
    private Map<NodeId, Signal> signals = Map.of();
    private Optional<NodeId> reliedLeader = Optional.empty(); // the leader under which peers may still be quiescent
    private long reliedTerm; // the term of reliedLeader
    private long nowNanos;
    private long activeNanos;
    private long offeredNanos;
    private long round; // the heartbeat round at the end of the last cycle

    /**
     * @param obsolete whether the replica has been removed from its group
     * @param leaseInUse whether a read has fetched the lease since its last renewal. Later reads skip the core, and the heartbeats of a
     *     crowded host are further apart than the idle time
     * @param periodic the feature tasks that, while they are not steady, rely on the full cycle that each heartbeat causes
     * @param step steps the core without calling {@link #beforeStep}
     */
    public Quiescence(
            RaftCore core,
            Hosting host,
            RaftConfig config,
            BooleanSupplier obsolete,
            BooleanSupplier leaseInUse,
            List<FeatureTask> periodic,
            Consumer<Input> step) {
        this.core = core;
        this.host = host;
        this.obsolete = obsolete;
        this.leaseInUse = leaseInUse;
        this.periodic = periodic;
        this.step = step;
        grace = new OverloadGrace(core, host, config.electionTimeout().toNanos(), step);
        idleNanos = config.heartbeatInterval().toNanos() * 3 / 2;
        patienceNanos = config.electionTimeout().toNanos() / 2;
    }

    @Override
    public void beforeInputs() {
        signals = host.takeSignals();
    }

    /** Restarts the timers if this input needs them. */
    @Override
    public void beforeStep(Input input) {
        if (input instanceof Input.TimePassed time) {
            nowNanos = time.nowNanos();
            if (leaseInUse.getAsBoolean()) { // asked first, because this cycle may withdraw the lease
                activeNanos = nowNanos;
            }
            grace.beforeTime(nowNanos);
            if (host.isCrowded() != core.isCrowded()) {
                step.accept(new Input.Crowded(!core.isCrowded()));
            }
        } else if (input instanceof Input.Received received) {
            grace.onMessage(received.message(), nowNanos);
            beforeMessage(received.message());
        } else if (input instanceof Input.PeerGone gone) {
            if (core.leader().filter(gone.peer()::equals).isPresent()) {
                resume(true);
            }
        } else if (!(input instanceof Input.Unreachable)) {
            resume(true);
        }
    }

    @Override
    public void beforeProposals(FeatureContext context) {
        nowNanos = context.nowNanos();
        resume(true);
    }

    private void beforeMessage(Message message) {
        if (message instanceof PreVote && !host.isLive(message.from()) && !agreed.contains(message.from())) {
            // A host that cannot receive sends pre-votes forever. The core refuses them without needing its timers.
            return;
        }
        if (message instanceof RemovalInquiry
                || (message instanceof PreVote && !core.membership().contains(message.from()))) {
            return; // a replica that missed its removal must not wake the group
        }
        boolean current = message.term() == core.currentTerm();
        boolean returned = absent.remove(message.from());
        boolean onlyReplies =
                message instanceof HeartbeatReply || (message instanceof AppendEntriesAccepted && !core.isQuiescent());
        if (returned || !current || !onlyReplies) {
            boolean leaderIsAwake = message instanceof AppendEntries
                    || (message instanceof Heartbeat heartbeat && heartbeat.round() > round);
            resume(!leaderIsAwake);
        }
    }

    private void resume(boolean wakeLeader) {
        activeNanos = nowNanos;
        if (!core.isQuiescent()) {
            return;
        }
        SortedMap<NodeId, Long> silence = new TreeMap<>();
        agreed.forEach(peer -> silence.put(peer, host.silentNanos(peer)));
        if (wakeLeader && core.role() != RaftRole.LEADER) {
            agreed.forEach(leader -> host.signal(leader, Signal.WAKE));
        }
        agreed.clear();
        awaited.clear();
        step.accept(new Input.Resumed(silence));
        host.onQuiescence(Optional.empty());
    }

    @Override
    public void poll(FeatureContext context) {
        boolean settled = true;
        for (int i = 0; i < periodic.size(); i++) {
            settled &= periodic.get(i).isSteady();
        }
        decide(settled);
        for (int i = 0; core.isQuiescent() && i < periodic.size(); i++) {
            periodic.get(i).poll(context); // lets the feature task release memory, because no further cycle is due
        }
    }

    /** @param settled whether the other feature tasks can do without periodic cycles */
    private void decide(boolean settled) {
        if (reliedLeader.isPresent() && (reliedTerm != core.currentTerm() || !reliedLeader.equals(core.leader()))) {
            reliedLeader = Optional.empty();
            host.wakePeers();
        }
        if (!signals.isEmpty()) {
            signals.forEach(this::onSignal);
        }
        boolean unanswered = !awaited.isEmpty() && nowNanos - offeredNanos >= patienceNanos();
        if (isIdleForGood()) {
            if (!core.isQuiescent()) {
                quiesce();
            }
        } else if (!settled
                || unanswered
                || signals.containsKey(core.self())
                || (core.isQuiescent() && !core.canQuiesce(participants()))) {
            resume(true);
        } else if (core.role() == RaftRole.LEADER
                && core.heartbeatRound() != round
                && nowNanos - activeNanos >= idleNanos) {
            offer();
        }
        round = core.heartbeatRound();
        signals = Map.of();
    }

    /**
     * Whether the replica is removed and passive, and so needs no timers. Only a leader that adds the replica again has
     * any use for it, and that leader's message wakes the replica.
     */
    private boolean isIdleForGood() {
        return obsolete.getAsBoolean() && (core.role() == RaftRole.FOLLOWER || core.role() == RaftRole.LEARNER);
    }

    private void onSignal(NodeId peer, Signal signal) {
        if (signal.kind() != Signal.Kind.ABSENT) {
            absent.remove(peer);
        } else if (core.membership().contains(peer)) {
            absent.add(peer);
        }
        if (core.role() == RaftRole.LEADER) {
            onFollowerSignal(peer, signal);
        } else if (core.leader().filter(peer::equals).isPresent()) {
            onLeaderSignal(peer, signal);
        }
    }

    private void onFollowerSignal(NodeId follower, Signal signal) {
        if (signal.kind() == Signal.Kind.ACKNOWLEDGE
                && signal.round() < core.heartbeatRound()
                && awaited.contains(follower)) {
            return; // it answers an earlier offer; on a long link, waking for it would spoil every offer
        }
        if (signal.equals(position(Signal.Kind.ACKNOWLEDGE)) && awaited.remove(follower)) {
            agreed.add(follower);
            publish();
        } else if (agreed.contains(follower) && !host.isLive(follower)) {
            // The follower's host is down. The group stays quiescent if a quorum remains, which leaves the CPU to the
            // groups that have lost their leader.
            step.accept(new Input.HostContact(follower, nowNanos - host.silentNanos(follower)));
            agreed.remove(follower);
            publish();
        } else if (signal.kind() != Signal.Kind.ABSENT || participants().contains(follower)) {
            resume(true);
        }
    }

    private void onLeaderSignal(NodeId leader, Signal signal) {
        resume(true);
        if (signal.equals(position(Signal.Kind.QUIESCE)) && core.canQuiesce(agreed)) {
            agreed.add(leader);
            quiesce();
            host.signal(leader, position(Signal.Kind.ACKNOWLEDGE));
        } else if (signal.kind() == Signal.Kind.QUIESCE) {
            host.signal(leader, Signal.WAKE);
        }
    }

    /**
     * Asks the followers to quiesce. The leader pauses its heartbeats while it waits for their acknowledgements,
     * because each heartbeat would wake the followers that have already agreed.
     */
    private void offer() {
        SortedSet<NodeId> followers = new TreeSet<>(core.membership().members().keySet());
        absent.retainAll(followers);
        followers.removeIf(id -> id.equals(core.self()) || absent.contains(id) || !host.isLive(id));
        if (core.canQuiesce(followers)) {
            awaited.addAll(followers);
            offeredNanos = nowNanos;
            quiesce();
            followers.forEach(follower -> host.signal(follower, position(Signal.Kind.QUIESCE)));
        }
    }

    private void quiesce() {
        reliedLeader = core.leader();
        reliedTerm = core.currentTerm();
        step.accept(new Input.Quiesced());
        publish();
    }

    private void publish() {
        if (awaited.isEmpty()) {
            host.onQuiescence(Optional.of(Set.copyOf(agreed)));
        }
    }

    private Set<NodeId> participants() {
        Set<NodeId> all = new TreeSet<>(agreed);
        all.addAll(awaited);
        return all;
    }

    private Signal position(Signal.Kind kind) {
        return new Signal(kind, core.currentTerm(), core.lastIndex(), core.heartbeatRound());
    }

    private long patienceNanos() {
        return host.isOverloaded() ? OverloadGrace.MAX_TIMEOUTS * patienceNanos : patienceNanos;
    }

    @Override
    public boolean hasWork() {
        return host.hasSignals();
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        long dueNanos = offeredNanos + patienceNanos();
        return !awaited.isEmpty() && dueNanos - deadlineNanos < 0 ? dueNanos : deadlineNanos;
    }

    /**
     * Whether the replica is awake and no peer is reported absent. Entries and their acknowledgements then change
     * nothing in this class.
     */
    @Override
    public boolean isSteady() {
        return !core.isQuiescent() && absent.isEmpty();
    }
}
