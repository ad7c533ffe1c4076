package io.balsa.raft.internal.feature.history;

import io.balsa.raft.Levels;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.consensus.Pacer;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.snapshot.SnapshotAgent;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.shared.adapter.UnpausedTrial;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tries the change of level of a database or of tables before the leader appends the activation (ADR 127). A trial holds for one end of the log, so the
 * leader appends no command while a trial is open. An {@link UnpausedTrial} holds them only briefly. Runs on the consensus thread, unless noted.
 */
public final class LevelTrials {

    /** Long enough for the trial of a small database, and far shorter than a client's timeout. */
    private static final long BRIEF_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A trial of tables keeps the apply thread, and counts as progress. One that loops for ever must still end. */
    private static final long MAX_TABLE_TRIAL_SECONDS = 60;

    private final RaftCore core;
    private final Application application;
    private final ApplyAgent apply;
    private final SnapshotAgent background;
    private final Pacer pacer;
    private final Runnable wake;
    private volatile @Nullable Trial open;

    /** @param wake requests a full cycle */
    public LevelTrials(
            RaftCore core,
            Application application,
            ApplyAgent apply,
            SnapshotAgent background,
            Pacer pacer,
            Runnable wake) {
        this.core = core;
        this.application = application;
        this.apply = apply;
        this.background = background;
        this.pacer = pacer;
        this.wake = wake;
    }

    boolean areNeeded() {
        return application.wantsTrial();
    }

    /** Whether snapshots that succeed now could fail at these levels. A database's snapshots pass through no codec. */
    boolean needsSnapshot(Levels active, Levels next) {
        return LibraryFeature.EXACT_VALUES.isActiveAt(next.library())
                && !LibraryFeature.EXACT_VALUES.isActiveAt(active.library())
                && !application.isDatabase()
                && !application.isWitness();
    }

    /** Tries a snapshot at this library level, while commands go on (ADR 236). The future gets the snapshot's failure, if any. */
    CompletableFuture<Optional<Exception>> trySnapshot(int libraryLevel) {
        CompletableFuture<Optional<Exception>> outcome = new CompletableFuture<>();
        var _ = outcome.whenComplete((_, _) -> wake.run());
        CompletableFuture<Boolean> read = new CompletableFuture<>();
        var unusedToo = read.exceptionally(outcome::completeExceptionally);
        LongFunction<Boolean> start = _ -> {
            apply.trySnapshot(libraryLevel, outcome);
            return true;
        };
        long index = core.commitIndex();
        apply.reads().readAt(index, new PendingRead<>(start, read, () -> {}, index, false));
        return outcome;
    }

    boolean isOpen() {
        return open != null;
    }

    /** Starts or joins the trial of these levels. Returns the trial once it has ended. */
    Optional<Trial> await(GroupState current, Levels levels, long nowNanos) {
        Trial trial = open;
        if (trial == null || !trial.holdsFor(current)) {
            stop();
            trial = new Trial(current, levels, nowNanos);
            open = trial;
            pacer.pause(true);
            trial.start();
        }
        return trial.levels.equals(levels) && trial.outcome.isDone() ? Optional.of(trial) : Optional.empty();
    }

    /** Lets commands through again once a brief pause is over, or once no request waits to append the trial's levels. */
    void poll(Predicate<Levels> awaited, long nowNanos) {
        Trial trial = open;
        if (trial != null && !awaited.test(trial.levels)) {
            stop();
            pacer.pause(false);
        } else if (trial != null && trial.pausesBriefly() && nowNanos - trial.pauseEndNanos >= 0) {
            pacer.pause(false);
        } else if (trial != null) {
            trial.limitTables(nowNanos);
        }
    }

    long earlierDeadline(long otherNanos) {
        Trial trial = open;
        return trial != null && trial.pausesBriefly() && trial.pauseEndNanos - otherNanos < 0
                ? trial.pauseEndNanos
                : otherNanos;
    }

    /** Whether commands wait while the state machine tries a migration. */
    boolean holdsCommands() {
        Trial trial = open;
        return trial != null && trial.hasWork && !trial.outcome.isDone() && pacer.isPaused();
    }

    /** Abandons the open trial. Called by any thread. */
    void stop() {
        Trial trial = open;
        open = null;
        if (trial != null) {
            trial.outcome.cancel(false);
        }
    }

    /** One trial, of the state after the log's last entry. */
    final class Trial {

        private final long term = core.currentTerm();
        private final long index = core.lastIndex();
        private final GroupState current;
        private final Levels levels;
        private final CompletableFuture<Optional<Throwable>> outcome = new CompletableFuture<>();
        private final long pauseEndNanos;
        private long tablesStartNanos;
        private volatile boolean triesTables;
        private volatile boolean hasWork;
        private volatile boolean allowsCommands;

        private Trial(GroupState current, Levels levels, long nowNanos) {
            this.current = current;
            this.levels = levels;
            pauseEndNanos = nowNanos + BRIEF_PAUSE_NANOS;
            tablesStartNanos = nowNanos;
        }

        private void limitTables(long nowNanos) {
            if (!triesTables) {
                tablesStartNanos = nowNanos;
            } else if (nowNanos - tablesStartNanos >= TimeUnit.SECONDS.toNanos(MAX_TABLE_TRIAL_SECONDS)
                    && !outcome.isDone()) {
                end(Optional.of(new TimeoutException("levelChanged did not end within " + MAX_TABLE_TRIAL_SECONDS
                        + " seconds; fill a large table with batches of commands instead")));
            }
        }

        private boolean holdsFor(GroupState latest) {
            return term == core.currentTerm()
                    && (allowsCommands ? current.levels().equals(latest.levels()) : index == core.lastIndex());
        }

        private boolean pausesBriefly() {
            return allowsCommands && pacer.isPaused();
        }

        /** What the finished trial threw. */
        Optional<Throwable> failure() {
            return outcome.exceptionally(Optional::of).join();
        }

        private void start() {
            CompletableFuture<Boolean> read = new CompletableFuture<>();
            var _ = read.whenComplete((_, failure) -> {
                if (failure != null) {
                    end(Optional.of(failure));
                }
            });
            apply.reads().readAt(index, new PendingRead<>(_ -> prepare(), read, () -> {}, index, false));
        }

        /** Runs on the apply thread. */
        private boolean prepare() {
            if (outcome.isDone()) {
                return false;
            }
            int from = current.levels().application();
            if (!application.isDatabase()) {
                hasWork = true;
                triesTables = true;
                wake.run();
                application.tryLevel(
                        from,
                        current.valueFormat(),
                        levels,
                        this::onRowUsed); // an exception fails the read, and so the trial
                end(Optional.empty());
                return true;
            }
            application
                    .levelTrial(from, current.valueFormat(), levels)
                    .ifPresentOrElse(
                            trial -> {
                                hasWork = true;
                                allowsCommands = trial.allowsCommands();
                                wake.run();
                                background.runTrial(() -> runUntilAbandoned(trial.work()));
                            },
                            () -> end(Optional.empty()));
            return true;
        }

        private void runUntilAbandoned(Runnable work) {
            FutureTask<Boolean> task = new FutureTask<>(() -> run(work), true);
            var _ = outcome.whenComplete((_, abandoned) -> {
                if (abandoned != null) {
                    task.cancel(true);
                }
            });
            task.run();
            if (task.isCancelled()) {
                Thread.interrupted(); // the thread goes on to other work
            }
        }

        private void run(Runnable work) {
            try {
                work.run();
                end(Optional.empty());
            } catch (Throwable e) {
                end(Optional.of(e));
            }
        }

        private void onRowUsed() {
            if (outcome.isDone()) {
                throw new CancellationException("the trial was abandoned");
            }
            apply.reads().onProgress();
        }

        private void end(Optional<Throwable> failure) {
            outcome.complete(failure);
            wake.run();
        }
    }
}
