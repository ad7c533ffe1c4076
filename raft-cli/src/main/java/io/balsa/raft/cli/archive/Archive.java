package io.balsa.raft.cli.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.replay.Replay;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.io.ReadOnlyDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/** A directory of numbered {@linkplain Generation generations} of one history. */
record Archive(Disk disk) {

    private static final String LOCK = "archive.lock";
    private static final String INTERVAL = "base-every";
    private static final String REFUSAL = "rolled-back";

    /** An archive that is only read, which needs no write permission. */
    static Archive reading(Path directory) throws IOException, CommandFailure {
        Archive archive = new Archive(new ReadOnlyDirectory(directory));
        if (!Files.isDirectory(directory) || !archive.exists()) {
            throw new CommandFailure("there is no archive in " + directory);
        }
        return archive;
    }

    boolean exists() throws IOException {
        return disk.list().contains(LOCK) || !directories().isEmpty();
    }

    /** Creates the archive if it is missing, and keeps other writers out until the result is closed. */
    Closeable lock() throws IOException, CommandFailure {
        disk.createDirectory();
        if (!exists() && !disk.list().stream().allMatch("lost+found"::equals)) {
            throw new CommandFailure(disk + " is neither empty nor an archive");
        }
        return disk.lock(LOCK).orElseThrow(() -> new CommandFailure("another process writes the archive in " + disk));
    }

    /** Stores the time between backups, so that a check can tell when one is overdue. */
    void recordInterval(Duration baseEvery) throws IOException {
        if (disk.list().contains(INTERVAL + ".tmp")) {
            disk.delete(INTERVAL + ".tmp");
        }
        try (DiskFile out = disk.create(INTERVAL + ".tmp")) {
            out.writeAll(UTF_8.encode(baseEvery + "\n"), 0);
            out.force();
        }
        disk.rename(INTERVAL + ".tmp", INTERVAL);
        disk.syncDirectory();
    }

    /** Empty in an archive of release 9. */
    Optional<Duration> interval() throws IOException {
        if (!disk.list().contains(INTERVAL)) {
            return Optional.empty();
        }
        try (DiskFile in = disk.open(INTERVAL)) {
            return Optional.of(Duration.parse(UTF_8.decode(in.readAll(ByteBuffer.allocate(64), 0))
                    .toString()
                    .strip()));
        } catch (DateTimeParseException e) {
            throw new IOException(
                    "the file " + INTERVAL + " is corrupt; restart the archive, which writes it again", e);
        }
    }

    /** Remembers the rollback, because the cluster's new entries may hide it from a later start. */
    CommandFailure refuseRollback(long lastIndex) {
        String refusal = rollbackAdvice(", up to " + lastIndex);
        try {
            disk.create(REFUSAL).close();
            disk.syncDirectory();
        } catch (IOException e) {
            refusal += ". Do not start this archive again, because it cannot record this: " + Replay.reasonOf(e);
        }
        return new CommandFailure(refusal);
    }

    /** Why this archive must not follow its cluster any more. */
    Optional<String> refusal() throws IOException {
        return disk.list().contains(REFUSAL) ? Optional.of(rollbackAdvice("")) : Optional.empty();
    }

    private static String rollbackAdvice(String extent) {
        return "the cluster has lost committed entries that the archive holds" + extent
                + "; keep this archive, which may be their last copy, and run 'doctor'. Then restore from it, or archive into a new"
                + " directory. If the cluster has its former disks back, delete the file '" + REFUSAL
                + "' in the archive";
    }

    /** Whether a generation that was published after the newest of these is gone, as in a copy that was interrupted. */
    boolean hasLostNewest(List<Generation> listed) throws IOException {
        return !listed.isEmpty()
                && listed.getLast().hasSuccessor()
                && generations()
                        .getLast()
                        .name()
                        .equals(listed.getLast().name()); // a running archive may have moved on
    }

    /** The published generations, oldest first. */
    List<Generation> generations() throws IOException {
        List<Generation> published = new ArrayList<>();
        for (Generation generation : directories()) {
            if (generation.isPublished()) {
                published.add(generation);
            }
        }
        return published;
    }

    private List<Generation> directories() throws IOException {
        return disk.list().stream()
                .filter(name -> name.matches("generation-\\d{9}"))
                .sorted()
                .map(name -> new Generation(name, disk.directory(name)))
                .toList();
    }

    /** Creates the next generation, which stays invisible until it is published. */
    Generation draft() throws IOException {
        int newest = directories().stream().mapToInt(Generation::number).max().orElse(0);
        String name = String.format(Locale.ROOT, "generation-%09d", newest + 1);
        Generation draft = new Generation(name, disk.directory(name));
        draft.create();
        return draft;
    }

    /**
     * Deletes the generations before the newest intact one that reaches back to the horizon, and whatever a crash left unpublished. A
     * generation with a mark after the horizon stays, because a later one's clock may have been behind. No draft may be in use.
     *
     * @param kept how many of the newest generations stay in any case, because this clock may be ahead
     */
    void prune(Instant horizon, long kept, Consumer<String> report) throws IOException {
        List<Generation> published = generations();
        for (Generation generation : directories()) {
            if (!generation.isPublished()) {
                delete(generation, "the remains of " + generation.name(), report);
            }
        }
        List<Generation> expired = new ArrayList<>();
        for (Generation generation :
                published.subList(0, Math.clamp(published.size() - kept + 1, 0, published.size()))) {
            Optional<Marks.Mark> first;
            Optional<Marks.Mark> last;
            try {
                first = generation.marks().first();
                last = generation.marks().last();
            } catch (IOException e) {
                report.accept(generation.name() + " stays, because its age is unknown: " + Replay.reasonOf(e));
                continue;
            }
            boolean reachesBack = first.stream().anyMatch(mark -> mark.time().isBefore(horizon));
            if (reachesBack && !expired.isEmpty() && hasIntactBackup(generation, report)) {
                expired.forEach(older -> delete(older, older.name() + ", which is older than --keep", report));
                expired.clear();
            }
            if (reachesBack ? last.orElseThrow().time().isBefore(horizon) : first.isEmpty()) {
                expired.add(generation);
            }
        }
    }

    private static void delete(Generation generation, String what, Consumer<String> report) {
        try {
            generation.delete();
            report.accept("deleted " + what);
        } catch (IOException e) {
            report.accept("cannot delete " + generation.name() + ", so remove it by hand: " + e);
        }
    }

    private static boolean hasIntactBackup(Generation generation, Consumer<String> report) {
        try {
            var _ = generation.backup().verified();
            return true;
        } catch (IOException e) {
            report.accept("the backup of " + generation.name() + " is unusable, so the generation before it stays: "
                    + e.getMessage());
            return false;
        }
    }
}
