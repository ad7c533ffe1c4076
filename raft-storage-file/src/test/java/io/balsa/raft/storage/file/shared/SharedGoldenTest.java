package io.balsa.raft.storage.file.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.storage.file.directory.IdentityFile;
import io.balsa.raft.storage.file.fixture.GoldenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pins format 3, with every kind of record and catalog entry. */
class SharedGoldenTest {

    private static final NodeIdentity HOST = new NodeIdentity("shop", NodeId.of(1), 0x1122);
    private static final NodeIdentity REPLICA = new NodeIdentity("shop.7", NodeId.of(1), 0x3344);
    private static final Membership MEMBERS = Membership.ofVoters(List.of(Member.of(1, "a"), Member.of(2, "b")));
    private static final HardState VOTE = new HardState(2, Optional.of(NodeId.of(2)));
    private static final EntryRun MOVED = EntryRun.of(1, 1, EntryKind.COMMAND, List.of(new byte[] {1, 2, 3}));
    private static final EntryRun LARGE = EntryRun.of(2, 2, EntryKind.COMMAND, List.of(new byte[3000]));
    private static final List<String> FILES =
            List.of("identity", "catalog-a", "catalog-b", "wal-00000002.seg", "wal-00000003.seg");

    @TempDir
    private Path directory;

    @Test
    void isWrittenByteForByte() throws IOException {
        try (SharedFileStorage host = SharedFileStorage.builder(new NioDisk(directory))
                .segmentBytes(4096)
                .build()) {
            host.open(HOST);
            Storage group = host.group(7);
            group.open(REPLICA, MEMBERS);
            group.writeHardState(VOTE);
            List.of(MOVED, LARGE, LARGE, LARGE).forEach(group::append);
            host.collect();
            group.append(LARGE);
            try (Storage deleted = host.group(8)) {
                deleted.open(REPLICA, MEMBERS);
                deleted.writeHardState(VOTE);
            }
            host.delete(8);
        }

        for (String file : FILES) {
            assertThat(GoldenFiles.hexOf(Files.readAllBytes(directory.resolve(file))))
                    .as(file)
                    .isEqualTo(GoldenFiles.golden("format3-" + file));
        }
    }

    @Test
    void marksAnInterruptedDiscard() throws IOException {
        CatalogEntry entry = CatalogEntry.absent(7)
                .created(new IdentityFile(REPLICA, MEMBERS))
                .withPromisedAtLeast(new LogPosition(4, 2))
                .withSyncedSnapshot(CatalogEntry.DISCARDING); // this special index marks an unfinished discard

        GoldenFiles.assertGolden("format3-discard-entry", entry.encode());
        assertThat(CatalogEntry.decode(ByteBuffer.wrap(entry.encode()), HOST.node(), Map.of()))
                .isEqualTo(entry);
    }

    @Test
    void canBeRead() throws IOException {
        for (String file : FILES) {
            Files.write(directory.resolve(file), GoldenFiles.bytesOf(GoldenFiles.golden("format3-" + file)));
        }

        try (SharedFileStorage host = SharedFileStorage.open(directory)) {
            assertThat(host.open(HOST)).isEqualTo(HOST);
            assertThat(host.initialMembership(7)).hasValue(MEMBERS);
            assertThat(host.unfinishedDeletions()).containsExactly(8);
            Storage group = host.group(7);
            assertThat(group.open(REPLICA, MEMBERS).hardState()).isEqualTo(VOTE);
            assertThat(group.read(1, 9, 1 << 20)).containsExactly(MOVED, LARGE);
        }
    }
}
