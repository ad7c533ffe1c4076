package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.health.CatchUpMonitor;
import io.balsa.raft.internal.runtime.pacing.LagLimits;
import io.balsa.raft.internal.runtime.state.Quarantine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Measures in time how far this replica is behind the group, whether its state machine, its disk or its link is the cause. A leader also
 * measures its followers' logs. The consensus thread polls; any thread reads.
 */
public final class LagMonitor implements FeatureTask {
    /** A replay of up to this many entries is treated like any other backlog. */
    private static final int SHORT_REPLAY = 64;

    /** A pause of the followers' disks often ends within this many thresholds. */
    private static final int STUCK_THRESHOLDS = 3;

    private final RaftCore core;
    private final ApplyAgent apply;
    private final CatchUpMonitor catchUp;
    private final MemberPublisher members;
    private final ReadProbe reads;
    private final Quarantine quarantine;
    private final Clock clock;
    private final LagLimits limits;
    private final long thresholdNanos;
    private final long recoveredIndex;
    private final IndexAges unapplied = new IndexAges();
    private final IndexAges unreplicated = new IndexAges();
    private long electedNanos;
    private boolean awaitedFirstCommit;
    private boolean stuck;
    private volatile boolean cannotCommit;

    /** @param thresholdNanos the delay of replication that health reports */
    public LagMonitor(
            RaftCore core,
            ApplyAgent apply,
            CatchUpMonitor catchUp,
            MemberPublisher members,
            ReadProbe reads,
            Quarantine quarantine,
            Clock clock,
            LagLimits limits,
            long thresholdNanos) {
        this.limits = limits;
        this.core = core;
        this.apply = apply;
        this.catchUp = catchUp;
        this.members = members;
        this.reads = reads;
        this.quarantine = quarantine;
        this.clock = clock;
        this.thresholdNanos = thresholdNanos;
        recoveredIndex = core.lastIndex();
    }

    /** How long the oldest unapplied entry has been known to be committed. */
    public long lagNanos() {
        long nowNanos = clock.nanoTime();
        return Math.max(
                unapplied.nanosSincePassed(apply.appliedIndex(), nowNanos),
                apply.pace().stalledNanos(apply.committed().commitIndex(), nowNanos));
    }

    boolean isLagging() {
        return lagNanos() >= limits.lagNanos();
    }

    boolean isFarBehind() {
        return lagNanos() >= limits.stallNanos();
    }

    /** Whether the applied index has risen within the limit for a stall, or the apply thread is at work, as in a long transaction. */
    boolean appliesEntries() {
        return apply.isBusyAt(apply.progress())
                || apply.pace().stalledNanos(apply.committed().commitIndex(), clock.nanoTime()) < limits.stallNanos();
    }

    /** Whether the log lacks what the leader had committed at their first contact. */
    boolean isCatchingUp(long commitIndex) {
        return commitIndex < catchUp.goal();
    }

    /** Whether this leader has had entries for the threshold, and has committed none. */
    boolean cannotCommit() {
        return cannotCommit;
    }

    /** Whether this leader has been unable to commit for so long that callers should get an unknown outcome. Consensus thread only. */
    public boolean isStuck() {
        return stuck;
    }

    /** Whether the node is still applying what was committed before it started. The time that this takes is unknown at first. */
    public boolean isReplaying() {
        return isReplaying(apply.committed().commitIndex());
    }

    boolean isReplaying(long commitIndex) {
        return Math.min(commitIndex, Math.max(recoveredIndex, catchUp.goal())) - apply.appliedIndex() > SHORT_REPLAY;
    }

    @Override
    public void poll(FeatureContext context) {
        unapplied.update(
                Math.max(core.commitIndex(), catchUp.leaderCommit()), apply.appliedIndex(), context.nowNanos());
        long replicatedIndex = core.lastIndex();
        List<PeerProgress> followers = members.followers();
        for (int i = 0; i < followers.size(); i++) {
            replicatedIndex = Math.min(replicatedIndex, followers.get(i).matchIndex());
        }
        unreplicated.update(core.lastIndex(), replicatedIndex, context.nowNanos());

        // A leader answers no read before it has committed an entry of its term.
        boolean awaitsFirstCommit =
                core.role() == RaftRole.LEADER && core.termAt(core.commitIndex()) != core.currentTerm();
        electedNanos = awaitedFirstCommit ? electedNanos : context.nowNanos();
        awaitedFirstCommit = awaitsFirstCommit;
        long stallNanos = Math.max(awaitsFirstCommit ? context.nowNanos() - electedNanos : 0, core.commitStallNanos());
        cannotCommit = stallNanos >= thresholdNanos;
        stuck = stallNanos / STUCK_THRESHOLDS >= thresholdNanos;
    }

    @Override
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        if (!quarantine.isImposed()) {
            whyBehind().ifPresent(sentence -> problems.add(new Problem(Kind.BEHIND, sentence)));
        }
        long publishedNanos = members.publishedNanos(); // read first, so that the progress is no older
        for (PeerProgress peer : members.followers()) {
            long nanos = unreplicated.nanosSincePassed(peer.matchIndex(), publishedNanos);
            if (nanos >= thresholdNanos && peer.silentNanos() < thresholdNanos) {
                problems.add(new Problem(
                        Kind.PEER_LAGS,
                        "node " + peer.id().value() + " lags by " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms"));
            }
        }
        return problems;
    }

    private Optional<String> whyBehind() {
        long nanos = lagNanos();
        if (nanos >= limits.stallNanos() || isReplaying()) {
            long entries = apply.committed().commitIndex() - apply.appliedIndex();
            return Optional.of("this server is about " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms behind: "
                    + (entries > 0
                            ? entries + " committed entries are not applied yet"
                            : "its log lacks committed entries; check its disk and its link to the leader"));
        }
        if (cannotCommit) {
            return Optional.of("this leader cannot commit its entries; check its followers' disks and links");
        }
        return reads.problem();
    }

    @Override
    public boolean isSteady() {
        return true;
    }

    @Override
    public boolean hasWork() {
        return false;
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        return deadlineNanos;
    }
}
