package io.balsa.raft.testkit.world;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/** The writes to a disk's log since this object was created. It finds them by comparison, so it works for either log format. */
final class LogWrites {

    private final SimulatedDisk disk;
    private final SimulatedDisk before;

    LogWrites(SimulatedDisk disk) {
        this.disk = disk;
        before = disk.image();
    }

    /** Flips a bit in a byte that was written to the newest segment, if there is one. The server must be down. */
    void corruptOne(Draws draws) {
        try {
            List<String> segments = disk.list().stream()
                    .filter(name -> name.endsWith(".seg"))
                    .sorted()
                    .toList();
            String name = segments.get(segments.size() - 1);
            byte[] old = before.list().contains(name) ? read(before, name) : new byte[0];
            byte[] now = read(disk, name);
            int[] written = IntStream.range(0, now.length)
                    .filter(at -> now[at] != (at < old.length ? old[at] : 0))
                    .toArray();
            if (written.length > 0) {
                int at = written[draws.nextInt(written.length)];
                try (DiskFile file = disk.open(name)) {
                    file.writeAll(ByteBuffer.wrap(new byte[] {(byte) (now[at] ^ 1)}), at);
                    file.force();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] read(Disk from, String name) throws IOException {
        try (DiskFile file = from.open(name)) {
            return file.readAll(ByteBuffer.allocate((int) file.size()), 0).array();
        }
    }
}
