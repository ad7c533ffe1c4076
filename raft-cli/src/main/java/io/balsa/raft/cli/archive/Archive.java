package io.balsa.raft.cli.archive;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.io.ReadOnlyDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** A directory of numbered {@linkplain Generation generations} of one history. */
record Archive(Disk disk) {

    private static final String LOCK = "archive.lock";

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
        int newest = directories().stream()
                .mapToInt(generation -> Integer.parseInt(generation.name().replaceAll("\\D", "")))
                .max()
                .orElse(0);
        String name = String.format(Locale.ROOT, "generation-%09d", newest + 1);
        Generation draft = new Generation(name, disk.directory(name));
        draft.create();
        return draft;
    }

    /**
     * Deletes the generations before the newest intact one that reaches back to the horizon, and whatever a crash left unpublished. A
     * generation with a mark after the horizon stays, because a later one's clock may have been behind. No draft may be in use.
     */
    void prune(Instant horizon, Consumer<String> report) throws IOException {
        List<Generation> expired = new ArrayList<>();
        for (Generation generation : directories()) {
            if (!generation.isPublished()) {
                generation.delete();
                continue;
            }
            Marks marks = generation.marks();
            boolean reachesBack =
                    marks.first().stream().anyMatch(mark -> mark.time().isBefore(horizon));
            if (reachesBack && !expired.isEmpty() && hasIntactBackup(generation, report)) {
                for (Generation older : expired) {
                    older.delete();
                }
                expired.clear();
            }
            if (reachesBack
                    ? marks.last().orElseThrow().time().isBefore(horizon)
                    : marks.first().isEmpty()) {
                expired.add(generation);
            }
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
