package io.balsa.raft.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.OtherUsers;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
final class PermissionsTest {

    private static final Membership MEMBERS = Membership.ofVoters(List.of(Member.of(1, "http://127.0.0.1:1")));

    @TempDir
    private Path directory;

    @Test
    void aNewStoreIsPrivateEvenInADirectoryThatAllMayEnter() throws IOException {
        write(directory, 1);

        assertThat(Directories.filesBelow(directory)).hasSizeGreaterThan(3);
        assertThat(OtherUsers.readableIn(directory)).isEmpty();
    }

    @Test
    void theGroupAndANewParentGetWhatTheUmaskAllows() throws IOException {
        Path store = directory.resolve("parent/store");

        write(store, 1);

        Path usual = Files.createDirectory(directory.resolve("usual"));
        assertThat(Files.getPosixFilePermissions(directory.resolve("parent")))
                .isEqualTo(Files.getPosixFilePermissions(usual));
        assertThat(Files.getPosixFilePermissions(store)).isEqualTo(withoutOthers(usual));
        assertThat(Files.getPosixFilePermissions(store.resolve("identity")))
                .isEqualTo(withoutOthers(Files.createFile(usual.resolve("file"))));
    }

    @Test
    void aStoreThatOthersMayReadStaysReadable() throws IOException {
        write(directory, 1);
        OtherUsers.admitTo(directory);

        write(directory, 2);
        Disk group = new NioDisk(directory).directory("group-1");
        group.createDirectory();
        group.linkFrom(Files.writeString(directory.resolve("source"), "rows"), "linked");

        assertThat(OtherUsers.readableIn(directory))
                .contains(
                        directory.resolve("group-1/linked"),
                        directory.resolve("snapshot-0000000000000002-0000000000000001.snap"));
    }

    @Test
    void aFileThatIsLinkedIntoAPrivateStoreBecomesPrivate() throws IOException {
        Path store = Files.createDirectory(directory.resolve("store"));
        write(store, 1);

        assertThat(new NioDisk(store).linkFrom(Files.writeString(directory.resolve("source"), "rows"), "linked"))
                .isTrue();

        assertThat(OtherUsers.readableIn(store)).isEmpty();
    }

    private static Set<PosixFilePermission> withoutOthers(Path path) throws IOException {
        Set<PosixFilePermission> permissions = EnumSet.copyOf(Files.getPosixFilePermissions(path));
        permissions.removeIf(permission -> permission.name().startsWith("OTHERS"));
        return permissions;
    }

    private static void write(Path store, long index) {
        try (FileStorage storage = FileStorage.open(store)) {
            storage.open(new NodeIdentity("orders", NodeId.of(1), 7), MEMBERS);
            storage.writeHardState(new HardState(1, Optional.empty()));
            storage.append(EntryRun.of(index, 1, EntryKind.COMMAND, List.of(new byte[] {1})));
            storage.sync();
            try (SnapshotSink sink = storage.beginSnapshot(new LogPosition(index, 1), 0, MEMBERS)) {
                sink.write(ByteBuffer.wrap(new byte[] {1}));
                sink.commit();
            }
        }
    }
}
