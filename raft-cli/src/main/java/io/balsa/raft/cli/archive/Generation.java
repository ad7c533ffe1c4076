package io.balsa.raft.cli.archive;

import io.balsa.raft.storage.file.Disk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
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
    private static final Pattern ENTRY = Pattern.compile("entry-(\\p{XDigit}{8})");
    private static final Pattern CONTINUED = Pattern.compile("continued-(\\d{1,18})");

    /** Entries that no earlier generation is known to have. */
    record Gap(long from, long to) {
        @Override
        public String toString() {
            return "the entries " + from + " to " + to;
        }
    }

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
        } catch (NoSuchFileException _) {
            return false;
        } catch (AccessDeniedException _) {
            return true; // so that it is reported, and hides no other
        }
    }

    int number() {
        return Integer.parseInt(name.replaceAll("\\D", ""));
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

    Optional<Gap> gap() throws IOException {
        return named(GAP).map(range -> new Gap(Long.parseLong(range.group(1)), Long.parseLong(range.group(2))));
    }

    /** Records in a draft the checksum of its backup's last entry, which its log lacks. */
    void recordLastChecksum(int checksum) throws IOException {
        disk.create("entry-" + HexFormat.of().toHexDigits(checksum)).close();
    }

    OptionalInt lastChecksum() throws IOException {
        return named(ENTRY).stream()
                .mapToInt(name -> HexFormat.fromHexDigits(name.group(1)))
                .findFirst();
    }

    /** Records that a later generation is published, and how many marks this one has for good. */
    void recordSuccessor() throws IOException {
        disk.create("continued-" + marks().count()).close();
        disk.syncDirectory();
    }

    boolean hasSuccessor() throws IOException {
        return named(CONTINUED).isPresent();
    }

    /** Prepares the newest generation for more marks. An operator may have deleted its successor. */
    void reopen() throws IOException {
        marks().reopen();
        if (hasSuccessor()) {
            deleteFiles(disk, CONTINUED.asMatchPredicate());
        }
    }

    /**
     * The marks, with an empty one wherever some are lost.
     *
     * @param isNewest whether the last line may be torn, or still being written
     */
    List<Optional<Marks.Mark>> timeline(boolean isNewest) throws IOException {
        long recorded =
                named(CONTINUED).map(name -> Long.parseLong(name.group(1))).orElse(0L);
        List<Optional<Marks.Mark>> lines = new ArrayList<>(marks().lines());
        if (lines.size() < recorded) {
            lines.add(Optional.empty());
        } else if (isNewest
                && disk.list().contains(TIMES)
                && !lines.isEmpty()
                && lines.getLast().isEmpty()) {
            lines.removeLast();
        }
        return lines;
    }

    private Optional<Matcher> named(Pattern pattern) throws IOException {
        return disk.list().stream()
                .map(pattern::matcher)
                .filter(Matcher::matches)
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
        deleteFiles(disk, BACKUP::equals); // first, because a foreign file may stop the rest
        if (disk.list().contains(LOG)) {
            deleteFiles(disk.directory(LOG), _ -> true);
            disk.directory(LOG).deleteDirectory();
        }
        deleteFiles(disk, file -> !file.equals(UNPUBLISHED));
        deleteFiles(disk, _ -> true);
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
