package io.balsa.raft.internal.feature.history;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.ProposalFilter;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.internal.runtime.state.Failures;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a skipped command skipped. A leader logs the skips that its state holds (ADR 275). A restored node compacts them out of its log
 * before it admits a member, which would reach the command before the record (ADR 276). Runs on the consensus thread.
 */
public final class SkipKeeper implements FeatureTask, ProposalFilter {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long SNAPSHOT_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RaftCore core;
    private final GroupLog log;
    private final GroupStateCoordinator coordinator;
    private final Failures failures;
    private final ApplyAgent apply;
    private final SnapshotPublisher snapshots;
    private final Runnable takeSnapshot;
    private long polledNanos;
    private long nextSnapshotNanos;

    public SkipKeeper(
            RaftCore core,
            GroupLog log,
            GroupStateCoordinator coordinator,
            Failures failures,
            ApplyAgent apply,
            SnapshotPublisher snapshots,
            Runnable takeSnapshot,
            long nowNanos) {
        this.core = core;
        this.log = log;
        this.coordinator = coordinator;
        this.failures = failures;
        this.apply = apply;
        this.snapshots = snapshots;
        this.takeSnapshot = takeSnapshot;
        polledNanos = nowNanos;
        nextSnapshotNanos = nowNanos;
    }

    @Override
    public void poll(FeatureContext context) {
        polledNanos = context.nowNanos();
        if (owesRecord()) {
            List<LogPosition> made = failures.skips().unlogged();
            coordinator.appendIfSettled(state -> state.withSkips(state.skips().logging(made)), context);
        }
        long replayed = replayedSkip();
        if (replayed == 0 || apply.appliedIndex() < replayed) {
            return;
        }
        if (snapshots.newestIndex() >= replayed) {
            context.step(new Input.SpaceNeeded()); // discards the trailing entries
            context.dispatch();
        } else if (polledNanos - nextSnapshotNanos >= 0) {
            nextSnapshotNanos = polledNanos + SNAPSHOT_RETRY_NANOS;
            takeSnapshot.run();
        }
    }

    private boolean owesRecord() {
        List<LogPosition> made = failures.skips().unlogged();
        return !made.isEmpty()
                && core.role() == RaftRole.LEADER
                && !log.latest().skips().logged().containsAll(made);
    }

    /** The last skip from before the restore that the log of a sole member still holds; 0 if there is none. */
    private long replayedSkip() {
        GroupState state = log.latest();
        // A log that begins at index 1 was not restored, and its state machine may take no snapshots.
        if (state.skips().isEmpty()
                || !state.history().isForked()
                || core.baseIndex() == 0
                || core.membership().members().size() > 1) {
            return 0;
        }
        List<History.Fork> forks = state.history().forks();
        long shared = forks.getLast().shared().index();
        return state.skips().all().stream()
                .mapToLong(LogPosition::index)
                .filter(index -> index > core.baseIndex() && index <= shared)
                .max()
                .orElse(0);
    }

    @Override
    public boolean blocksMembershipChanges() {
        return replayedSkip() > 0;
    }

    @Override
    public boolean isSteady() {
        return !owesRecord() && replayedSkip() == 0;
    }

    @Override
    public boolean hasWork() {
        return false;
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        long nextNanos = polledNanos + POLL_NANOS;
        return isSteady() || deadlineNanos - nextNanos < 0 ? deadlineNanos : nextNanos;
    }
}
