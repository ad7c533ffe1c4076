package io.balsa.raft.testkit.host;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;

/** Measures and corrupts the files of a simulated host's store. */
final class HostFiles {

    private static final int SECTOR_BYTES = 512;

    private final SimulatedHost host;
    private final Disk disk;
    private final Draws draws;

    HostFiles(SimulatedHost host, Disk disk) {
        this.host = host;
        this.disk = disk;
        draws = host.cluster.draws;
    }

    long logBytes() {
        return segments().stream()
                .mapToLong(name -> withFile(disk, name, DiskFile::size))
                .sum();
    }

    long newestSegmentBytes() {
        List<String> names = segments();
        return names.isEmpty() ? 0 : withFile(disk, names.get(names.size() - 1), DiskFile::size);
    }

    /** Flips a bit of the log. Call it after a clean shutdown: otherwise a last batch without a commit record looks torn. */
    void flipLogBit() {
        expectLogLoss();
        // Favours early offsets, because the end of the segment may be unused.
        flip(disk, host.cluster.pick(segments()), size -> draws.logUniform(512, 511 + size) - 512);
    }

    /** Zeroes a written sector of the log, usually the last. Call it after a clean shutdown. */
    void loseLogSector() {
        expectLogLoss();
        List<String> written = segments().stream()
                .filter(name -> withFile(disk, name, HostFiles::writtenBytes) > 0)
                .toList();
        if (written.isEmpty()) {
            return;
        }
        boolean last = draws.chance(0.6);
        String name = last ? written.get(written.size() - 1) : host.cluster.pick(written);
        withFile(disk, name, file -> {
            long end = writtenBytes(file);
            int bytes = draws.nextBoolean() ? SECTOR_BYTES : 8 * SECTOR_BYTES;
            long offset = (last ? end - 1 : draws.nextLong(end)) / bytes * bytes;
            host.cluster.world.log(host, () -> "loses " + bytes + " bytes of " + name + " at " + offset);
            file.writeAll(ByteBuffer.allocate((int) Math.min(bytes, file.size() - offset)), offset);
            file.force();
            return offset;
        });
    }

    private static long writtenBytes(DiskFile file) throws IOException {
        ByteBuffer content = file.readAll(ByteBuffer.allocate((int) file.size()), 0);
        int end = content.capacity();
        while (end > 0 && content.array()[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private void expectLogLoss() {
        host.cluster.groups.stream()
                .filter(group -> group.hosts.contains(host))
                .forEach(group -> group.oracle.onCorrupted(host.member.id()));
    }

    /** Flips a bit of a group's newest snapshot. The host may be running. */
    FlippedBit flipSnapshotBit(SimulatedGroup group, OffsetChoice offsetChoice) {
        group.oracle.onCorrupted(host.member.id());
        Disk directory = disk.directory("group-" + group.id);
        List<String> snapshots = list(directory, ".snap");
        String name = snapshots.get(snapshots.size() - 1);
        return new FlippedBit(name, flip(directory, name, offsetChoice));
    }

    /** Flips the bit back, which stands for restoring the file from a copy. */
    void restoreSnapshot(SimulatedGroup group, FlippedBit bit) {
        flip(disk.directory("group-" + group.id), bit.file, size -> bit.offset);
    }

    private long flip(Disk directory, String name, OffsetChoice offsetChoice) {
        return withFile(directory, name, file -> {
            long offset = offsetChoice.within(file.size());
            host.cluster.world.log(host, () -> "has a flipped bit in " + name + " at " + offset);
            ByteBuffer oneByte = file.readAll(ByteBuffer.allocate(1), offset);
            file.writeAll(oneByte.put(0, (byte) (oneByte.get(0) ^ 1)), offset);
            file.force();
            return offset;
        });
    }

    private List<String> segments() {
        return list(disk, ".seg");
    }

    /** Lists the files with this suffix, oldest first. */
    private static List<String> list(Disk directory, String suffix) {
        try {
            return directory.list().stream()
                    .filter(name -> name.endsWith(suffix))
                    .sorted(Comparator.naturalOrder())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long withFile(Disk directory, String name, FileAction access) {
        try (DiskFile file = directory.open(name)) {
            return access.to(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private interface FileAction {
        long to(DiskFile file) throws IOException;
    }

    /** A flipped bit in a snapshot. */
    record FlippedBit(String file, long offset) {

        /** The header of a simulated group's snapshot takes one sector. */
        boolean isInHeader() {
            return offset < SECTOR_BYTES;
        }
    }

    interface OffsetChoice {
        long within(long sizeBytes);
    }
}
