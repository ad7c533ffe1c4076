package io.balsa.raft.cli.replay;

import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.SkippedCommands;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The commands among a {@link Replay}'s entries that the old cluster skipped, and that the restored node must skip too (ADR 276). */
final class ReplayedSkips {

    private static final String KEEP_SETTING =
            "; if the old cluster skipped a command after the backup, start the node and"
                    + " every new member with that BALSA_SKIP_COMMAND, or they apply the command";

    private final Replay.Point backup;
    private SkippedCommands found = SkippedCommands.NONE;
    private boolean isSourceCorrupt;

    ReplayedSkips(Replay.Point backup) {
        this.backup = backup;
    }

    /** Adds the skips of a later state of the replayed log. A state lists all skips before it. */
    void addFrom(GroupState later) {
        found = found.logging(later.skips().all());
    }

    /** A source could not be read to its end. */
    void onCorruptSource() {
        isSourceCorrupt = true;
    }

    /** The skipped commands after the backup and up to the replay's end. */
    List<LogPosition> upTo(Replay.Point end) {
        return found.logged().stream()
                .filter(skip -> skip.index() > backup.last().index()
                        && skip.index() <= end.last().index())
                .toList();
    }

    /**
     * The entry that records the skips whose own records lie beyond the replay's end. It follows the forced membership, because the old
     * history has another entry at any position before that.
     */
    Optional<LogEntry> recordAfter(Replay.Point end, LogEntry forced) {
        if (end.group().skips().logged().containsAll(upTo(end))) {
            return Optional.empty();
        }
        LogPosition fork = forced.position();
        GroupState forked = end.group()
                .after(EntryRun.of(forced), fork.index(), end.last().term())
                .orElseThrow();
        return Optional.of(new LogEntry(
                new LogPosition(fork.index() + 1, fork.term()),
                EntryKind.SESSION,
                forked.withSkips(forked.skips().logging(upTo(end))).encode()));
    }

    List<String> summary(Replay.Point end) {
        List<Long> indexes = upTo(end).stream().map(LogPosition::index).toList();
        return indexes.isEmpty()
                ? List.of()
                : List.of("it skips the commands at " + indexes
                        + ", as the old cluster did, and needs no setting for that");
    }

    /** Says why a skip may be missing. */
    List<String> warnings(Replay.Point end) {
        List<String> lines = new ArrayList<>();
        if (end.last().equals(backup.last())) {
            return lines;
        }
        if (!LibraryFeature.LOGGED_SKIPS.isActiveAt(backup.group().levels().library())) {
            lines.add("below library level " + LibraryFeature.LOGGED_SKIPS.level() + ", the log does not record skips"
                    + KEEP_SETTING);
        }
        if (isSourceCorrupt) {
            lines.add("the corrupt part of the log may hold the record of a skip or a verdict" + KEEP_SETTING);
        }
        return lines;
    }
}
