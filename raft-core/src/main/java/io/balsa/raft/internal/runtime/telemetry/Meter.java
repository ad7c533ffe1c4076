package io.balsa.raft.internal.runtime.telemetry;

import io.balsa.raft.MemberStatus;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.shared.access.Durations;
import io.balsa.raft.internal.shared.support.SmallMap;
import io.balsa.raft.metrics.Latencies;
import io.balsa.raft.metrics.RaftMetrics;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Collects a node's metrics. Costs a few additions per batch and no allocation per command. */
public final class Meter implements Probe, Durations.Listener {

    /** A round of heartbeats that a peer has not answered yet. */
    private record Asked(long round, long nanos) {}

    /** Allocated with the first snapshot, which many replicas of a host never have. */
    private static final class SnapshotTimes {
        final Histogram take = new Histogram();
        final Histogram restore = new Histogram();
        long takingSinceNanos; // snapshot agent only
        long restoringSinceNanos; // apply agent only
    }

    /** The first cells of {@link #counts}. Reads by policy follow them, then refusals by reason. */
    private enum Count {
        ARRIVED,
        ARRIVED_BYTES,
        WRITES,
        COMMITTED,
        APPLIED,
        SENT,
        RECEIVED,
        ELECTIONS_STARTED,
        ELECTIONS_WON,
        LEADER_CHANGES,
        SNAPSHOTS_RECEIVED
    }

    private static final int SAMPLE_BITS = 4; // one batch in 16
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L; // spreads any times evenly over the high bits
    private static final int FIRST_READ = Count.values().length;
    private static final int FIRST_REFUSAL = FIRST_READ + ReadPolicy.values().length;
    private static final VarHandle CELL = MethodHandles.arrayElementVarHandle(long[].class);

    private final Clock clock;
    private final long startNanos;
    private final Rate committedRate;
    private final long[] counts = new long[FIRST_REFUSAL + ProposalRefusedException.Reason.values().length];
    private final Stopwatch toCommit = new Stopwatch(Durations.Kind.COMMIT);
    private final Stopwatch toApply = new Stopwatch(Durations.Kind.APPLY);
    private final Stopwatch toWrite = new Stopwatch(Durations.Kind.SYNC);
    private final Map<NodeId, Asked> asked = new SmallMap<>();
    private final Map<NodeId, Duration> roundTrips = new SmallMap<>();
    private RaftRole role = RaftRole.FOLLOWER; // this field and the next three: consensus agent only
    private boolean hasTimedEntries;
    private Optional<NodeId> leader = Optional.empty();
    private long commitIndex = -1;
    private @Nullable SnapshotTimes snapshotTimes; // guarded by this
    private volatile @Nullable Durations ownDurations; // allocated on demand, under the lock
    private volatile @Nullable Durations hostDurations;

    public Meter(Clock clock) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.committedRate = new Rate(startNanos);
    }

    private void add(Count count, long amount) {
        add(0, count, amount);
    }

    @SuppressWarnings("EnumOrdinal") // the cells are neither stored nor sent
    private void add(int firstCell, Enum<?> kind, long amount) {
        CELL.getAndAdd(counts, firstCell + kind.ordinal(), amount);
    }

    private long sum(Count count) {
        return sum(0, count);
    }

    @SuppressWarnings("EnumOrdinal")
    private long sum(int firstCell, Enum<?> kind) {
        return (long) CELL.getVolatile(counts, firstCell + kind.ordinal());
    }

    /** Counts a read. Called by any thread. */
    public void onRead(ReadPolicy policy) {
        add(FIRST_READ, policy, 1);
    }

    // --- durations; called by any thread ---

    /** The durations of this node alone. */
    public synchronized Durations durations() {
        Durations own = ownDurations;
        if (own == null) {
            own = new Durations();
            ownDurations = own;
        }
        return own;
    }

    /** Adds this replica's durations to those of its host. */
    public void reportTo(Durations host) {
        hostDurations = host;
    }

    @Override
    public void onDuration(Durations.Kind kind, long nanos) {
        report(ownDurations, kind, nanos);
        report(hostDurations, kind, nanos);
    }

    private static void report(@Nullable Durations durations, Durations.Kind kind, long nanos) {
        if (durations != null) {
            durations.report(kind, nanos);
        }
    }

    /**
     * Starts to time a read, if a listener wants it. A local read is not timed, because it may wait for a future index on purpose.
     *
     * @return the action that ends the read, which also runs {@code onDone}
     */
    public Runnable timeRead(ReadPolicy policy, Runnable onDone) {
        if (policy == ReadPolicy.LOCAL || !hasListeners()) {
            return onDone;
        }
        long sinceNanos = clock.nanoTime();
        return () -> {
            onDone.run();
            onDuration(Durations.Kind.READ, clock.nanoTime() - sinceNanos);
        };
    }

    private boolean hasListeners() {
        return hasListeners(ownDurations) || hasListeners(hostDurations);
    }

    private static boolean hasListeners(@Nullable Durations durations) {
        return durations != null && durations.hasListeners();
    }

    // --- recording ---

    @Override
    public void onRefused(ProposalRefusedException.Reason reason) {
        add(FIRST_REFUSAL, reason, 1);
    }

    @Override
    public void onStep(RaftCore core, Input input) {
        if (commitIndex < 0) {
            commitIndex = core.commitIndex();
            role = core.role();
        }
        if (input instanceof Input.Received message) {
            add(Count.RECEIVED, 1);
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
        if (reply.round() == question.round) { // otherwise the timed heartbeat or its reply was lost
            roundTrips.put(reply.from(), Duration.ofNanos(clock.nanoTime() - question.nanos));
        }
    }

    @Override
    public void onSend(Message message) {
        add(Count.SENT, 1);
        if (message instanceof Heartbeat heartbeat && !asked.containsKey(heartbeat.to())) {
            asked.put(heartbeat.to(), new Asked(heartbeat.round(), clock.nanoTime()));
        }
    }

    @Override
    public void onReady(RaftCore core, Ready ready) {
        long nowNanos = clock.nanoTime();
        boolean timed = !(ready.mustSync() && skipsTiming(core, nowNanos));
        for (int i = 0; i < ready.entries().size(); i++) {
            EntryRun run = ready.entries().get(i);
            add(Count.ARRIVED, run.count());
            add(Count.ARRIVED_BYTES, run.sizeBytes());
            toCommit.begin(run.lastIndex(), run.count(), nowNanos, timed);
            toApply.begin(run.lastIndex(), run.count(), nowNanos, timed);
        }
        if (!ready.entries().isEmpty()) {
            add(Count.WRITES, 1);
            hasTimedEntries = true;
        }
        if (ready.mustSync()) {
            toWrite.begin(ready.number(), 1, nowNanos, timed);
        }
        if (ready.commitIndex() > commitIndex) {
            add(Count.COMMITTED, ready.commitIndex() - commitIndex);
            committedRate.add(ready.commitIndex() - commitIndex, nowNanos);
            commitIndex = ready.commitIndex();
            toCommit.end(commitIndex, nowNanos, this);
        }
        for (int i = 0; i < ready.coreEvents().size(); i++) {
            CoreEvent coreEvent = ready.coreEvents().get(i);
            if (coreEvent instanceof CoreEvent.RoleChanged changed) {
                onRoleChanged(changed);
            } else if (coreEvent instanceof CoreEvent.MembershipChanged changed) {
                asked.keySet().retainAll(changed.membership().members().keySet());
                roundTrips.keySet().retainAll(changed.membership().members().keySet());
            }
        }
    }

    /**
     * On a crowded host, each batch would find its histograms evicted from the CPU's cache. A listener counts the durations that it gets,
     * and so needs them all. The clock picks the samples, because groups under an even load would count their batches in step.
     */
    private boolean skipsTiming(RaftCore core, long nowNanos) {
        boolean isSample = !hasTimedEntries || (nowNanos * GOLDEN_RATIO) >>> (Long.SIZE - SAMPLE_BITS) == 0;
        return !isSample && core.isCrowded() && !hasListeners();
    }

    private void onRoleChanged(CoreEvent.RoleChanged now) {
        if (now.role() == RaftRole.CANDIDATE) {
            add(Count.ELECTIONS_STARTED, 1); // each is of another term
        } else if (now.role() == RaftRole.LEADER && role != RaftRole.LEADER) {
            add(Count.ELECTIONS_WON, 1);
        }
        if (now.leader().isPresent() && !now.leader().equals(leader)) {
            add(Count.LEADER_CHANGES, 1);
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
        toWrite.end(number, clock.nanoTime(), this);
    }

    @Override
    public void onAllApplied(EntryRun run, long firstIndex, long lastIndex) {
        add(Count.APPLIED, lastIndex - firstIndex + 1);
        toApply.end(lastIndex, clock.nanoTime(), this);
    }

    @Override
    public void onSnapshotBegun(LogPosition last) {
        snapshotTimes().takingSinceNanos = clock.nanoTime();
    }

    @Override
    public void onSnapshot(SnapshotStage stage, SnapshotInfo snapshot) {
        long nowNanos = clock.nanoTime();
        SnapshotTimes times = snapshotTimes();
        switch (stage) {
            case TAKEN -> {
                times.take.record(nowNanos - times.takingSinceNanos, 1);
                onDuration(Durations.Kind.SNAPSHOT, nowNanos - times.takingSinceNanos);
            }
            case RECEIVED -> add(Count.SNAPSHOTS_RECEIVED, 1);
            case RESTORING -> times.restoringSinceNanos = nowNanos;
            case RESTORED -> {
                times.restore.record(nowNanos - times.restoringSinceNanos, 1);
                toApply.end(snapshot.index(), nowNanos, this);
            }
        }
    }

    private synchronized SnapshotTimes snapshotTimes() {
        if (snapshotTimes == null) {
            snapshotTimes = new SnapshotTimes();
        }
        return snapshotTimes;
    }

    // --- reading; called by any thread ---

    public RaftMetrics read(
            RaftStatus status, List<MemberStatus> members, RaftMetrics.Queues queues, RaftMetrics.State state) {
        long nowNanos = clock.nanoTime();
        RaftMetrics.Log log = readLog();
        return new RaftMetrics(
                Duration.ofNanos(nowNanos - startNanos),
                readCommands(nowNanos),
                new RaftMetrics.Reads(
                        sum(FIRST_READ, ReadPolicy.LINEARIZABLE),
                        sum(FIRST_READ, ReadPolicy.LEASE),
                        sum(FIRST_READ, ReadPolicy.LOCAL)),
                log,
                new RaftMetrics.Elections(
                        sum(Count.ELECTIONS_STARTED), sum(Count.ELECTIONS_WON), sum(Count.LEADER_CHANGES)),
                readSnapshots(),
                new RaftMetrics.Messages(sum(Count.SENT), sum(Count.RECEIVED)),
                queues,
                members.stream()
                        .filter(member -> !member.id().equals(status.identity().node()))
                        .map(member -> new RaftMetrics.Peer(
                                member.id(),
                                member.lag(),
                                Optional.ofNullable(status.isLeader() ? roundTrips.get(member.id()) : null)))
                        .toList(),
                state);
    }

    /** The age of the oldest write that is not durable; 0 if there is none. */
    public long oldestWriteNanos() {
        return toWrite.oldestNanos(clock.nanoTime());
    }

    /** The part that a health check needs. It reads no histogram, because a host checks thousands of nodes. */
    public RaftMetrics.Queues queues(
            RaftStatus status, long commandBytes, int waitingReads, long writeNanos, long lagNanos, long queueNanos) {
        return new RaftMetrics.Queues(
                commandBytes,
                waitingReads,
                status.commitIndex() - status.appliedIndex(),
                Duration.ofNanos(writeNanos),
                Duration.ofNanos(lagNanos),
                Duration.ofNanos(queueNanos));
    }

    private RaftMetrics.Commands readCommands(long nowNanos) {
        Map<String, Long> byReason = new TreeMap<>();
        for (ProposalRefusedException.Reason reason : ProposalRefusedException.Reason.values()) {
            byReason.put(reason.name(), sum(FIRST_REFUSAL, reason));
        }
        long all = sum(Count.ARRIVED);
        return new RaftMetrics.Commands(
                sum(Count.COMMITTED),
                sum(Count.APPLIED),
                committedRate.perSecond(nowNanos),
                all == 0 ? 1 : Math.min(1, (double) toCommit.read().count() / all),
                toCommit.read(),
                toApply.read(),
                byReason);
    }

    private RaftMetrics.Log readLog() {
        long count = sum(Count.WRITES);
        return new RaftMetrics.Log(
                sum(Count.ARRIVED),
                sum(Count.ARRIVED_BYTES),
                count,
                count == 0 ? 0 : (double) sum(Count.ARRIVED) / count,
                toWrite.read());
    }

    private synchronized RaftMetrics.Snapshots readSnapshots() {
        Latencies take = snapshotTimes == null ? Latencies.NONE : snapshotTimes.take.read();
        Latencies restore = snapshotTimes == null ? Latencies.NONE : snapshotTimes.restore.read();
        return new RaftMetrics.Snapshots(take.count(), sum(Count.SNAPSHOTS_RECEIVED), take, restore);
    }

    /** Events per second over the last ten complete seconds. One writer, many readers. */
    static final class Rate {

        private static final int SECONDS = 10;
        private static final long MAX_COUNT = 0xFFFF_FFFFL;
        private static final int SLOTS = 12; // more than SECONDS, so that no slot is reused while it is read

        private final long startNanos;
        private final long[] slots = new long[SLOTS]; // a second in the high half, its count in the low half

        Rate(long startNanos) {
            this.startNanos = startNanos;
        }

        private long secondAt(long nanos) {
            return TimeUnit.NANOSECONDS.toSeconds(nanos - startNanos);
        }

        void add(long count, long nowNanos) {
            long second = secondAt(nowNanos);
            long sum = Math.min(MAX_COUNT, countIn(second) + count);
            CELL.setOpaque(slots, (int) (second % SLOTS), second << Integer.SIZE | sum);
        }

        private long countIn(long second) {
            long slot = (long) CELL.getOpaque(slots, (int) (second % SLOTS));
            return slot >>> Integer.SIZE == second ? slot & MAX_COUNT : 0;
        }

        double perSecond(long nowNanos) {
            long now = secondAt(nowNanos);
            long first = Math.max(0, now - SECONDS);
            long sum = 0;
            for (long second = first; second < now; second++) {
                sum += countIn(second);
            }
            return now == first ? 0 : (double) sum / (now - first);
        }
    }
}
