package io.balsa.raft.cli.archive;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.remote.admin.LogPage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** Copies pages to the newest generation's log, and marks when that log has grown or is complete. Not thread-safe. */
final class Follower {

    private static final Duration MARK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration FRESH = Marks.TOLERANCE.dividedBy(2);

    /** The result of a poll. */
    enum Progress {
        CAUGHT_UP,
        /** The server had no more entries, although the cluster has. */
        TRAILING,
        /** The server has more entries. */
        BEHIND,
        GAP
    }

    final GenerationLog log;
    private final Archive archive;
    private final Source source;
    private final InstantSource clock;
    private Instant marked = Instant.EPOCH;
    private Instant previousPoll = Instant.EPOCH;
    private long previousReadIndex;

    Follower(GenerationLog log, Archive archive, Source source, InstantSource clock) {
        this.log = log;
        this.archive = archive;
        this.source = source;
        this.clock = clock;
    }

    Progress poll() throws IOException, CommandFailure {
        Instant asked = clock.instant();
        LogPage page = source.after(log.last(), log.lastChecksum());
        Succession.requireHistory(log.base.historyId(), page.historyId());
        if (page.status() == LogPage.Status.CONFLICT
                || page.readIndex() < log.last().index()) {
            throw archive.refuseRollback(log.last().index());
        }
        if (page.status() == LogPage.Status.GONE) {
            return Progress.GAP;
        }
        log.append(page.runs());
        Instant now = clock.instant();
        // Under load a server's log trails its read index, so a recent previous poll sets the goal.
        long goal = hasPassed(FRESH, previousPoll, now) ? page.readIndex() : previousReadIndex;
        previousPoll = asked;
        previousReadIndex = page.readIndex();
        boolean isCaughtUp = log.last().index() >= goal;
        if (!page.runs().isEmpty() || (isCaughtUp && hasPassed(MARK_INTERVAL, marked, now))) {
            log.sync();
            log.generation.marks().add(new Marks.Mark(now, log.last().index(), isCaughtUp));
            marked = isCaughtUp ? now : marked;
        }
        if (page.runBytes() >= LogPage.FULL_BYTES / 2) {
            return Progress.BEHIND;
        }
        if (!isCaughtUp) {
            source.preferAnother();
        }
        return isCaughtUp ? Progress.CAUGHT_UP : Progress.TRAILING;
    }

    /** Also true if the clock was set back, so that nothing waits for it to return. */
    static boolean hasPassed(Duration interval, Instant since, Instant now) {
        return now.isBefore(since) || Duration.between(since, now).compareTo(interval) >= 0;
    }
}
