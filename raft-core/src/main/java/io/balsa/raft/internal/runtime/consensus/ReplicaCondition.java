package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.runtime.health.Impairment;
import io.balsa.raft.internal.runtime.health.Watchdog;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.runtime.state.Verdicts;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Says which {@link Impairment}s hold now, and answers a replica's three questions from that table. It reads the monitors when it is
 * asked, so that health still answers while the consensus thread hangs. On that thread it allocates nothing.
 */
public final class ReplicaCondition {

    private static final Impairment[] ALL = Impairment.values();

    private final RaftCore core;
    private final Watchdog watchdog;
    private final LagMonitor lag;
    private final ReadProbe reads;
    private final MemberPublisher members;
    private final Quarantine quarantine;
    private final Verdicts verdicts;
    private final BooleanSupplier behindStalledDisk;

    // What the core knew at the consensus thread's last question.
    private volatile boolean leads;
    private volatile boolean underRepair;
    private volatile boolean diskFull;
    private volatile long diskStallNanos;
    private volatile boolean nearlyFull;

    public ReplicaCondition(
            RaftCore core,
            Watchdog watchdog,
            LagMonitor lag,
            ReadProbe reads,
            MemberPublisher members,
            Quarantine quarantine,
            Verdicts verdicts,
            BooleanSupplier behindStalledDisk) {
        this.core = core;
        this.watchdog = watchdog;
        this.lag = lag;
        this.reads = reads;
        this.members = members;
        this.quarantine = quarantine;
        this.verdicts = verdicts;
        this.behindStalledDisk = behindStalledDisk;
        sampleCore();
    }

    /** Called by any thread, with the published commit index. */
    public boolean servesTraffic(long commitIndex) {
        return Arrays.stream(ALL)
                .noneMatch(row -> row.traffic() == Impairment.Traffic.REFUSED && holds(row, commitIndex));
    }

    /** Whether this replica could serve if it were given the leadership now (ADR 103). Consensus thread only. */
    public Readiness asSuccessor() {
        sampleCore();
        Readiness worst = Readiness.READY;
        for (int i = 0; !leads && i < ALL.length; i++) { // only a follower's readiness is ever used
            if (ALL[i].asSuccessor().compareTo(worst) > 0 && holds(ALL[i], core.commitIndex())) {
                worst = ALL[i].asSuccessor();
            }
        }
        // Only a full voter can judge, so a witness must be able to hand over to one that waits for a verdict.
        return worst == Readiness.BEHIND && verdicts.isPaused() && !verdicts.isStuck() ? Readiness.DRAINING : worst;
    }

    /** The first impairment for which a leader hands over; null if none holds. Consensus thread only. */
    public @Nullable Impairment reasonToHandOver() {
        for (Impairment row : ALL) {
            if (row.asLeader() == Impairment.Leader.HANDS_OVER && holds(row, core.commitIndex())) {
                return row;
            }
        }
        return null;
    }

    /** How long the disk has completed no write, once that exceeds {@code maxSyncDelay}; otherwise 0. Called by any thread. */
    public long diskStallNanos() {
        return diskStallNanos;
    }

    /** Records whether this witness has little space left. */
    public void setNearlyFull(boolean isNearlyFull) {
        nearlyFull = isNearlyFull;
    }

    /** Called at the end of each full cycle. */
    void sampleCore() {
        leads = core.role() == RaftRole.LEADER;
        underRepair = core.isUnderRepair();
        diskFull = core.isDiskFull();
        diskStallNanos = core.diskStallNanos();
    }

    private boolean holds(Impairment impairment, long commitIndex) {
        return switch (impairment) {
            case WITNESS -> core.isWitness();
            case WITNESS_NEARLY_FULL -> nearlyFull;
            case CONSENSUS_STALLED -> watchdog.isConsensusStalled();
            case APPLY_STALLED -> watchdog.isApplyThreadStalled();
            case LOAD_STALLED -> watchdog.isLoadThreadStalled();
            case RESTORING -> watchdog.isRestoring();
            case RESTORING_FOR_LONG -> watchdog.restoresForLong();
            case REBUILDING -> watchdog.isRebuilding();
            case LAGGING -> lag.isLagging();
            case FAR_BEHIND -> lag.isFarBehind() && !(leads && lag.appliesEntries());
            case REPLAYING -> lag.isReplaying(commitIndex);
            case CATCHING_UP -> lag.isCatchingUp(commitIndex);
            case READS_UNCONFIRMED -> reads.problem().isPresent();
            case CANNOT_COMMIT -> leads && lag.cannotCommit();
            case QUARANTINED -> quarantine.isImposed();
            case STUCK -> verdicts.isStuck();
            case UNDER_REPAIR -> underRepair;
            case STORE_LOST -> !leads && members.hasLostOwnStore(core.storeId());
            case DISK_FULL -> diskFull;
            case DISK_STALLED -> diskStallNanos > 0;
            case BEHIND_STALLED_DISK -> behindStalledDisk.getAsBoolean();
        };
    }
}
