package io.balsa.raft.runtime.telemetry;

import io.balsa.raft.MemberStatus;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.Notice;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.message.Heartbeat;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.message.Message;
import io.balsa.raft.metrics.RaftMetrics;
import io.balsa.raft.runtime.agent.Clock;
import io.balsa.raft.runtime.agent.Probe;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** Collects a node's metrics. Costs a few additions per batch and no allocation per command. */
public final class Meter implements Probe {

    /** A round of heartbeats that a peer has not answered yet. */
    private record Asked(long round, long nanos) {}

    private final Clock clock;
    private final long startNanos;
    private final Rate committedRate;
    private final LongAdder arrived = new LongAdder();
    private final LongAdder arrivedBytes = new LongAdder();
    private final LongAdder writes = new LongAdder();
    private final LongAdder committed = new LongAdder();
    private final LongAdder applied = new LongAdder();
    private final LongAdder electionsStarted = new LongAdder();
    private final LongAdder electionsWon = new LongAdder();
    private final LongAdder leaderChanges = new LongAdder();
    private final LongAdder snapshotsReceived = new LongAdder();
    private final LongAdder sent = new LongAdder();
    private final LongAdder received = new LongAdder();
    private final Map<ProposalRefusedException.Reason, LongAdder> refused =
            counters(ProposalRefusedException.Reason.class);
    private final Map<ReadPolicy, LongAdder> reads = counters(ReadPolicy.class);
    private final Histogram commitLatency = new Histogram();
    private final Histogram applyLatency = new Histogram();
    private final Histogram writeTime = new Histogram();
    private final Histogram takeTime = new Histogram();
    private final Histogram restoreTime = new Histogram();
    private final Stopwatch toCommit = new Stopwatch(commitLatency);
    private final Stopwatch toApply = new Stopwatch(applyLatency);
    private final Stopwatch toWrite = new Stopwatch(writeTime);
    private final Map<NodeId, Asked> asked = new ConcurrentHashMap<>();
    private final Map<NodeId, Duration> roundTrips = new ConcurrentHashMap<>();
    private RaftRole role = RaftRole.FOLLOWER; // the consensus agent's, as the next two
    private Optional<NodeId> leader = Optional.empty();
    private long commitIndex = -1;
    private long takingSinceNanos; // the snapshot agent's
    private long restoringSinceNanos; // the apply agent's

    public Meter(Clock clock) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.committedRate = new Rate(startNanos);
    }

    private static <E extends Enum<E>> Map<E, LongAdder> counters(Class<E> kinds) {
        Map<E, LongAdder> counters = new EnumMap<>(kinds);
        for (E kind : kinds.getEnumConstants()) {
            counters.put(kind, new LongAdder());
        }
        return counters;
    }

    private static void count(@org.jspecify.annotations.Nullable LongAdder counter) {
        if (counter != null) {
            counter.increment();
        }
    }

    /** Counts a read. Called by any thread. */
    public void onRead(ReadPolicy policy) {
        count(reads.get(policy));
    }

    // --- recording ---

    @Override
    public void onRefused(ProposalRefusedException.Reason reason) {
        count(refused.get(reason));
    }

    @Override
    public void onStep(RaftCore core, Input input) {
        if (commitIndex < 0) {
            commitIndex = core.commitIndex();
            role = core.role();
        }
        if (input instanceof Input.Received message) {
            received.increment();
            if (message.message() instanceof HeartbeatReply reply) {
                onReply(reply);
            }
        } else if (input instanceof Input.Quiesced) {
            toCommit.shrink();
            toApply.shrink();
            toWrite.shrink();
        }
    }

    private void onReply(HeartbeatReply reply) {
        Asked question = asked.get(reply.from());
        if (question == null || reply.round() < question.round) {
            return;
        }
        asked.remove(reply.from());
        if (reply.round() == question.round) { // otherwise one of the two was lost
            roundTrips.put(reply.from(), Duration.ofNanos(clock.nanoTime() - question.nanos));
        }
    }

    @Override
    public void onSend(Message message) {
        sent.increment();
        if (message instanceof Heartbeat heartbeat && !asked.containsKey(heartbeat.to())) {
            asked.put(heartbeat.to(), new Asked(heartbeat.round(), clock.nanoTime()));
        }
    }

    @Override
    public void onReady(RaftCore core, Ready ready) {
        long nowNanos = clock.nanoTime();
        for (int i = 0; i < ready.entries().size(); i++) {
            EntryRun run = ready.entries().get(i);
            arrived.add(run.count());
            arrivedBytes.add(run.sizeBytes());
            toCommit.begin(run.lastIndex(), run.count(), nowNanos);
            toApply.begin(run.lastIndex(), run.count(), nowNanos);
        }
        if (!ready.entries().isEmpty()) {
            writes.increment();
        }
        if (ready.mustSync()) {
            toWrite.begin(ready.number(), 1, nowNanos);
        }
        if (ready.commitIndex() > commitIndex) {
            committed.add(ready.commitIndex() - commitIndex);
            committedRate.add(ready.commitIndex() - commitIndex, nowNanos);
            commitIndex = ready.commitIndex();
            toCommit.end(commitIndex, nowNanos);
        }
        for (int i = 0; i < ready.notices().size(); i++) {
            Notice notice = ready.notices().get(i);
            if (notice instanceof Notice.RoleChanged changed) {
                onRoleChanged(changed);
            }
        }
    }

    private void onRoleChanged(Notice.RoleChanged now) {
        if (now.role() == RaftRole.CANDIDATE) {
            electionsStarted.increment(); // each is of another term
        } else if (now.role() == RaftRole.LEADER && role != RaftRole.LEADER) {
            electionsWon.increment();
        }
        if (now.leader().isPresent() && !now.leader().equals(leader)) {
            leaderChanges.increment();
        }
        if (now.role() != RaftRole.LEADER) {
            asked.clear(); // only a leader measures round trips
            roundTrips.clear();
        }
        role = now.role();
        leader = now.leader();
    }

    @Override
    public void onDurable(long number) {
        toWrite.end(number, clock.nanoTime());
    }

    @Override
    public void onAllApplied(EntryRun run, long firstIndex, long lastIndex) {
        applied.add(lastIndex - firstIndex + 1);
        toApply.end(lastIndex, clock.nanoTime());
    }

    @Override
    public void onSnapshotBegun(LogPosition last) {
        takingSinceNanos = clock.nanoTime();
    }

    @Override
    public void onSnapshotTaken(SnapshotInfo snapshot) {
        takeTime.record(clock.nanoTime() - takingSinceNanos, 1);
    }

    @Override
    public void onSnapshotReceived(SnapshotInfo snapshot) {
        snapshotsReceived.increment();
    }

    @Override
    public void onRestoring(SnapshotInfo snapshot) {
        restoringSinceNanos = clock.nanoTime();
    }

    @Override
    public void onRestored(SnapshotInfo snapshot) {
        restoreTime.record(clock.nanoTime() - restoringSinceNanos, 1);
        toApply.end(snapshot.index(), clock.nanoTime());
    }

    // --- reading; called by any thread ---

    public RaftMetrics read(RaftStatus status, List<MemberStatus> members, long commandBytes, int waitingReads) {
        long nowNanos = clock.nanoTime();
        RaftMetrics.Log log = readLog();
        return new RaftMetrics(
                Duration.ofNanos(nowNanos - startNanos),
                readCommands(nowNanos),
                new RaftMetrics.Reads(sumOf(ReadPolicy.LINEARIZABLE), sumOf(ReadPolicy.LEASE), sumOf(ReadPolicy.LOCAL)),
                log,
                new RaftMetrics.Elections(electionsStarted.sum(), electionsWon.sum(), leaderChanges.sum()),
                new RaftMetrics.Snapshots(
                        takeTime.read().count(), snapshotsReceived.sum(), takeTime.read(), restoreTime.read()),
                new RaftMetrics.Messages(sent.sum(), received.sum()),
                queues(status, commandBytes, waitingReads),
                members.stream()
                        .filter(member -> !member.id().equals(status.identity().node()))
                        .map(member -> new RaftMetrics.Peer(
                                member.id(), member.lag(), Optional.ofNullable(roundTrips.get(member.id()))))
                        .toList());
    }

    /** The part that a health check needs. It reads no histogram, because a host checks thousands of nodes. */
    public RaftMetrics.Queues queues(RaftStatus status, long commandBytes, int waitingReads) {
        return new RaftMetrics.Queues(
                commandBytes,
                waitingReads,
                status.commitIndex() - status.appliedIndex(),
                Duration.ofNanos(toWrite.oldestNanos(clock.nanoTime())));
    }

    private RaftMetrics.Commands readCommands(long nowNanos) {
        Map<String, Long> byReason = new TreeMap<>();
        refused.forEach((reason, count) -> byReason.put(reason.name(), count.sum()));
        long all = arrived.sum();
        return new RaftMetrics.Commands(
                committed.sum(),
                applied.sum(),
                committedRate.perSecond(nowNanos),
                all == 0 ? 1 : Math.min(1, (double) commitLatency.read().count() / all),
                commitLatency.read(),
                applyLatency.read(),
                byReason);
    }

    private RaftMetrics.Log readLog() {
        long count = writes.sum();
        return new RaftMetrics.Log(
                arrived.sum(),
                arrivedBytes.sum(),
                count,
                count == 0 ? 0 : (double) arrived.sum() / count,
                writeTime.read());
    }

    private long sumOf(ReadPolicy policy) {
        LongAdder count = reads.get(policy);
        return count == null ? 0 : count.sum();
    }

    /** Events per second over the last ten complete seconds. One writer, many readers. */
    static final class Rate {

        private static final int SECONDS = 10;
        private static final int SLOTS = 16; // more than are asked for, so that none of them changes meanwhile

        private final long startNanos;
        private final AtomicLongArray counts = new AtomicLongArray(SLOTS);
        private final AtomicLongArray seconds = new AtomicLongArray(SLOTS);

        Rate(long startNanos) {
            this.startNanos = startNanos;
        }

        private long secondAt(long nanos) {
            return TimeUnit.NANOSECONDS.toSeconds(nanos - startNanos);
        }

        void add(long count, long nowNanos) {
            long second = secondAt(nowNanos);
            int slot = (int) (second % SLOTS);
            if (seconds.get(slot) != second) {
                counts.set(slot, 0);
                seconds.set(slot, second);
            }
            counts.set(slot, counts.get(slot) + count);
        }

        double perSecond(long nowNanos) {
            long now = secondAt(nowNanos);
            long first = Math.max(0, now - SECONDS);
            long sum = 0;
            for (long second = first; second < now; second++) {
                int slot = (int) (second % SLOTS);
                sum += seconds.get(slot) == second ? counts.get(slot) : 0;
            }
            return now == first ? 0 : (double) sum / (now - first);
        }
    }
}
