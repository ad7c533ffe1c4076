package io.balsa.raft.fuzzing;

import static io.balsa.raft.fuzzing.Samples.IDENTITY;
import static io.balsa.raft.fuzzing.Samples.MEMBERSHIP;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.cli.backup.BackupTargets;
import io.balsa.raft.coordination.CoordinationTargets;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent.Captured;
import io.balsa.raft.internal.runtime.state.HashWindow;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.RollingHash;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.internal.shared.session.SessionTable;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** The parsers of snapshots, manifests and exports. */
final class SnapshotTargets {

    private static final int HASH_INTERVAL = 16;
    private static final int CHUNK_BYTES = 50;

    /** A session's result is allocated before it is read, up to its limit. */
    private static final long SESSION_BYTES = 2L * SessionLimits.STANDARD.maxResultBytes();

    private SnapshotTargets() {}

    static List<Target<?>> all() {
        return List.of(
                Target.ofStream("snapshot-content", SnapshotTargets::readContent)
                        .throwing(IOException.class)
                        .allocating(SESSION_BYTES)
                        .checksummedBy(SnapshotTargets::putManifestChecksum)
                        .seededWith(Stream.of(false, true)
                                .map(deflated -> Bytes.written(out ->
                                        SnapshotContent.write(out, deflated, sections(), state -> state.write(1)))))
                        .seededWith(fileSet(libraryAndFiles())),
                Target.ofStream("sessions", in -> SessionTable.readFrom(in))
                        .throwing(IOException.class)
                        .allocating(SESSION_BYTES)
                        .roundTrip(table -> Bytes.written(table.capture()::writeTo))
                        .seededWith(Bytes.written(Samples.sessions().capture()::writeTo)),
                Target.ofStream("hash-window", in -> HashWindow.readFrom(in, HASH_INTERVAL))
                        .throwing(IOException.class)
                        .roundTrip(window -> Bytes.written(window::writeTo))
                        .checking((input, window) -> window.span())
                        .seededWith(hashes()),
                Target.ofStream("file-manifest", FileManifest::read)
                        .throwing(IOException.class)
                        .checksummedBy(SnapshotTargets::putManifestChecksum)
                        .roundTrip(manifest -> Bytes.of(manifest.encode()))
                        .seededWith(fileSet(Samples.files())),
                Target.ofStream("export", ExportedSnapshot::read)
                        .throwing(IOException.class)
                        .checksummedBy(input -> Bytes.putChecksumAfter(input, 0, 9 + Bytes.u32(input, 5)))
                        .roundTrip(ExportedSnapshot::header)
                        .seededWith(new ExportedSnapshot("shop", Samples.SNAPSHOT).header()),
                Target.ofBytes("incoming-snapshot", stream -> receive(new ImageDisk(), stream))
                        .throwing(StorageException.class)
                        .allocating(8 << 20)
                        .checksummedBy(SnapshotTargets::putManifestChecksum)
                        .seededWith(hashes(), fileSet(Samples.files())),
                LogTargets.store("stored-snapshot").seededWith(stores()),
                BlockTargets.snapshotBlocks(),
                CoordinationTargets.snapshot(),
                BackupTargets.manifest());
    }

    /** The images of a store with a snapshot in one file, and of one with a file set. */
    static Stream<byte[]> stores() {
        return Stream.of(hashes(), fileSet(Samples.files()))
                .map(stream -> receive(new ImageDisk(), stream).image());
    }

    private static ReplicatedState.Sections readContent(InputStream in) throws IOException {
        try (SnapshotContent.Opened content = SnapshotContent.open(in)) {
            SnapshotFiles files =
                    new SnapshotFiles(content.files().orElse(List.of()), content.state(), SnapshotFiles.Linker.NONE);
            for (String name : files.names()) {
                files.open(name).transferTo(OutputStream.nullOutputStream());
            }
            return ReplicatedState.parse(content.sections());
        }
    }

    private static List<Captured> sections() {
        return List.of(
                Captured.of(1, Bytes.written(Samples.sessions().capture()::writeTo)),
                Captured.of(2, hashes()),
                Captured.of(3, Samples.GROUP_STATE.encode()),
                Captured.of(4, Bytes.written(out -> out.writeLong(500))),
                Captured.of(
                        8,
                        Bytes.written(
                                out -> { // a VerdictState with one early entry
                                    out.writeLong(3);
                                    out.writeLong(5);
                                    out.writeInt(1);
                                    out.writeLong(7);
                                })));
    }

    private static byte[] hashes() {
        HashWindow window = HashWindow.atStart(HASH_INTERVAL);
        for (long index = 1; index <= 3; index++) {
            window.add(
                    index,
                    EntryKind.COMMAND.code(),
                    ByteBuffer.allocate(0).order(RollingHash.ORDER),
                    Samples.payload());
        }
        return Bytes.written(window::writeTo);
    }

    private static List<SnapshotFile> libraryAndFiles() {
        try {
            return SnapshotContent.files(sections(), Samples::files, () -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] fileSet(List<SnapshotFile> files) {
        return Bytes.written(out -> FileManifest.writeStream(files, block -> out.write(Bytes.of(block)), () -> {}));
    }

    /** Sends the stream in chunks to a new store, as a leader does, and reads it back. */
    private static ImageDisk receive(ImageDisk disk, byte[] stream) {
        SnapshotInfo info = describe(stream);
        try (Storage storage = LogTargets.storageOn(disk)) {
            storage.open(IDENTITY, MEMBERSHIP);
            try (SnapshotSink sink = storage.receiveSnapshot(info)) {
                for (long at = 0; at < stream.length; at = Math.max(at + 1, sink.position())) {
                    sink.write(ByteBuffer.wrap(stream, (int) at, (int) Math.min(CHUNK_BYTES, stream.length - at)));
                }
                sink.commit();
            }
            LogTargets.readSnapshot(storage, info);
        }
        return disk;
    }

    /** The size and checksum that the stream's manifest implies or, if it has no valid one, its own. */
    static SnapshotInfo describe(byte[] stream) {
        try {
            return FileManifest.read(new ByteArrayInputStream(stream)).describe(Samples.SNAPSHOT);
        } catch (IOException e) {
            CRC32C crc = new CRC32C();
            crc.update(stream);
            return new SnapshotInfo(Samples.POSITION, 1, MEMBERSHIP, stream.length, (int) crc.getValue());
        }
    }

    static byte[] putManifestChecksum(byte[] stream) {
        return FileManifest.isFileSet(stream)
                ? Bytes.putChecksumAfter(stream, 0, Bytes.u32(stream, Long.BYTES) - Integer.BYTES)
                : stream;
    }
}
