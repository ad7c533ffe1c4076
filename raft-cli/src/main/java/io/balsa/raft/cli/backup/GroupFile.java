package io.balsa.raft.cli.backup;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.remote.admin.json.ClusterIdentity;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * One group's exported snapshot. The file describes itself, so an interrupted backup needs no other record of its progress.
 *
 * @param state the levels and history in the snapshot; empty if a later release wrote them in a form that this one cannot read
 */
public record GroupFile(ExportedSnapshot header, Optional<GroupState> state) {

    /** The group's file in a backup of all groups. */
    public static Path in(Path directory, int group) {
        return directory.resolve(BackupDirectory.fileName(group));
    }

    /** Reads the start of a file that was verified before. */
    static GroupFile read(Path file) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            return new GroupFile(ExportedSnapshot.read(in), readState(in));
        }
    }

    private static Optional<GroupState> readState(InputStream in) {
        try (SnapshotContent.Opened content = SnapshotContent.open(in)) {
            return Optional.of(ReplicatedState.parse(content.sections()).group());
        } catch (IOException _) {
            return Optional.empty(); // the servers may be newer than this tool; the backup is still valid
        }
    }

    /**
     * Checks the whole file against its header.
     *
     * @param name the Raft cluster that it must come from; empty for any
     */
    public static SnapshotInfo verify(Path file, String name) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            ExportedSnapshot header = ExportedSnapshot.read(in);
            CRC32C checksum = new CRC32C();
            long bytes = new CheckedInputStream(in, checksum).transferTo(OutputStream.nullOutputStream());
            if (bytes != header.info().sizeBytes()
                    || (int) checksum.getValue() != header.info().checksum()) {
                throw new IOException("it does not match its size and checksum");
            }
            if (!name.isEmpty() && !header.cluster().equals(name)) {
                throw new IOException("it comes from '" + header.cluster() + "', not from '" + name + "'");
            }
            return header.info();
        } catch (NoSuchFileException e) {
            throw new IOException("it is missing", e);
        } catch (EOFException e) {
            throw new IOException("it is truncated", e);
        }
    }

    /** Opens the file after its header. */
    public static InputStream openContents(Path file) throws IOException {
        InputStream in = new BufferedInputStream(Files.newInputStream(file));
        try {
            ExportedSnapshot.read(in);
            return in;
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    Optional<String> historyId() {
        return state.map(GroupState::history)
                .filter(history -> history.exists())
                .map(Object::toString);
    }

    ClusterIdentity identity() {
        Map<Long, String> peers = new HashMap<>();
        header.info().membership().members().forEach((id, member) -> peers.put(id.value(), member.address()));
        return new ClusterIdentity(header.cluster(), historyId().orElse(""), peers);
    }
}
