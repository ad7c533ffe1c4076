package io.balsa.raft.cli.archive;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.replay.Replay;
import io.balsa.raft.storage.file.io.ReadOnlyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * What a restore takes from an archive.
 *
 * @param lastChecksum that of the backup's last entry, if it is known
 * @param logs the log after the backup, and those of all later generations, oldest first
 * @param index the last entry to restore; null for all
 * @param notes what the operator should know about the choice
 * @param markedIndex how far a restore of all entries must reach
 * @param doubt why nothing shows how far that is
 */
public record RecoveryPoint(
        Path backup,
        OptionalInt lastChecksum,
        List<Path> logs,
        @Nullable Long index,
        List<String> notes,
        long markedIndex,
        Optional<String> doubt) {

    public static RecoveryPoint ofBackup(Path file, @Nullable Long toIndex) {
        return new RecoveryPoint(file, OptionalInt.empty(), List.of(), toIndex, List.of(), 0, Optional.empty());
    }

    /** All entries of one generation, which must reach this index. */
    static RecoveryPoint ofAll(Path directory, Generation generation, long markedIndex) throws IOException {
        Path log = directory.resolve(generation.name()).resolve(Generation.LOG);
        Path backup = log.resolveSibling(Generation.BACKUP);
        return new RecoveryPoint(
                backup, generation.lastChecksum(), List.of(log), null, List.of(), markedIndex, Optional.empty());
    }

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
            Archive archive = Archive.reading(directory);
            List<Generation> all = archive.generations();
            List<String> notes = new ArrayList<>();
            Long index = toIndex;
            long markedIndex = 0;
            Optional<String> doubt = Optional.empty();
            if (toTime != null) {
                Marks.Mark mark = markAt(all, toTime);
                index = mark.index();
                notes.add("it has the state of " + mark.time() + ", at index " + index);
            } else if (toIndex == null && !all.isEmpty()) {
                for (Generation generation : all) {
                    markedIndex =
                            generation.marks().last().map(Marks.Mark::index).orElse(markedIndex);
                }
                List<Optional<Marks.Mark>> marks = all.getLast().timeline(/* isNewest= */ true);
                if (archive.hasLostNewest(all)) {
                    doubt = Optional.of("the generation after " + all.getLast().name() + " is missing");
                } else if (!marks.isEmpty() && marks.getLast().isEmpty()) {
                    doubt = Optional.of("the last marks of " + all.getLast().name() + " are corrupt or missing");
                }
                notes.add("the archive is known to be complete up to "
                        + marks.reversed().stream()
                                .flatMap(Optional::stream)
                                .filter(Marks.Mark::isComplete)
                                .map(mark -> mark.time().toString())
                                .findFirst()
                                .orElse("its newest backup"));
            }
            List<Generation> needed = all.subList(firstFor(all, index, notes), all.size());
            List<Path> logs = needed.stream()
                    .map(generation -> directory.resolve(generation.name()).resolve(Generation.LOG))
                    .toList();
            Path backup = logs.getFirst().resolveSibling(Generation.BACKUP);
            return new RecoveryPoint(backup, needed.getFirst().lastChecksum(), logs, index, notes, markedIndex, doubt);
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    /** Refuses a restore of all entries that ends at this index, if the archive had more or may have had. */
    public void requireComplete(long lastIndex) throws CommandFailure {
        if (lastIndex < markedIndex) {
            throw Replay.incompleteArchive(
                    "the entries end at " + lastIndex + ", but the archive's marks reach " + markedIndex, lastIndex);
        }
        if (doubt.isPresent()) {
            throw Replay.incompleteArchive(doubt.get(), lastIndex);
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
        Marks.Mark earliest = null;
        Marks.Mark before = null;
        boolean wasFollowing = false; // shortly before the time
        boolean hasLostMarks = false; // since the last one before the time
        int previous = all.isEmpty() ? 0 : all.getFirst().number();
        for (Generation generation : all) {
            hasLostMarks |= generation.number() > previous + 1; // a generation may be missing
            previous = generation.number();
            for (Optional<Marks.Mark> line : generation.timeline(generation.equals(all.getLast()))) {
                if (line.isEmpty()) {
                    hasLostMarks = true;
                    continue;
                }
                Marks.Mark mark = line.get();
                earliest = earliest == null && mark.isComplete() ? mark : earliest;
                boolean isLater = mark.time().isAfter(time);
                if (before != null
                        && wasFollowing
                        && !hasLostMarks
                        && (isLater || mark.time().isBefore(before.time()))) {
                    return before;
                } else if (!isLater) {
                    before = mark;
                    hasLostMarks = false;
                    wasFollowing = mark.isComplete()
                            ? !mark.time().plus(Marks.TOLERANCE).isBefore(time)
                            : wasFollowing;
                }
            }
        }
        if (before != null && wasFollowing && before.time().equals(time)) {
            return before;
        }
        String nearest = before != null
                ? "its last mark before that is index " + before.index() + " at " + before.time()
                : earliest != null ? "the earliest time that it can restore is " + earliest.time() : "it has no mark";
        throw new CommandFailure(
                (hasLostMarks ? "the archive has lost marks, and cannot show that it was" : "the archive was not")
                        + " following the cluster at " + time + "; " + nearest
                        + ". See 'archive check', and choose another time or --to-index");
    }

    private static CommandFailure unreadable(Path directory, IOException failure) {
        return new CommandFailure("cannot read " + directory + ": " + failure);
    }
}
