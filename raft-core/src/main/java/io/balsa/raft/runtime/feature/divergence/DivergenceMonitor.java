package io.balsa.raft.runtime.feature.divergence;

import io.balsa.raft.Divergence;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.PeerProgress;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.message.HashReply;
import io.balsa.raft.message.HashReport;
import io.balsa.raft.message.HashRequest;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.NodeMessage;
import io.balsa.raft.message.StateDiverged;
import io.balsa.raft.runtime.consensus.Cycle;
import io.balsa.raft.runtime.consensus.Duty;
import io.balsa.raft.runtime.consensus.MessageFilter;
import io.balsa.raft.runtime.consensus.Stamp;
import io.balsa.raft.runtime.state.Checkpoint;
import io.balsa.raft.runtime.state.HashSpan;
import io.balsa.raft.runtime.state.Quarantine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Every node's side of divergence detection: reports checkpoints to the leader, enters quarantine when ordered to, and
 * then gives up leadership. Runs on the consensus thread; any thread may call {@link #divergences}.
 */
public final class DivergenceMonitor implements Duty, MessageFilter, DivergenceJudge.Actions {

    private final RaftCore core;
    private final int interval;
    private final long timeoutNanos;
    private final Quarantine quarantine;
    private final Consumer<NodeMessage> sender;
    private final DivergenceLog log;
    private final Runnable onQuarantine;
    private final Consumer<Optional<NodeId>> transfer;
    private final LatestCheckpoints arrived = new LatestCheckpoints();
    /** Recent checkpoints, to answer the leader's hash requests. */
    private final NavigableMap<Long, Checkpoint> kept = new TreeMap<>();

    private @Nullable DivergenceJudge judge; // null unless this server leads
    private long term;
    private Optional<NodeId> leader = Optional.empty();
    private long nowNanos;
    private long transferAtNanos;
    private volatile List<Divergence> found = List.of();

    /**
     * @param transfer starts a leadership transfer, to the given successor if one is preferred. It is called repeatedly
     *     until a quarantined leader has stepped down
     */
    public DivergenceMonitor(
            RaftCore core,
            RaftConfig config,
            Quarantine quarantine,
            Consumer<NodeMessage> sender,
            DivergenceLog log,
            Runnable onQuarantine,
            Consumer<Optional<NodeId>> transfer) {
        this.core = core;
        this.interval = config.divergenceInterval();
        this.timeoutNanos = config.electionTimeout().toNanos();
        this.quarantine = quarantine;
        this.sender = sender;
        this.log = log;
        this.onQuarantine = onQuarantine;
        this.transfer = transfer;
    }

    /** Called by the apply agent. */
    public void put(Checkpoint checkpoint) {
        arrived.put(checkpoint);
    }

    @Override
    public boolean hasWork() {
        return !arrived.isEmpty();
    }

    @Override
    public boolean isSteady() {
        return judge == null || (judge.isSettled() && !quarantine.isImposed());
    }

    /** Sets no deadline. A leader runs a full cycle for each heartbeat, and that cycle checks the judge's timeouts. */
    @Override
    public long earlierDeadline(long deadlineNanos) {
        return deadlineNanos;
    }

    /**
     * The divergences that this node has found as leader, and its own divergence if it has one. Called by any thread.
     */
    public List<Divergence> divergences() {
        NavigableMap<NodeId, Divergence> all = new TreeMap<>();
        found.forEach(divergence -> all.put(divergence.server(), divergence));
        quarantine.divergence().ifPresent(own -> all.put(own.server(), own));
        return List.copyOf(all.values());
    }

    @Override
    public void poll(Cycle cycle) {
        if (interval == 0) {
            return;
        }
        nowNanos = cycle.nowNanos();
        List<Checkpoint> news = arrived.takeAll();
        for (int i = 0; i < news.size(); i++) {
            keep(news.get(i));
        }
        if (core.currentTerm() != term || !core.leader().equals(leader)) {
            term = core.currentTerm();
            leader = core.leader();
            onLeaderChanged();
        } else if (!news.isEmpty()) {
            news.forEach(this::report);
        }
        while (core.isQuiescent() && kept.size() > 1) { // an idle group keeps little memory
            kept.pollFirstEntry();
        }
        DivergenceJudge judging = judge;
        if (judging != null) {
            judging.membership(core.membership());
            judging.poll(nowNanos);
            publish(judging.divergences());
        }
        if (quarantine.isImposed() && core.role() == RaftRole.LEADER && nowNanos - transferAtNanos >= 0) {
            transferAtNanos = nowNanos + timeoutNanos;
            transfer.accept(successor());
        }
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged list is the same object, and the list rarely changes
    private void publish(List<Divergence> divergences) {
        if (found != divergences) {
            found = divergences;
        }
    }

    private void keep(Checkpoint checkpoint) {
        kept.values().removeIf(earlier -> earlier.incarnation() != checkpoint.incarnation());
        kept.put(checkpoint.index(), checkpoint);
        if (kept.size() > LatestCheckpoints.MAX) {
            kept.pollFirstEntry();
        }
    }

    /** A new leader has none of this node's reports, so this node sends them again. */
    private void onLeaderChanged() {
        judge = core.role() == RaftRole.LEADER
                ? new DivergenceJudge(core.membership(), interval, timeoutNanos, this)
                : null;
        found = List.of();
        transferAtNanos = nowNanos;
        leader.ifPresent(this::reportAll);
    }

    private void reportAll(NodeId to) {
        Optional<Divergence> own = quarantine.divergence();
        if (own.isPresent()) {
            confirmQuarantine(to, own.get());
        } else {
            kept.values().forEach(this::report);
        }
    }

    private void confirmQuarantine(NodeId to, Divergence own) {
        if (judge != null) {
            judge.onQuarantined(quarantine.incarnation(), own);
        } else if (!to.equals(core.self())) {
            send(to, quarantine.incarnation(), own);
        }
    }

    private void send(NodeId to, long incarnation, Divergence divergence) {
        sender.accept(new StateDiverged(
                core.currentTerm(),
                core.self(),
                to,
                incarnation,
                divergence.server(),
                divergence.checkpoint(),
                divergence.firstIndex(),
                divergence.lastIndex()));
    }

    private void report(Checkpoint checkpoint) {
        if (checkpoint.incarnation() != quarantine.incarnation() || quarantine.isImposed()) {
            return;
        }
        if (judge != null) {
            judge.onReport(core.self(), checkpoint.incarnation(), checkpoint.index(), checkpoint.hash(), nowNanos);
        } else if (leader.isPresent()) {
            sender.accept(new HashReport(
                    term, core.self(), leader.get(), checkpoint.index(), checkpoint.hash(), checkpoint.incarnation()));
        }
    }

    /** The most up-to-date responsive voter that has not diverged. An empty result leaves the choice to the core. */
    private Optional<NodeId> successor() {
        DivergenceJudge judging = judge;
        if (judging == null || core.membership().voters().stream().allMatch(this::isSelfOrTrusted)) {
            return Optional.empty();
        }
        return core.followers().stream()
                .filter(peer -> core.membership().voters().contains(peer.id()) && judging.trusts(peer.id()))
                .filter(peer -> peer.silentNanos() < timeoutNanos)
                .max(Comparator.comparingLong(PeerProgress::matchIndex)
                        .thenComparing(PeerProgress::id, Comparator.reverseOrder()))
                .map(PeerProgress::id);
    }

    private boolean isSelfOrTrusted(NodeId server) {
        return server.equals(core.self()) || judge == null || judge.trusts(server);
    }

    // --- messages from peers ---

    @Override
    public boolean admits(Message message, Stamp stamp, Cycle cycle) {
        if (message instanceof HashReport report) {
            onReport(report);
        } else if (message instanceof HashRequest request) {
            onHashRequest(request);
        } else if (message instanceof HashReply reply) {
            onHashReply(reply);
        } else if (message instanceof StateDiverged verdict) {
            onVerdict(verdict);
        } else {
            return true;
        }
        return false;
    }

    private void onReport(HashReport report) {
        if (judge != null) {
            judge.onReport(report.from(), report.incarnation(), report.index(), report.hash(), nowNanos);
        }
    }

    private void onHashRequest(HashRequest request) {
        Checkpoint asked = kept.get(request.index());
        if (asked != null) {
            sender.accept(new HashReply(
                    core.currentTerm(),
                    core.self(),
                    request.from(),
                    asked.incarnation(),
                    asked.span().encode()));
        }
    }

    private void onHashReply(HashReply reply) {
        if (judge != null) {
            try {
                judge.onSpan(reply.from(), reply.incarnation(), HashSpan.decode(reply.span()));
            } catch (IllegalArgumentException e) {
                log.malformed(reply.from(), e);
            }
        }
    }

    /** A leader's quarantine order, or the sender's confirmation of one. */
    private void onVerdict(StateDiverged message) {
        Divergence divergence =
                new Divergence(message.server(), message.firstIndex(), message.lastIndex(), message.index());
        if (message.server().equals(core.self())) {
            impose(message.incarnation(), divergence);
            reportAll(message.from());
        } else if (message.server().equals(message.from()) && judge != null) {
            judge.onQuarantined(message.incarnation(), divergence);
        }
    }

    private void impose(long incarnation, Divergence divergence) {
        if (interval != 0 && quarantine.impose(incarnation, divergence)) {
            log.quarantine(divergence);
            onQuarantine.run();
        }
    }

    // --- the judge's actions, on the leader ---

    @Override
    public void requestHashes(NodeId server, long checkpoint) {
        if (!server.equals(core.self())) {
            sender.accept(new HashRequest(core.currentTerm(), core.self(), server, checkpoint));
        } else if (judge != null) {
            Checkpoint own = kept.get(checkpoint);
            if (own != null) {
                judge.onSpan(server, own.incarnation(), own.span());
            }
        }
    }

    @Override
    public void orderQuarantine(long incarnation, Divergence divergence) {
        if (!divergence.server().equals(core.self())) {
            send(divergence.server(), incarnation, divergence);
            return;
        }
        impose(incarnation, divergence);
        quarantine.divergence().ifPresent(own -> confirmQuarantine(core.self(), own));
    }

    @Override
    public void found(Divergence divergence) {
        log.found(divergence);
    }

    @Override
    public void undecidable(Verdict.Undecidable verdict) {
        log.undecidable(verdict);
    }

    /** Checkpoints queued by the apply agent. Dropping old ones is safe: a difference persists in later hashes. */
    static final class LatestCheckpoints {

        static final int MAX = DivergenceCheck.MAX_CHECKPOINTS;

        private volatile List<Checkpoint> latest = List.of();

        synchronized void put(Checkpoint checkpoint) {
            List<Checkpoint> before = latest;
            List<Checkpoint> after =
                    new ArrayList<>(before.subList(Math.max(0, before.size() + 1 - MAX), before.size()));
            after.add(checkpoint);
            latest = after;
        }

        boolean isEmpty() {
            return latest.isEmpty();
        }

        List<Checkpoint> takeAll() {
            return isEmpty() ? List.of() : take();
        }

        private synchronized List<Checkpoint> take() {
            List<Checkpoint> taken = latest;
            latest = List.of();
            return taken;
        }
    }
}
