package io.balsa.raft.cli.archive;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.storage.file.io.ReadOnlyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a restore takes from an archive.
 *
 * @param logs the log after the backup, and those of all later generations, oldest first
 * @param index the last entry to restore; null for all
 * @param notes what the operator should know about the choice
 */
public record RecoveryPoint(
        Path backup, List<Path> logs, @Nullable Long index, List<String> notes) {

    public static boolean isArchive(Path directory) throws CommandFailure {
        try {
            return Files.isDirectory(directory) && new Archive(new ReadOnlyDirectory(directory)).exists();
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    /** Chooses the newest intact backup that is old enough. At most one of the index and the time is given. */
    public static RecoveryPoint in(Path directory, @Nullable Long toIndex, @Nullable Instant toTime)
            throws CommandFailure {
        try {
            List<Generation> all = Archive.reading(directory).generations();
            List<String> notes = new ArrayList<>();
            Long index = toIndex;
            if (toTime != null) {
                Marks.Mark mark = markAt(all, toTime);
                index = mark.index();
                notes.add("it has the state of " + mark.time() + ", at index " + index);
            } else if (toIndex == null && !all.isEmpty()) {
                notes.add("the archive is known to be complete up to "
                        + all.get(all.size() - 1)
                                .marks()
                                .last()
                                .map(mark -> mark.time().toString())
                                .orElse("its newest backup"));
            }
            List<Path> needed = all.subList(firstFor(all, index, notes), all.size()).stream()
                    .map(generation -> directory.resolve(generation.name()))
                    .toList();
            List<Path> logs =
                    needed.stream().map(path -> path.resolve(Generation.LOG)).toList();
            return new RecoveryPoint(needed.get(0).resolve(Generation.BACKUP), logs, index, notes);
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    private static int firstFor(List<Generation> all, @Nullable Long index, List<String> notes) throws CommandFailure {
        for (int i = all.size() - 1; i >= 0; i--) {
            Backup backup = all.get(i).backup();
            try {
                if (index == null || backup.head().info().index() <= index) {
                    backup.verified();
                    return i;
                }
            } catch (IOException e) {
                notes.add("the backup of " + all.get(i).name() + " is unusable: " + e.getMessage());
            }
        }
        throw new CommandFailure("the archive has no intact backup"
                + (index == null ? "" : " at or before index " + index) + "; see 'archive check --verify'");
    }

    /**
     * The last mark that is not after the time. If the clock was set back near that time, the first pass counts. A time after the newest mark
     * is refused, because the archive may lack the writes before it.
     */
    static Marks.Mark markAt(List<Generation> all, Instant time) throws IOException, CommandFailure {
        Marks.Mark before = null;
        for (Generation generation : all) {
            for (Marks.Mark mark : generation.marks().all()) {
                boolean endsPass = before != null
                        && (mark.time().isAfter(time) || mark.time().isBefore(before.time()));
                if (before != null && endsPass && isClose(before, time)) {
                    return before;
                } else if (!mark.time().isAfter(time)) {
                    before = mark;
                }
            }
        }
        if (before != null && before.time().equals(time)) {
            return before;
        }
        throw new CommandFailure("the archive was not following the cluster at " + time + "; "
                + (before == null
                        ? "it has no mark before that"
                        : "its last mark before that is index " + before.index() + " at " + before.time())
                + ". See 'archive check', and choose another time or --to-index");
    }

    private static boolean isClose(Marks.Mark mark, Instant time) {
        return !mark.time().plus(Marks.TOLERANCE).isBefore(time);
    }

    private static CommandFailure unreadable(Path directory, IOException failure) {
        return new CommandFailure("cannot read " + directory + ": " + failure);
    }
}
