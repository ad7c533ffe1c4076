package io.balsa.raft.cli.archive;

import io.balsa.raft.storage.file.Disk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A backup, the log after it, and time marks. The file of the marks is named {@code unpublished} while the generation is being written or
 * deleted, so it appears and disappears by one rename.
 */
record Generation(String name, Disk disk) {

    static final String BACKUP = "base.backup";
    static final String LOG = "log";
    static final String TIMES = "times";
    private static final String UNPUBLISHED = "unpublished";
    private static final Pattern GAP = Pattern.compile("gap-(\\d+)-(\\d+)");

    void create() throws IOException {
        disk.createDirectory();
        disk.create(UNPUBLISHED).close();
        disk.syncDirectory();
    }

    /** Makes a draft visible. Its backup and its log must be synced. */
    void publish() throws IOException {
        disk.syncDirectory();
        disk.rename(UNPUBLISHED, TIMES);
        disk.syncDirectory();
    }

    boolean isPublished() throws IOException {
        try {
            List<String> files = disk.list();
            return !files.isEmpty() && !files.contains(UNPUBLISHED);
        } catch (NoSuchFileException pruned) {
            return false;
        }
    }

    Backup backup() {
        return new Backup(disk, BACKUP);
    }

    Marks marks() {
        return new Marks(disk, TIMES);
    }

    /** Records in a draft that no earlier generation is known to have these entries. */
    void recordGap(long from, long to) throws IOException {
        disk.create("gap-" + from + "-" + to).close();
    }

    /** The entries that are missing before this generation, in words. */
    Optional<String> gap() throws IOException {
        return disk.list().stream()
                .map(GAP::matcher)
                .filter(Matcher::matches)
                .map(range -> "the entries " + range.group(1) + " to " + range.group(2))
                .findFirst();
    }

    /** Needs no free space, and can be repeated after a crash. */
    void delete() throws IOException {
        if (disk.list().contains(TIMES)) {
            disk.rename(TIMES, UNPUBLISHED);
        } else if (isPublished()) {
            disk.create(UNPUBLISHED).close();
        }
        disk.syncDirectory();
        if (disk.list().contains(LOG)) {
            deleteFiles(disk.directory(LOG), file -> true);
            disk.directory(LOG).deleteDirectory();
        }
        deleteFiles(disk, file -> !file.equals(UNPUBLISHED));
        deleteFiles(disk, file -> true);
        disk.deleteDirectory();
    }

    private static void deleteFiles(Disk directory, Predicate<String> chosen) throws IOException {
        for (String file : directory.list()) {
            if (chosen.test(file)) {
                directory.delete(file);
            }
        }
        directory.syncDirectory();
    }
}
