package io.balsa.raft.cli.archive;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.replay.Replay;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.file.CorruptionException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decides what an archive does next: follow the log, take a backup, heal or prune. One thread calls {@link #step} in a loop. */
final class Archiver implements AutoCloseable {

    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
    private static final Duration LONGEST_RETRY = Duration.ofMinutes(5);
    private static final Duration CHORE_INTERVAL = Duration.ofMinutes(1);

    record Settings(Duration poll, Duration baseEvery, Duration keep, int segmentBytes) {}

    private record Download(Generation draft, CompletableFuture<?> done) {}

    private final Archive archive;
    private final Source source;
    private final Settings settings;
    private final InstantSource clock;
    private final Consumer<String> report;
    private @Nullable Follower follower;
    private @Nullable Download download;
    private boolean mustOpen = true;
    private boolean inGap;
    private Instant based = Instant.EPOCH;
    private Instant pruned = Instant.EPOCH;
    private Instant attempted = Instant.EPOCH;
    private Duration backoff = Duration.ZERO; // each attempt costs a server a snapshot
    private String problem = "";
    private Instant reported = Instant.EPOCH;

    Archiver(Archive archive, Source source, Settings settings, InstantSource clock, Consumer<String> report) {
        this.archive = archive;
        this.source = source;
        this.settings = settings;
        this.clock = clock;
        this.report = report;
    }

    /**
     * Does the next piece of work, and returns the pause before the next call.
     *
     * @throws CommandFailure if the archive cannot continue with this cluster
     */
    Duration step() throws CommandFailure {
        try {
            Duration pause = work();
            if (!problem.isEmpty() && follower != null && !inGap) {
                problem = "";
                report.accept("the archive follows the cluster again");
            }
            return pause;
        } catch (HttpCallException e) {
            complain("the archive is falling behind: " + e.getMessage());
        } catch (StorageFullException e) {
            complain("the archive's disk is full; add space or lower --keep: " + e.getMessage());
        } catch (IOException | StorageException e) {
            complain("the archive cannot be written: " + e.getMessage());
            close();
        }
        return FIRST_RETRY;
    }

    private Duration work() throws IOException, CommandFailure {
        if (mustOpen) {
            openNewest();
        }
        Follower.Progress progress;
        try {
            progress = follow();
        } catch (IOException | StorageException e) {
            prune(); // which may free the space that the write lacked
            throw e;
        }
        if (download != null) {
            finish(download);
        } else if (isBackupDue()) {
            attempted = clock.instant();
            backoff = Collections.min(List.of(backoff.multipliedBy(2).plus(FIRST_RETRY), LONGEST_RETRY));
            prune();
            Generation draft = archive.draft();
            download = new Download(draft, source.download(draft));
        } else if (progress == Follower.Progress.CAUGHT_UP && hasPassed(CHORE_INTERVAL, pruned)) {
            prune(); // only once the cluster is known to continue the archive
        }
        return progress == Follower.Progress.BEHIND ? Duration.ZERO : settings.poll;
    }

    /** Leaves no follower if there is no generation, or the newest one is corrupt. */
    private void openNewest() throws IOException, CommandFailure {
        Optional<String> refusal = archive.refusal();
        if (refusal.isPresent()) {
            throw new CommandFailure(refusal.get());
        }
        List<Generation> all = archive.generations();
        if (!all.isEmpty()) {
            Generation newest = all.getLast();
            try {
                open(newest, newest.backup().verified());
            } catch (IOException | CorruptionException e) {
                report.accept(
                        "GAP: " + newest.name() + " is corrupt, so a new generation begins: " + Replay.reasonOf(e));
            }
        }
        mustOpen = false;
    }

    private void open(Generation generation, Backup.Head base) throws IOException {
        generation.reopen();
        based = generation.marks().first().map(Marks.Mark::time).orElseGet(clock::instant);
        GenerationLog log = new GenerationLog(generation, base, settings.segmentBytes);
        if (log.last().index() < base.info().index()) {
            log.close();
            throw new IOException("its log is missing");
        }
        follower = new Follower(log, archive, source, clock);
        inGap = false;
    }

    private Follower.Progress follow() throws IOException, CommandFailure {
        Follower current = follower;
        if (current == null) {
            if (download == null && isBackupDue()) {
                source.after(
                        LogPosition.ZERO,
                        OptionalInt.empty()); // refuses servers whose log could never follow the backup
            }
            return Follower.Progress.GAP;
        }
        Follower.Progress progress = current.poll();
        if (progress == Follower.Progress.GAP && !inGap) {
            report.accept(
                    "GAP: no server has the entries after " + current.log.last().index() + "; taking a new backup");
        }
        inGap = progress == Follower.Progress.GAP;
        if (progress == Follower.Progress.CAUGHT_UP && !hasPassed(settings.baseEvery, based)) {
            backoff = Duration.ZERO;
        }
        return progress;
    }

    private boolean isBackupDue() {
        return (follower == null || inGap || hasPassed(settings.baseEvery, based)) && hasPassed(backoff, attempted);
    }

    /** The old log is followed during the download, and until it has reached the backup, so that generations overlap. */
    private void finish(Download pending) throws IOException, CommandFailure {
        if (!pending.done.isDone()) {
            return;
        }
        download = null;
        try {
            pending.done.join();
            Backup.Head base = pending.draft.backup().head();
            GenerationLog previous = follower == null ? null : follower.log;
            if (previous != null
                    && !inGap
                    && previous.last().index() < base.info().index()) {
                download = pending;
                return;
            }
            download = pending; // for another attempt if no server replies
            OptionalInt checksum = source.checksumOf(base.info().last());
            download = null;
            if (checksum.isPresent()) {
                pending.draft.recordLastChecksum(checksum.getAsInt());
            }
            mustOpen = true; // a publication that fails may still have happened
            new Succession(archive, settings.segmentBytes).publish(pending.draft, previous);
            close();
            open(pending.draft, base);
            mustOpen = false;
            report.accept(pending.draft.name() + " begins with a backup up to index "
                    + base.info().index());
            pending.draft.gap().ifPresent(gap -> report.accept("GAP: only that backup is known to cover " + gap));
        } catch (CompletionException e) {
            report.accept("the archive cannot take a backup: " + e.getMessage()
                    + "; if its own disk is full, add space or lower --keep");
        } finally {
            if (mustOpen) {
                close();
            }
            if (download == null && !pending.draft.isPublished()) {
                pending.draft.delete();
            }
        }
    }

    private void prune() throws IOException {
        if (download == null) {
            pruned = clock.instant();
            long kept = settings.keep.dividedBy(settings.baseEvery) + 1;
            archive.prune(follower == null ? Instant.MIN : pruned.minus(settings.keep), kept, report);
        }
    }

    /** Repeats a lasting problem once a minute. */
    private void complain(String line) {
        if (!line.equals(problem) || hasPassed(CHORE_INTERVAL, reported)) {
            problem = line;
            reported = clock.instant();
            report.accept(line);
        }
    }

    private boolean hasPassed(Duration interval, Instant since) {
        return Follower.hasPassed(interval, since, clock.instant());
    }

    /** Closes the log. A further step opens it again. */
    @Override
    public void close() {
        Follower closing = follower;
        follower = null;
        mustOpen = true;
        try {
            if (closing != null) {
                closing.log.close();
            }
        } catch (StorageException e) {
            report.accept(String.valueOf(e.getMessage()));
        }
    }
}
