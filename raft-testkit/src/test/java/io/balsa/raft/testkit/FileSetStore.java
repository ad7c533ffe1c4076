package io.balsa.raft.testkit;

import io.balsa.raft.FileCapture;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** A file storage and a database directory on one simulated disk. A file's content depends only on its size. */
final class FileSetStore {

    static final NodeIdentity IDENTITY = new NodeIdentity("files", NodeId.of(1), 7);
    static final Membership MEMBERS = Membership.ofVoters(List.of(Member.of(1, "local:1"), Member.of(2, "local:2")));

    final SimulatedDisk disk;
    final List<String> opened = new ArrayList<>();
    FileStorage storage;

    FileSetStore(SimulatedDisk.Faults faults) throws IOException {
        disk = new SimulatedDisk("disk", faults);
        disk.directory("db").createDirectory();
        storage = FileStorage.builder(disk).segmentBytes(4096).build();
        storage.open(IDENTITY, MEMBERS);
        storage.writeHardState(new HardState(1, Optional.of(NodeId.of(2))));
        for (int index = 1; index <= 5; index++) {
            storage.append(EntryRun.of(index, 1, EntryKind.COMMAND, List.of(content(2000))));
        }
        storage.sync();
    }

    StoredState restart(Consumer<Storage> beforeOpen) {
        disk.crash(SimulatedDisk.Crash.PROCESS_ONLY, new Draws(1));
        storage = FileStorage.builder(disk).segmentBytes(4096).build();
        beforeOpen.accept(storage);
        return storage.open(IDENTITY, MEMBERS);
    }

    StoredState restart() {
        return restart(unopened -> {});
    }

    static byte[] content(int size) {
        byte[] bytes = new byte[size];
        new SplittableRandom(size).nextBytes(bytes);
        return bytes;
    }

    /** Creates an unsynced, immutable database file, which a snapshot can hard-link. */
    SnapshotFile linked(String name, int size) throws IOException {
        try (DiskFile file = disk.create("db/" + name)) {
            file.writeAll(ByteBuffer.wrap(content(size)), 0);
        }
        return SnapshotFile.immutable(Path.of("db", name), () -> {
            opened.add(name);
            return new ByteArrayInputStream(bytesOf("db/" + name));
        });
    }

    static SnapshotFile copied(String name, int size) {
        return SnapshotFile.copied(name, () -> new ByteArrayInputStream(content(size)));
    }

    byte[] bytesOf(String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            return file.readAll(ByteBuffer.allocate((int) file.size()), 0).array();
        }
    }

    void flip(String name, int offset) throws IOException {
        try (DiskFile file = disk.open(name)) {
            file.writeAll(ByteBuffer.wrap(new byte[] {(byte) ~bytesOf(name)[offset]}), offset);
        }
    }

    int format() throws IOException {
        return ByteBuffer.wrap(bytesOf("identity")).getInt(8);
    }

    List<String> files(String prefix) throws IOException {
        return disk.list().stream().filter(name -> name.startsWith(prefix)).toList();
    }

    static byte[] stream(SnapshotFile... files) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        FileCapture capture = () -> List.of(files);
        capture.writeTo(out);
        return out.toByteArray();
    }

    static SnapshotInfo info(long index, byte[] stream) {
        CRC32C crc = new CRC32C();
        crc.update(stream);
        return new SnapshotInfo(new LogPosition(index, 1), 0, MEMBERS, stream.length, (int) crc.getValue());
    }

    SnapshotInfo take(long index, SnapshotFile... files) throws IOException {
        try (SnapshotSink sink = storage.beginSnapshot(new LogPosition(index, 1), 0, MEMBERS)) {
            sink.writeFiles(List.of(files), () -> {});
            return sink.commit();
        }
    }

    /**
     * Receives a snapshot in chunks up to the offset {@code end}, and commits it if it is complete. Returns the number
     * of bytes that a leader would have sent.
     */
    long receive(SnapshotInfo info, byte[] stream, int chunkBytes, int end) {
        long sent = 0;
        try (SnapshotSink sink = storage.receiveSnapshot(info)) {
            while (sink.position() < end) {
                int length = (int) Math.min(chunkBytes, end - sink.position());
                sink.write(ByteBuffer.wrap(stream, (int) sink.position(), length));
                sent += length;
            }
            if (end == stream.length) {
                sink.commit();
            }
        }
        return sent;
    }

    long receive(long index, byte[] stream, int chunkBytes) {
        return receive(info(index, stream), stream, chunkBytes, stream.length);
    }

    SnapshotSource open(long index) {
        return storage.openSnapshot(new LogPosition(index, 1)).orElseThrow();
    }

    ByteBuffer read(long index) {
        return read(open(index));
    }

    static ByteBuffer read(SnapshotSource source) {
        try (source) {
            ByteBuffer bytes = ByteBuffer.allocate((int) source.info().sizeBytes());
            source.read(0, bytes);
            return bytes.flip();
        }
    }
}
