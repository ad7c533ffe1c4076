package io.balsa.raft.internal.feature.divergence;

import io.balsa.raft.Divergence;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.HashReply;
import io.balsa.raft.internal.core.message.HashReport;
import io.balsa.raft.internal.core.message.HashRequest;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.NodeMessage;
import io.balsa.raft.internal.core.message.StateDiverged;
import io.balsa.raft.internal.core.message.VersionReport;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.state.Checkpoint;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.HashEpoch;
import io.balsa.raft.internal.runtime.state.HashSpan;
import io.balsa.raft.internal.runtime.state.IndexRange;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.runtime.state.ResultHashes;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Every node's side of divergence detection: reports checkpoints to the leader, and enters quarantine when ordered to.
 * It also reports the node's versions, and its hash at the last index once the group is quiet. No report
 * reaches the core, so none wakes a quiescent group. Runs on the consensus thread, unless a method says otherwise.
 */
public final class DivergenceMonitor implements FeatureTask, MessageFilter, DivergenceJudge.Actions {

    /** A group is quiet once nothing has been committed for this many heartbeat intervals. */
    private static final int QUIET_HEARTBEATS = 3;

    /** Reports can be lost, so a node that is awake repeats them this often. It also repeats them when it becomes quiescent. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** What the monitor needs from the rest of its replica. */
    public interface Replica {

        /** Sends a message. On a standalone node, a report leaves with the next heartbeat reply. */
        void send(NodeMessage message);

        /** Requests a full cycle of the apply agent. */
        void wakeApply();

        /** The state at the end of the log. */
        GroupState groupState();

        /** Appends the epoch as the next entry, unless another change is under way. */
        void append(HashEpoch epoch, FeatureContext context);
    }

    private final RaftCore core;
    private final int interval;
    private final long timeoutNanos;
    private final Quarantine quarantine;
    private final int resultsVersion;
    private final String engineVersion;
    private final ResultHashes hashes;
    private final DivergenceLog log;
    private final Replica replica;
    private final LatestCheckpoints arrived = new LatestCheckpoints();
    /** Recent checkpoints, to answer the leader's hash requests. */
    private final NavigableMap<Long, Checkpoint> kept = new TreeMap<>();

    private @Nullable DivergenceJudge judge; // null unless this server leads
    private long term;
    private Optional<NodeId> leader = Optional.empty();
    private long nowNanos;
    private boolean hasNewLeader;
    private boolean awaitsEpoch;
    private boolean quiescent;
    private long commitIndex;
    private long committedNanos; // when a poll first saw commitIndex
    private long repeatAtNanos;

    // What the apply agent had published at the last poll.
    private @Nullable Checkpoint quiet;
    private @Nullable Checkpoint seal;
    private long unknownInEpoch = ResultHashes.NO_EPOCH;
    private long incarnation;

    private volatile List<Divergence> found = List.of();
    private volatile Optional<IndexRange> difference = Optional.empty();
    private volatile Optional<IndexRange> writeDifference = Optional.empty();
    private volatile Optional<MemberVersions> versions = Optional.empty(); // present while this server leads
    private volatile boolean lacksLevel;

    public DivergenceMonitor(
            RaftCore core,
            RaftConfig config,
            String engineVersion,
            ResultHashes hashes,
            Quarantine quarantine,
            DivergenceLog log,
            Replica replica) {
        this.core = core;
        this.interval = core.isWitness() ? 0 : config.divergenceInterval();
        this.timeoutNanos = config.electionTimeout().toNanos();
        this.quarantine = quarantine;
        this.resultsVersion = config.resultsVersion();
        this.engineVersion = engineVersion;
        this.hashes = hashes;
        this.log = log;
        this.replica = replica;
        this.incarnation = quarantine.incarnation();
    }

    /** Called by the apply agent. */
    public void put(Checkpoint checkpoint) {
        arrived.put(checkpoint);
    }

    @Override
    public boolean hasWork() {
        return !arrived.isEmpty() || hasNewStanding() || hasNewQuietHash();
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged checkpoint is the same object
    private boolean hasNewStanding() {
        return hashes.seal() != seal
                || hashes.unknownInEpoch() != unknownInEpoch
                || quarantine.incarnation() != incarnation;
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean hasNewQuietHash() {
        Checkpoint requested = hashes.requested();
        return requested != null && requested != quiet;
    }

    @Override
    public boolean isSteady() {
        return judge == null || (judge.isSettled() && !awaitsEpoch && !quarantine.isImposed());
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

    /** The lower bound of the reported differences that quarantine no node, or 0. Called by any thread. */
    public long firstDifferingIndex() {
        return Stream.concat(difference.stream(), writeDifference.stream())
                .mapToLong(IndexRange::from)
                .min()
                .orElse(0);
    }

    @Override
    public List<RaftHealth.Problem> problems() {
        List<RaftHealth.Problem> problems = new ArrayList<>();
        divergences().forEach(divergence -> problems.add(DivergenceLog.problemOf(divergence)));
        difference.map(DivergenceLog::problemOf).ifPresent(problems::add);
        writeDifference.map(DivergenceLog::problemOfWrites).ifPresent(problems::add);
        versions.map(MemberVersions::problems).ifPresent(problems::addAll);
        if (lacksLevel) {
            problems.add(new RaftHealth.Problem(
                    RaftHealth.Kind.VERSIONS_DIFFER,
                    "the results of this node are not compared, because it runs a resultsVersion other than 0."
                            + " Upgrade all members and activate library level " + LibraryFeature.HASH_RESTARTS.level()
                            + " ('features activate')"));
        }
        return problems;
    }

    @Override
    public void poll(FeatureContext context) {
        nowNanos = context.nowNanos();
        List<Checkpoint> news = arrived.takeAll();
        for (int i = 0; i < news.size(); i++) {
            keep(news.get(i));
        }
        if (core.currentTerm() != term || !core.leader().equals(leader)) {
            onLeaderChanged();
            news = List.copyOf(kept.values()); // a new leader has none of this node's reports
        }
        GroupState group = replica.groupState();
        if (judge != null) {
            judge.membership(core.membership());
            judge.epoch(group.hashEpoch(), nowNanos);
        }
        requestHashIfQuiet();
        sendReports(news);
        while (core.isQuiescent() && kept.size() > 1) { // an idle group keeps little memory
            kept.pollFirstEntry();
        }
        boolean canRestart =
                LibraryFeature.HASH_RESTARTS.isActiveAt(group.levels().library());
        if (judge != null) {
            lead(judge);
            if (canRestart) {
                appendEpochIfDue(judge, group, context);
            }
        }
        Optional<IndexRange> recorded = group.hashEpoch().difference();
        difference = recorded.isPresent() || judge == null ? recorded : judge.difference();
        Optional<IndexRange> written = group.hashEpoch().writeDifference();
        writeDifference = written.isPresent() || judge == null ? written : judge.writeDifference();
        lacksLevel = !canRestart && interval != 0 && resultsVersion != 0 && group.requiresHistoryIds();
    }

    private void requestHashIfQuiet() {
        if (commitIndex != core.commitIndex()) {
            commitIndex = core.commitIndex();
            committedNanos = nowNanos;
        }
        boolean isQuiet =
                core.isQuiescent() || nowNanos - committedNanos >= QUIET_HEARTBEATS * core.heartbeatIntervalNanos();
        if (isQuiet) {
            hashes.request(commitIndex);
        }
    }

    private void sendReports(List<Checkpoint> news) {
        boolean repeats = core.isQuiescent() ? !quiescent : !quiescent && nowNanos - repeatAtNanos >= 0;
        boolean standingIsDue = hasNewLeader || repeats || hasNewStanding();
        boolean quietIsDue = standingIsDue || hasNewQuietHash();
        if (standingIsDue || quiescent) {
            repeatAtNanos = nowNanos + REPEAT_NANOS;
        }
        hasNewLeader = false;
        quiescent = core.isQuiescent();
        if (standingIsDue) {
            incarnation = quarantine.incarnation();
            unknownInEpoch = hashes.unknownInEpoch();
            seal = hashes.seal();
            leader.ifPresent(this::reportStanding);
        }
        for (int i = 0; i < news.size(); i++) {
            report(news.get(i));
        }
        if (quietIsDue) {
            Checkpoint requested = hashes.requested();
            if (requested != null) {
                quiet = requested;
                report(quiet);
            }
        }
    }

    private void reportStanding(NodeId to) {
        if (core.isWitness()) {
            return; // it has no results and no versions
        }
        VersionReport report =
                new VersionReport(term, core.self(), to, incarnation, unknownInEpoch, resultsVersion, engineVersion);
        if (judge != null) {
            judge.onVersions(report);
        } else {
            replica.send(report);
        }
        quarantine.divergence().ifPresent(own -> confirmQuarantine(to, own));
        if (seal != null) {
            report(seal);
        }
    }

    private void appendEpochIfDue(DivergenceJudge judging, GroupState group, FeatureContext context) {
        Optional<HashEpoch> next = interval == 0 ? Optional.empty() : judging.nextEpoch(core.lastIndex() + 1);
        if (next.isEmpty()
                && LibraryFeature.COMPARED_WRITES.isActiveAt(group.levels().library())) {
            next = judging.nextEpochForWrites();
        }
        awaitsEpoch = next.isPresent();
        if (awaitsEpoch && judging.allowsNextEpoch(nowNanos)) {
            replica.append(next.get(), context);
            judging.epoch(replica.groupState().hashEpoch(), nowNanos);
        }
    }

    private void lead(DivergenceJudge judging) {
        judging.poll(nowNanos);
        publish(judging.divergences());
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

    private void onLeaderChanged() {
        term = core.currentTerm();
        leader = core.leader();
        hasNewLeader = true;
        judge = core.role() == RaftRole.LEADER
                ? new DivergenceJudge(core.membership(), interval, timeoutNanos, this)
                : null;
        found = List.of();
        versions = Optional.ofNullable(judge).map(DivergenceJudge::versions);
    }

    private void confirmQuarantine(NodeId to, Divergence own) {
        if (judge != null) {
            judge.onQuarantined(quarantine.incarnation(), own);
        } else if (!to.equals(core.self())) {
            send(to, quarantine.incarnation(), own);
        }
    }

    private void send(NodeId to, long incarnation, Divergence divergence) {
        replica.send(new StateDiverged(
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
            replica.send(new HashReport(
                    term, core.self(), leader.get(), checkpoint.index(), checkpoint.hash(), checkpoint.incarnation()));
        }
    }

    /** Whether this leader may hand over to the server, as far as its state is concerned. */
    public boolean isSelfOrTrusted(NodeId server) {
        return server.equals(core.self()) || judge == null || judge.trusts(server);
    }

    // --- messages from peers ---

    @Override
    public boolean admits(Message message, MessageHeader header, FeatureContext context) {
        switch (message) {
            case HashReport report -> onReport(report);
            case VersionReport report -> {
                if (judge != null) {
                    judge.onVersions(report);
                }
            }
            case HashRequest request -> onHashRequest(request);
            case HashReply reply -> onHashReply(reply);
            case StateDiverged verdict -> onVerdict(verdict);
            default -> {
                return true;
            }
        }
        return false;
    }

    private void onReport(HashReport report) {
        if (judge != null) {
            judge.onReport(report.from(), report.incarnation(), report.index(), report.hash(), nowNanos);
        }
    }

    private void onHashRequest(HashRequest request) {
        Checkpoint asked = covering(request.index());
        if (asked != null) {
            replica.send(new HashReply(
                    core.currentTerm(),
                    core.self(),
                    request.from(),
                    asked.incarnation(),
                    asked.span().encode()));
        }
    }

    /** The earliest checkpoint whose span contains this index. */
    private @Nullable Checkpoint covering(long index) {
        return Stream.concat(kept.values().stream(), Stream.concat(Stream.ofNullable(seal), Stream.ofNullable(quiet)))
                .filter(checkpoint -> checkpoint.incarnation() == incarnation)
                .filter(checkpoint ->
                        checkpoint.index() >= index && checkpoint.span().firstIndex() <= index)
                .min(Comparator.comparingLong(Checkpoint::index))
                .orElse(null);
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
            leader.ifPresent(
                    this::reportStanding); // confirms the order, or shows that it is for an earlier incarnation
            kept.values().forEach(this::report);
        } else if (message.server().equals(message.from()) && judge != null) {
            judge.onQuarantined(message.incarnation(), divergence);
        }
    }

    private void impose(long incarnation, Divergence divergence) {
        if (interval != 0 && quarantine.impose(incarnation, divergence)) {
            log.quarantine(divergence);
            replica.wakeApply();
        }
    }

    // --- the judge's actions, on the leader ---

    @Override
    public void requestHashes(NodeId server, long checkpoint) {
        if (!server.equals(core.self())) {
            replica.send(new HashRequest(core.currentTerm(), core.self(), server, checkpoint));
        } else if (judge != null) {
            Checkpoint own = covering(checkpoint);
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
    public void undecidable(Verdict.Undecidable verdict, IndexRange indexes) {
        log.undecidable(verdict, indexes);
    }

    @Override
    public void writesDiffer(Verdict.Undecidable verdict, IndexRange indexes) {
        log.writesDiffer(verdict, indexes);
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
