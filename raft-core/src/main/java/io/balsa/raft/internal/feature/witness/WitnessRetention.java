package io.balsa.raft.internal.feature.witness;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.WitnessFloor;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.consensus.ReplicaCondition;
import io.balsa.raft.metrics.MetricVisitor;
import io.balsa.raft.storage.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A witness's side of the floor. A witness cannot replace entries with a snapshot, so it keeps each entry until its leader says that the
 * other members have it. The disk bounds that log, so this class also watches the free space. Consensus thread only.
 */
public final class WitnessRetention implements FeatureTask, MessageFilter {

    /** Below this, a witness asks for no more commands. The rest is for elections and membership changes. */
    private static final long HEADROOM_BYTES = 256L << 20;

    /** One or two lost questions are not worth a report. */
    private static final int MIN_HELD_TIMEOUTS = 4;

    private final RaftCore core;
    private final Sender sender;
    private final Storage storage;
    private final RaftConfig config;
    private final ReplicaCondition condition;
    private final Runnable compact;
    private long floorIndex;
    private long askAtNanos;
    private long measureAtNanos;
    private long awaitedIndex; // the commit index when the floor last caught up
    private long awaitedSinceNanos;
    private volatile long freeBytes;
    private volatile long heldEntries; // 0 unless the floor is overdue

    /** @param compact takes a marker and drops the log up to the floor, without waiting for that */
    public WitnessRetention(
            RaftCore core,
            NodeParts parts,
            Sender sender,
            ReplicaCondition condition,
            Runnable compact,
            long nowNanos) {
        this.core = core;
        this.sender = sender;
        this.condition = condition;
        this.compact = compact;
        storage = parts.storage();
        config = parts.config();
        askAtNanos = nowNanos;
        measure(nowNanos);
    }

    /** Passes the witness's metrics to the visitor. Unlike the other methods, any thread may call it. */
    public void visit(MetricVisitor visitor) {
        visitor.gauge("raft_witness_free_bytes", "Free space of the witness's disk", Map.of(), (double) freeBytes);
        visitor.gauge("raft_witness_held_entries", "Entries kept for a member that is overdue, or 0", Map.of(), (double)
                heldEntries);
    }

    @Override
    public void poll(FeatureContext context) {
        long nowNanos = context.nowNanos();
        if (nowNanos - measureAtNanos >= 0) {
            measure(nowNanos);
        }
        Optional<NodeId> leader = core.leader().filter(id -> !id.equals(core.self()));
        if (leader.isPresent() && nowNanos - askAtNanos >= 0) {
            askAtNanos = nowNanos + config.electionTimeout().toNanos();
            sender.sendNodeMessage(
                    new WitnessFloor(core.currentTerm(), core.self(), leader.get(), WitnessFloor.QUESTION));
        }
        // A removed witness gets no more floors, but no more entries either.
        if (floorIndex >= awaitedIndex || leader.isEmpty() || !core.membership().contains(core.self())) {
            awaitedIndex = core.commitIndex();
            awaitedSinceNanos = nowNanos;
        }
        heldEntries = nowNanos - awaitedSinceNanos < patienceNanos()
                ? 0
                : core.commitIndex() - Math.max(floorIndex, core.baseIndex());
    }

    private void measure(long nowNanos) {
        measureAtNanos = nowNanos + config.heartbeatInterval().toNanos();
        freeBytes = storage.usableBytes();
        condition.setNearlyFull(freeBytes < HEADROOM_BYTES);
    }

    private long patienceNanos() {
        return Math.max(
                config.silenceThreshold().toNanos(),
                MIN_HELD_TIMEOUTS * config.electionTimeout().toNanos());
    }

    @Override
    public boolean admits(Message message, MessageHeader header, FeatureContext context) {
        if (!(message instanceof WitnessFloor reply)) {
            return true;
        }
        if (reply.index() != WitnessFloor.QUESTION && reply.term() == core.currentTerm()) {
            floorIndex = reply.index();
            context.step(new Input.FloorReached(floorIndex));
            // No commands may arrive that would reach the usual thresholds for a snapshot.
            if (freeBytes < HEADROOM_BYTES && floorIndex > core.baseIndex()) {
                compact.run();
            }
        }
        return false;
    }

    @Override
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        long held = heldEntries;
        if (held > 0) {
            problems.add(new Problem(
                    Kind.WITNESS,
                    "this witness must keep " + held
                            + " entries, because another member lacks them or the leader runs an earlier"
                            + " release; bring that member back or demote it before the disk fills"));
        }
        if (freeBytes < HEADROOM_BYTES) {
            problems.add(
                    new Problem(
                            Kind.DISK_FULL,
                            "this witness has less than " + (HEADROOM_BYTES >> 20)
                                    + " MiB of free space, so the leader refuses commands whenever a quorum needs the witness"));
        }
        return problems;
    }

    @Override
    public boolean isSteady() {
        return true;
    }

    @Override
    public boolean hasWork() {
        return false;
    }

    /** Sets no deadline, because each heartbeat causes a full cycle. */
    @Override
    public long earlierDeadline(long deadlineNanos) {
        return deadlineNanos;
    }
}
