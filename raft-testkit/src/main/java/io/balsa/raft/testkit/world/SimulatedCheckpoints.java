package io.balsa.raft.testkit.world;

import io.balsa.raft.FileCapture;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Turns a state machine's stream snapshot into a set of files on the server's disk, like a database checkpoint. Each
 * incarnation has its own instance.
 *
 * <p>The stream is split into fixed-size files, which are numbered from its end. The stream ends in constant padding,
 * so most files are identical across snapshots and servers. The other files keep their names while their content
 * changes.
 */
public final class SimulatedCheckpoints {

    private static final String DIRECTORY = "checkpoint";
    private static final String LINK_NAME = "staged";
    private static final int FILE_BYTES = 1500;
    private static final int FORMAT_OFFSET_IN_IDENTITY_FILE = 8;

    private final String path;
    private final Disk directory;
    private final BooleanSupplier diskFull;
    private final Coverage coverage;
    private final Map<String, byte[]> written = new TreeMap<>();

    public SimulatedCheckpoints(SimulatedDisk disk, BooleanSupplier diskFull, Coverage coverage) {
        this(disk, DIRECTORY, diskFull, coverage);
    }

    /** Uses the given directory, so that several state machines can share a disk. */
    public SimulatedCheckpoints(SimulatedDisk disk, String path, BooleanSupplier diskFull, Coverage coverage) {
        this.path = path;
        directory = disk.directory(path);
        this.diskFull = diskFull;
        this.coverage = coverage;
    }

    /**
     * Whether the store holds a multi-file snapshot but still declares storage format 1, which has no such snapshots.
     * An older release would open that store, and delete the snapshot as corrupt.
     */
    public static boolean hasFilesInOldFormat(Disk store) {
        try {
            if (store.list().stream().noneMatch(name -> name.startsWith("file-"))) {
                return false;
            }
            try (DiskFile identity = store.open("identity")) {
                return identity.readAll(ByteBuffer.allocate(Integer.BYTES), FORMAT_OFFSET_IN_IDENTITY_FILE)
                                .getInt()
                        == 1;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    FileCapture capture(SnapshotWriter state) {
        return () -> {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            state.writeTo(out);
            byte[] bytes = out.toByteArray();
            int headBytes = bytes.length % FILE_BYTES;
            List<SnapshotFile> files = new ArrayList<>();
            files.add(SnapshotFile.copied("head", () -> new ByteArrayInputStream(bytes, 0, headBytes)));
            files.add(SnapshotFile.copied("empty", InputStream::nullInputStream));
            for (int offset = headBytes; offset < bytes.length; offset += FILE_BYTES) {
                files.add(writeImmutable(
                        (bytes.length - offset) / FILE_BYTES + ".sst",
                        Arrays.copyOfRange(bytes, offset, offset + FILE_BYTES)));
            }
            coverage.count(Counter.FILE_SETS_CAPTURED);
            return files;
        };
    }

    /** Writes the file without syncing it, which the contract of a capture allows. */
    private SnapshotFile writeImmutable(String name, byte[] content) throws IOException {
        if (!Arrays.equals(written.remove(name), content)) {
            deleteIfPresent(name);
            try (DiskFile file = directory.create(name)) {
                file.writeAll(ByteBuffer.wrap(content), 0);
            }
        }
        written.put(name, content);
        return SnapshotFile.immutable(Path.of(path, name), () -> new ByteArrayInputStream(content));
    }

    /** Concatenates the files to rebuild the original stream. */
    InputStream read(SnapshotFiles files) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            for (String name : files.names()) {
                // Do not link on a full disk: the link would fail, and a failed restore stops the node.
                boolean linked = name.endsWith(".sst") && !diskFull.getAsBoolean() && link(files, name);
                out.write(linked ? readLinked() : files.open(name).readAllBytes());
            }
        } catch (IOException e) {
            throw new StorageException("cannot restore the checkpoint", e);
        }
        coverage.count(Counter.FILE_SETS_RESTORED);
        return new ByteArrayInputStream(out.toByteArray());
    }

    private boolean link(SnapshotFiles files, String name) throws IOException {
        deleteIfPresent(LINK_NAME);
        return files.link(name, Path.of(path, LINK_NAME));
    }

    private byte[] readLinked() throws IOException {
        coverage.count(Counter.FILES_LINKED);
        try (DiskFile file = directory.open(LINK_NAME)) {
            return file.readAll(ByteBuffer.allocate((int) file.size()), 0).array();
        }
    }

    private void deleteIfPresent(String name) throws IOException {
        directory.createDirectory();
        if (directory.list().contains(name)) {
            directory.delete(name);
        }
    }
}
