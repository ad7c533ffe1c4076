package io.balsa.raft.cli.backup;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.scan.Coverage;
import io.balsa.raft.internal.shared.io.FileAccess;
import io.balsa.raft.remote.admin.json.StrictJson;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.text.DataPath;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files of a backup of all groups. Each appears under its name only when it is whole and synced, the manifest last. */
final class BackupDirectory {

    private static final String MANIFEST = "manifest.jsonl";
    private static final String MARKER = "incomplete.json";
    private static final String LOCK = "lock";
    private static final String PART = ".part";
    private static final Set<String> HARMLESS = Set.of(LOCK, MARKER + PART, "lost+found");
    private static final Pattern GROUP_FILE = Pattern.compile("group-(0|[1-9]\\d{0,9})\\.snap");
    private static final int BATCH_GROUPS = 16_384;

    private final Path path;
    private final NioDisk disk;

    /** The work on one group's file. */
    interface GroupAction {
        void run(int group) throws IOException;
    }

    BackupDirectory(Path path) {
        this.path = path;
        disk = new NioDisk(path);
    }

    static String fileName(int group) {
        return "group-" + group + ".snap";
    }

    Path file(int group) {
        return path.resolve(fileName(group));
    }

    Path manifest() {
        return path.resolve(MANIFEST);
    }

    /** Creates the directory if needed, and locks it. Refuses one that holds anything but an incomplete backup. */
    Closeable claim() throws IOException, CommandFailure {
        if (Files.exists(path) && !Files.isDirectory(path)) {
            throw new CommandFailure(ExitCode.USAGE, path + " is not a directory, which --all-groups needs");
        }
        if (!Files.exists(path.resolve(MARKER))) {
            DataPath.check("the directory", path);
        }
        disk.createDirectory();
        requireUsable();
        Closeable lock = disk.lock(LOCK).orElseThrow(() -> new CommandFailure("another backup is writing to " + path));
        try {
            requireUsable(); // another backup may have finished meanwhile
            deletePartialFiles();
            return lock;
        } catch (IOException | CommandFailure e) {
            lock.close();
            throw e;
        }
    }

    private void requireUsable() throws IOException, CommandFailure {
        if (Files.exists(manifest())) {
            throw new CommandFailure(
                    path + " already holds a complete backup, written at " + Files.getLastModifiedTime(manifest())
                            + "; nothing was backed up now. Give each backup a new directory");
        }
        if (!Files.exists(path.resolve(MARKER))) {
            try (DirectoryStream<Path> others = Files.newDirectoryStream(
                    path, file -> !HARMLESS.contains(file.getFileName().toString()))) {
                if (others.iterator().hasNext()) {
                    throw new CommandFailure(path + " is neither empty nor an incomplete backup");
                }
            }
        }
    }

    private void deletePartialFiles() throws IOException {
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(path, "backup-*" + PART)) {
            for (Path part : parts) {
                Files.delete(part);
            }
        }
    }

    /** The origin of the incomplete backup here, if there is one. */
    Optional<Origin> readMarker() throws CommandFailure {
        Path marker = path.resolve(MARKER);
        return Files.exists(marker) ? Optional.of(readOrigin(marker)) : Optional.empty();
    }

    /** Reads the first line of the marker or the manifest. */
    static Origin readOrigin(Path file) throws CommandFailure {
        try (BufferedReader in = Manifest.reader(file)) {
            return Origin.parse(Objects.requireNonNullElse(Manifest.readLine(in), ""));
        } catch (IOException e) {
            throw new CommandFailure("cannot use " + file + ": " + e.getMessage());
        }
    }

    void writeMarker(Origin origin) throws IOException {
        try (FileChannel file = createPart(MARKER)) {
            Channels.newOutputStream(file)
                    .write((StrictJson.line(origin.json()) + "\n").getBytes(StandardCharsets.UTF_8));
            file.force(true);
        }
        publish(MARKER);
    }

    /** Lists all files in the manifest, which completes the backup. Returns the writer, for its totals. */
    Manifest.Writer complete(Origin origin, Instant finished, Coverage coverage) throws IOException {
        Manifest.Writer manifest;
        try (FileChannel file = createPart(MANIFEST)) {
            OutputStream out = new BufferedOutputStream(Channels.newOutputStream(file));
            manifest = new Manifest.Writer(out, origin, finished, coverage.hosts(), coverage.withoutHosts());
            forEachGroup(group -> manifest.add(group, GroupFile.read(file(group))));
            manifest.finish();
            file.force(true);
        }
        publish(MANIFEST);
        Files.delete(path.resolve(MARKER));
        return manifest;
    }

    /** Call this once the backup is complete and the lock is released. */
    void deleteLock() throws IOException {
        Files.deleteIfExists(path.resolve(LOCK));
    }

    private FileChannel createPart(String name) throws IOException {
        return FileAccess.PRIVATE.open(
                path.resolve(name + PART),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE);
    }

    private void publish(String name) throws IOException {
        Files.move(path.resolve(name + PART), path.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        disk.syncDirectory();
    }

    /** Throws if a download failed because of this directory, since all further ones would fail too. */
    void requireWritable(String downloadError) throws IOException {
        IOException failure = new IOException(downloadError);
        if (disk.isFull(failure)) {
            throw failure;
        }
        Files.delete(Files.createTempFile(path, "backup-", PART));
    }

    int countGroups() throws IOException {
        int[] count = {0};
        forEachGroup(_ -> count[0]++);
        return count[0];
    }

    /** Visits the groups that have a file, in order. It sorts them in batches, which bounds the memory. */
    void forEachGroup(GroupAction action) throws IOException {
        for (NavigableSet<Integer> batch = groupsAfter(-1); !batch.isEmpty(); batch = groupsAfter(batch.last())) {
            for (int group : batch) {
                action.run(group);
            }
        }
    }

    private NavigableSet<Integer> groupsAfter(int last) throws IOException {
        NavigableSet<Integer> batch = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path)) {
            for (Path file : files) {
                Matcher name = GROUP_FILE.matcher(file.getFileName().toString());
                long group = name.matches() ? Long.parseLong(name.group(1)) : -1;
                if (group > last && group <= Integer.MAX_VALUE) {
                    batch.add((int) group);
                }
                if (batch.size() > BATCH_GROUPS) {
                    batch.pollLast();
                }
            }
        }
        return batch;
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
