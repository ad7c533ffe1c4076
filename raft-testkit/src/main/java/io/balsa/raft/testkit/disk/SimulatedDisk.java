package io.balsa.raft.testkit.disk;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.testkit.draws.Draws;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory disk on which a crash can lose, tear and reorder unsynced writes. It also simulates I/O errors and power
 * loss through {@link Faults}, a full disk, bit rot and bad blocks. Not thread-safe.
 *
 * <p>It starts as an existing, empty directory. Unlike a real disk it ignores thread interrupts and limits a file to 2
 * GiB.
 */
public final class SimulatedDisk implements Disk {

    /** What a crash does to unsynced writes. */
    public enum Crash {
        /** Only the process dies: writes stay in the page cache, still unsynced. */
        PROCESS_ONLY,
        /** All unsynced writes are lost. */
        LOSE_ALL,
        /** All writes survive. */
        KEEP_ALL,
        /** A prefix of the writes survives. */
        KEEP_PREFIX,
        /** A prefix survives, plus arbitrary sectors of the next write. */
        TEAR_SECTORS,
        /** A prefix survives, plus the next write up to an arbitrary byte. */
        TEAR_BYTES,
        /** Arbitrary sectors and directory changes survive. */
        KEEP_RANDOM,
        /** Like {@link #KEEP_RANDOM}, with garbage where a file was growing. */
        GARBAGE,
        /** Like {@link #GARBAGE}, but with old bytes of this or another file, especially a deleted one. */
        STALE
    }

    /** Injects failures and short reads and writes. */
    @FunctionalInterface
    public interface Faults {

        /** Nothing fails. */
        Faults NONE = (_, _) -> {};

        /**
         * Called before each operation; throws to fail it. A {@link PowerCut} also fails all later operations.
         *
         * @param file the file name, or "." for the directory
         * @throws IOException to fail the operation
         */
        void before(Operation operation, String file) throws IOException;

        /** How many bytes a read or write transfers, from 1 to {@code bytes}. */
        default int atMost(Operation operation, String file, int bytes) {
            return bytes;
        }
    }

    /** The operations that a fault may hit. */
    public enum Operation {
        /** A file or directory read. */
        READ,
        /** A write or a change of file size. */
        WRITE,
        /** A file sync. */
        FORCE,
        /** A change of directory entries. */
        RENAME,
        /** A directory sync. */
        SYNC_DIRECTORY
    }

    /**
     * A power loss during an operation. Once {@link Faults#before} throws it, every operation throws it until
     * {@link SimulatedDisk#crash} is called.
     */
    public static final class PowerCut extends Error {

        private static final long serialVersionUID = 1L;

        private final double completedFraction;

        /**
         * Cuts the power.
         *
         * @param completedFraction the fraction of a write that completes, 0 to 1; any other operation completes if this
         *     is at least 0.5
         */
        public PowerCut(double completedFraction) {
            super("the power is off");
            this.completedFraction = completedFraction;
        }
    }

    /**
     * The location of a flipped bit.
     *
     * @param file the file's name
     * @param offset the offset of the affected byte
     */
    public record Rot(String file, long offset) {}

    /** An operation on the disk. */
    public interface Step {
        void run() throws IOException;
    }

    /** The part of an operation that completes while the power fails. */
    interface PartialOperation {
        void runFraction(double fraction) throws IOException;
    }

    private static final int MAX_STALE_FILES = 8;

    private final String name;
    private final Faults faults;
    private final boolean honoursSyncs;
    private final List<SimulatedFile> dirtyFiles = new ArrayList<>(); // files that a crash may change
    private final List<DiskChange> pendingDirectoryChanges = new ArrayList<>(); // not durable yet, in order
    private final List<SimulatedFile> recentlyDeleted = new ArrayList<>();
    private final List<SimulatedFile> openFiles = new ArrayList<>(); // once for each open handle
    private final IdentityHashMap<SimulatedFile, Object> lockOwners = new IdentityHashMap<>();
    private final List<SimulatedFile> lockFiles = new ArrayList<>();
    private final Set<String> directories = new TreeSet<>(); // each ends in a slash
    private Map<String, SimulatedFile> names = new TreeMap<>();
    private final Map<String, SimulatedFile> durableNames = new TreeMap<>();
    private long incarnation; // incremented by each crash, which invalidates all open handles
    private boolean powerIsOff;
    private long nextChangeNumber;
    private long capacity = Long.MAX_VALUE;

    /** An empty disk. */
    public SimulatedDisk(String name, Faults faults) {
        this(name, faults, true);
    }

    private SimulatedDisk(String name, Faults faults, boolean honoursSyncs) {
        this.name = name;
        this.faults = faults;
        this.honoursSyncs = honoursSyncs;
    }

    /** An empty disk that ignores syncs, to verify that a durability test notices. */
    public static SimulatedDisk lying(String name, Faults faults) {
        return new SimulatedDisk(name, faults, /* honoursSyncs= */ false);
    }

    /**
     * Limits the total size of all files; unlimited by default. A write or allocation beyond the limit fills the
     * remaining space, then fails. Existing data stays.
     */
    public void capacity(long bytes) {
        capacity = bytes;
    }

    /**
     * A subdirectory, which must be {@linkplain Disk#createDirectory created} before use. It shares this disk's faults,
     * crashes and capacity, but its entries are synced separately. Links, injected faults and {@link Rot} refer to its
     * files by relative paths, such as {@code db/1.sst}.
     */
    @Override
    public Disk directory(String path) {
        return new SimulatedDirectory(this, path + "/");
    }

    private static String directoryOf(String file) {
        return file.substring(0, file.lastIndexOf('/') + 1);
    }

    private static boolean isIn(String prefix, String file) {
        return file.startsWith(prefix) && file.indexOf('/', prefix.length()) < 0;
    }

    void requireDirectory(String prefix) throws IOException {
        if (!prefix.isEmpty() && !directories.contains(prefix)) {
            throw new NoSuchFileException(prefix);
        }
    }

    /** The number of unsynced bytes that may still become durable. */
    public long unsyncedBytes() {
        return dirtyFiles.stream()
                .flatMap(file -> file.pending().stream())
                .mapToLong(DiskChange::length)
                .sum();
    }

    /** Bytes of all files, including deleted files that are still open. */
    public long usedBytes() {
        return Stream.concat(names.values().stream(), openFiles.stream())
                .distinct()
                .mapToLong(SimulatedFile::size)
                .sum();
    }

    /** What the {@linkplain #capacity capacity} leaves; {@link Long#MAX_VALUE} if there is no limit. */
    @Override
    public long usableBytes() {
        return capacity == Long.MAX_VALUE ? capacity : Math.max(0, capacity - usedBytes());
    }

    /**
     * Copies the synced data to a new disk, as a volume snapshot does. The copy has the same name and faults, no limit on its capacity
     * and no bad blocks. Starting a node on it later simulates a rollback.
     */
    public SimulatedDisk image() {
        SimulatedDisk image = new SimulatedDisk(name, faults, honoursSyncs);
        IdentityHashMap<SimulatedFile, SimulatedFile> copies = new IdentityHashMap<>(); // keeps hard links
        durableNames.forEach(
                (path, file) -> image.durableNames.put(path, copies.computeIfAbsent(file, SimulatedFile::durableCopy)));
        image.names.putAll(image.durableNames);
        image.directories.addAll(directories);
        return image;
    }

    /** Simulates a process or machine crash. The mode and the random source decide what survives. */
    public void crash(Crash mode, Draws draws) {
        incarnation++;
        lockOwners.clear();
        openFiles.clear();
        powerIsOff = false;
        if (mode == Crash.PROCESS_ONLY) {
            return;
        }
        List<DiskChange> pending = new ArrayList<>(pendingDirectoryChanges);
        dirtyFiles.forEach(file -> pending.addAll(file.pending()));
        pending.sort(Comparator.comparingLong(DiskChange::number));
        List<SimulatedFile> stale = new ArrayList<>(recentlyDeleted);
        stale.addAll(durableNames.values());
        stale.removeAll(lockFiles); // they have no blocks that could reappear
        new CrashedWrites(durableNames, stale, mode, draws).persistSurvivors(pending);
        dirtyFiles.forEach(SimulatedFile::revert);
        dirtyFiles.clear();
        pendingDirectoryChanges.clear();
        names = new TreeMap<>(durableNames);
    }

    /**
     * Simulates bit rot: flips one random durable bit.
     *
     * @return its location; empty if no file has contents
     */
    public Optional<Rot> rot(Draws draws) {
        return rot(draws, /* onlyWritten= */ false);
    }

    /**
     * Like {@link #rot}, but never hits the preallocated space after a file's synced data.
     *
     * @return its location; empty if nothing was written and synced
     */
    public Optional<Rot> rotWritten(Draws draws) {
        return rot(draws, /* onlyWritten= */ true);
    }

    /**
     * Makes the 4 KiB block with this byte unreadable. A write to only part of the block fails too, because the page cache must
     * read it first. Overwriting the whole block or truncating it away repairs the file.
     *
     * @throws IOException if the file is missing
     * @throws IllegalArgumentException if the file has no such byte
     */
    public void breakBlock(String file, long offset) throws IOException {
        SimulatedFile found = require(file);
        if (offset < 0 || offset >= found.size()) {
            throw new IllegalArgumentException(file + " has no byte " + offset);
        }
        found.badBlocks().add(offset);
    }

    private Optional<Rot> rot(Draws draws, boolean onlyWritten) {
        List<Map.Entry<String, SimulatedFile>> files = new ArrayList<>(durableNames.entrySet());
        files.removeIf(file -> file.getValue().corruptibleBytes(onlyWritten) == 0);
        if (files.isEmpty()) {
            return Optional.empty();
        }
        Map.Entry<String, SimulatedFile> hit = files.get(draws.nextInt(files.size()));
        int offset = draws.nextInt(hit.getValue().corruptibleBytes(onlyWritten));
        hit.getValue().flip(offset, draws.nextInt(Byte.SIZE));
        return Optional.of(new Rot(hit.getKey(), offset));
    }

    /** The current incarnation. A crash ends it and invalidates its handles. */
    long incarnation() {
        return incarnation;
    }

    void requirePowerOn() {
        if (powerIsOff) {
            throw new PowerCut(0);
        }
    }

    private SimulatedFile require(String file) throws IOException {
        requirePowerOn();
        SimulatedFile found = names.get(file);
        if (found == null) {
            throw new NoSuchFileException(file);
        }
        return found;
    }

    /**
     * Calls the fault injector before an operation. If the injector cuts the power, runs {@code partial} and then
     * throws.
     */
    void injectFault(Operation operation, String file, PartialOperation partial) throws IOException {
        requirePowerOn();
        try {
            faults.before(operation, file);
        } catch (PowerCut cut) {
            try {
                partial.runFraction(cut.completedFraction);
            } catch (IOException e) {
                cut.addSuppressed(e);
            }
            powerIsOff = true;
            throw cut;
        }
    }

    /** Performs an atomic operation. */
    void runAtomic(Operation operation, String file, Step step) throws IOException {
        injectFault(operation, file, fraction -> {
            if (fraction >= 0.5) {
                step.run();
            }
        });
        step.run();
    }

    int bytesToTransfer(Operation operation, String file, int bytes) {
        return Math.min(bytes, Math.max(1, faults.atMost(operation, file, bytes)));
    }

    static IOException noSpace() {
        return new IOException("No space left on device");
    }

    /** The size up to which the capacity lets a file grow, at most {@code size}. */
    long allowedSize(SimulatedFile file, long size) {
        if (capacity == Long.MAX_VALUE || size <= file.size()) {
            return size;
        }
        return Math.min(size, file.size() + Math.max(0, capacity - usedBytes()));
    }

    void write(SimulatedFile file, int position, byte[] bytes) {
        change(DiskChange.write(nextChangeNumber++, file, position, bytes));
    }

    void grow(SimulatedFile file, int size) {
        change(DiskChange.grow(nextChangeNumber++, file, size));
    }

    void truncate(SimulatedFile file, int size) {
        file.badBlocks().truncate(size);
        change(DiskChange.truncate(nextChangeNumber++, file, size));
    }

    private void change(DiskChange change) {
        if (change.file().isDurable()) {
            dirtyFiles.add(change.file());
        }
        change.file().change(change);
    }

    void force(SimulatedFile file) {
        if (honoursSyncs && !file.pending().isEmpty()) {
            file.force();
            if (file.isDurable()) {
                dirtyFiles.remove(file);
            }
        }
    }

    private void changeDirectory(SimulatedFile file, Optional<String> removed, Optional<String> added) {
        @Nullable SimulatedFile replaced = names.get(added.or(() -> removed).orElseThrow());
        DiskChange change = DiskChange.directoryChange(nextChangeNumber++, file, removed, added);
        change.applyToDirectory(names);
        pendingDirectoryChanges.add(change);
        if (replaced != null) {
            recentlyDeleted.add(replaced);
            if (recentlyDeleted.size() > MAX_STALE_FILES) {
                recentlyDeleted.removeFirst();
            }
        }
    }

    @Override
    public void createDirectory() {
        requirePowerOn();
    }

    /** Creates a directory and its parents. They are durable at once, because the real disk syncs each parent. */
    void createDirectory(String prefix) throws IOException {
        requirePowerOn();
        if (!prefix.isEmpty() && !directories.contains(prefix)) {
            String path = prefix.substring(0, prefix.length() - 1);
            createDirectory(directoryOf(path));
            runAtomic(Operation.RENAME, path, () -> {
                requireCreatable(path);
                directories.add(prefix);
            });
        }
    }

    /**
     * Deletes an empty directory. A directory with unsynced changes is kept, because a crash could restore a file in
     * it.
     */
    void deleteDirectory(String prefix) throws IOException {
        if (list(prefix).isEmpty()
                && pendingDirectoryChanges.stream()
                        .noneMatch(change -> change.name().startsWith(prefix))) {
            runAtomic(Operation.RENAME, prefix + ".", () -> directories.remove(prefix));
        }
    }

    @Override
    public Optional<Closeable> lock(String file) {
        requirePowerOn();
        SimulatedFile locked = names.computeIfAbsent(file, _ -> newLockFile());
        Object owner = new Object();
        if (lockOwners.putIfAbsent(locked, owner) != null) {
            return Optional.empty();
        }
        return Optional.of(() -> lockOwners.remove(locked, owner));
    }

    private SimulatedFile newLockFile() {
        SimulatedFile file = new SimulatedFile();
        lockFiles.add(file);
        return file;
    }

    @Override
    public Optional<Object> fileKey(String file) throws IOException {
        return Optional.of(require(file));
    }

    /** Lists the entries in a repeatable order. As on a real file system, the order is not alphabetical. */
    @Override
    public List<String> list() throws IOException {
        return list("");
    }

    List<String> list(String prefix) throws IOException {
        injectFault(Operation.READ, prefix + ".", _ -> {});
        requireDirectory(prefix);
        return Stream.concat(
                        names.keySet().stream(), directories.stream().map(path -> path.substring(0, path.length() - 1)))
                .filter(file -> isIn(prefix, file))
                .map(file -> file.substring(prefix.length()))
                .sorted(Comparator.comparingInt(file -> Integer.reverse(file.hashCode())))
                .toList();
    }

    @Override
    public DiskFile create(String file) throws IOException {
        SimulatedFile content = new SimulatedFile();
        runAtomic(Operation.RENAME, file, () -> {
            requireCreatable(file);
            changeDirectory(content, Optional.empty(), Optional.of(file));
        });
        return open(file);
    }

    private void requireCreatable(String file) throws IOException {
        requireDirectory(directoryOf(file));
        if (names.containsKey(file) || directories.contains(file + "/")) {
            throw new FileAlreadyExistsException(file);
        }
        if (capacity != Long.MAX_VALUE && usedBytes() >= capacity) {
            throw noSpace();
        }
    }

    @Override
    public boolean linkFrom(Path source, String file) throws IOException {
        return link(source.toString().replace(File.separatorChar, '/'), file);
    }

    @Override
    public boolean linkTo(String file, Path target) throws IOException {
        return link(file, target.toString().replace(File.separatorChar, '/'));
    }

    private boolean link(String source, String target) throws IOException {
        try {
            runAtomic(Operation.RENAME, target, () -> {
                SimulatedFile file = require(source);
                requireCreatable(target);
                changeDirectory(file, Optional.empty(), Optional.of(target));
            });
            return true;
        } catch (NoSuchFileException _) {
            return false; // a path that is not on this disk is on another file system
        }
    }

    @Override
    public DiskFile open(String file) throws IOException {
        SimulatedFile found = require(file);
        openFiles.add(found);
        return new SimulatedHandle(this, file, found);
    }

    void onClosed(SimulatedFile file) {
        openFiles.remove(file);
    }

    /** The number of handles and locks that are still open. */
    public int openHandles() {
        return openFiles.size() + lockOwners.size();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        runAtomic(Operation.RENAME, from, () -> {
            requireDirectory(directoryOf(to));
            if (!require(from).equals(names.get(to))) {
                changeDirectory(require(from), Optional.of(from), Optional.of(to));
            }
        });
    }

    @Override
    public void delete(String file) throws IOException {
        runAtomic(Operation.RENAME, file, () -> changeDirectory(require(file), Optional.of(file), Optional.empty()));
    }

    @Override
    public void syncDirectory() throws IOException {
        syncDirectory("");
    }

    void syncDirectory(String prefix) throws IOException {
        Predicate<String> inside = file -> isIn(prefix, file);
        runAtomic(Operation.SYNC_DIRECTORY, prefix + ".", () -> {
            requireDirectory(prefix);
            if (honoursSyncs && pendingDirectoryChanges.removeIf(change -> inside.test(change.name()))) {
                durableNames.keySet().removeIf(inside);
                names.keySet().stream().filter(inside).forEach(file -> durableNames.put(file, names.get(file)));
            }
        });
    }

    @Override
    public String toString() {
        return name;
    }
}
