package io.balsa.raft.testkit;

import static io.balsa.raft.testkit.FileSetStore.content;
import static io.balsa.raft.testkit.FileSetStore.copied;
import static io.balsa.raft.testkit.FileSetStore.info;
import static io.balsa.raft.testkit.FileSetStore.stream;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.DamagedSnapshotException;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the storage of file sets, which are snapshots that consist of several files. */
class FileSetStorageTest {

    private static final int LARGE = 2 * FileManifest.BLOCK_BYTES + 1000;
    private static final int CHUNK = 10_000;

    private long bytesRead;
    private long bytesWritten;
    private final FileSetStore store;

    FileSetStorageTest() throws IOException {
        store = new FileSetStore(new SimulatedDisk.Faults() {
            @Override
            public void before(SimulatedDisk.Operation operation, String file) {}

            @Override
            public int atMost(SimulatedDisk.Operation operation, String file, int bytes) {
                bytesRead += operation == SimulatedDisk.Operation.READ && !file.startsWith("log") ? bytes : 0;
                bytesWritten += operation == SimulatedDisk.Operation.WRITE ? bytes : 0;
                return bytes;
            }
        });
    }

    @AfterEach
    void leavesNoFileOpen() {
        store.storage.close();
        assertThat(store.disk.openHandles()).isZero();
    }

    @Test
    void aFileSetReadsBackAsOneStreamAndStoresEqualFilesOnce() throws IOException {
        SnapshotFile[] files = {copied("empty", 0), store.linked("a", LARGE), copied("twin", LARGE), copied("b", 3)};
        byte[] stream = stream(files);

        assertThat(store.take(1, files)).isEqualTo(info(1, stream));

        assertThat(store.read(1)).isEqualTo(ByteBuffer.wrap(stream));
        assertThat(store.files("file")).hasSize(2);
    }

    @Test
    void onlyAFileSetUpgradesTheStorageFormat() throws IOException {
        store.receive(1, content(100), 5);
        assertThat(store.format()).isEqualTo(1);

        store.take(2);

        assertThat(store.format()).isEqualTo(2);
    }

    @Test
    void anUnchangedFileIsNeitherReadNorWrittenEvenAfterARestart() throws IOException {
        SnapshotFile old = store.linked("a", LARGE);
        store.take(1, old);
        store.restart();
        bytesRead = 0;
        bytesWritten = 0;

        store.take(2, old, store.linked("b", 100));

        assertThat(store.opened).containsExactly("a", "b");
        assertThat(bytesRead + bytesWritten).isLessThan(LARGE / 20);
    }

    @Test
    void aFileOnAnotherFileSystemIsCopiedAgainOnlyIfTheCopyIsCorrupt() throws IOException {
        SnapshotFile onOtherFileSystem =
                SnapshotFile.immutable(Path.of("far", "a"), () -> new ByteArrayInputStream(content(LARGE)));
        store.take(1, onOtherFileSystem);
        bytesWritten = 0;
        store.take(2, onOtherFileSystem);
        assertThat(bytesWritten).isLessThan(LARGE / 20);

        store.flip(store.files("file").get(0), LARGE - 1);
        store.take(3, onOtherFileSystem);

        assertThat(store.read(3)).isEqualTo(ByteBuffer.wrap(stream(onOtherFileSystem)));
    }

    @Test
    void aNewFileWithAnOldNameAndLengthIsNotMistakenForTheOldOne() throws IOException {
        store.take(1, store.linked("a", 100));
        store.disk.delete("db/a");
        SnapshotFile other = store.linked("a", 100);
        store.flip("db/a", 0);

        store.take(2, other);

        assertThat(store.read(2)).isEqualTo(ByteBuffer.wrap(stream(other)));
    }

    @Test
    void anOpenSnapshotStaysReadableAfterItsFilesAreDeleted() throws IOException {
        store.take(1, copied("a", 10));
        SnapshotSource transfer = store.open(1);

        store.take(2, copied("a", 20));
        store.take(3, copied("a", 30));

        assertThat(store.files("file")).hasSize(2);
        assertThat(transfer.link("a", Path.of("db", "a"))).isFalse();
        assertThat(FileSetStore.read(transfer)).isEqualTo(ByteBuffer.wrap(stream(copied("a", 10))));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 12, 200, CHUNK})
    void chunksMayEndAnywhere(int chunkBytes) throws IOException {
        byte[] stream = stream(copied("a", 50), copied("empty", 0), copied("twin", 50), copied("b", 9), copied("z", 0));

        store.receive(1, stream, chunkBytes);

        assertThat(store.read(1)).isEqualTo(ByteBuffer.wrap(stream));
    }

    @Test
    void aTransferResumesWithinAFileAfterALocalSnapshotAndARestart() throws IOException {
        byte[] stream = stream(copied("a", 50_000), copied("b", LARGE));
        store.receive(info(4, stream), stream, CHUNK, stream.length - 1);
        store.take(1, copied("own", 1));
        store.restart();

        assertThat(store.receive(4, stream, CHUNK)).as("bytes sent").isLessThan(2 * CHUNK);

        assertThat(store.read(4)).isEqualTo(ByteBuffer.wrap(stream));
    }

    @Test
    void aNewerTransferUsesTheFilesOfAnAbandonedOne() throws IOException {
        byte[] first = stream(copied("a", LARGE), copied("b", 100));
        byte[] second = stream(copied("c", 200), copied("renamed", LARGE));
        store.receive(info(1, first), first, CHUNK, first.length - 1);

        assertThat(store.receive(2, second, CHUNK)).as("bytes sent").isEqualTo(CHUNK);

        assertThat(store.read(2)).isEqualTo(ByteBuffer.wrap(second));
        assertThat(store.files("file")).hasSize(2);
    }

    @Test
    void aFileIsReceivedAgainIfTheLocalCopyIsCorrupt() throws IOException {
        store.take(1, store.linked("a", LARGE));
        store.flip("db/a", LARGE - 1);
        byte[] stream = stream(copied("a", LARGE));

        assertThat(store.receive(2, stream, CHUNK)).as("bytes sent").isEqualTo(stream.length);

        assertThat(store.read(2)).isEqualTo(ByteBuffer.wrap(stream));
    }

    @Test
    void anyByteChangedInTransferIsRefused() throws IOException {
        byte[] stream = stream(copied("a", 5), copied("b", 6));
        for (int at = 0; at < stream.length; at++) {
            byte[] changed = stream.clone();
            changed[at] ^= 4;

            assertThatThrownBy(() -> store.receive(info(1, stream), changed, CHUNK, changed.length))
                    .isInstanceOf(DamagedSnapshotException.class);

            assertThat(store.files("file")).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"scrub", "restart"})
    void aCorruptDatabaseFileNeverGetsNewChecksums(String foundBy) throws IOException {
        SnapshotFile file = store.linked("a", LARGE);
        store.take(1, file);
        store.flip("db/a", LARGE - 1);
        if (foundBy.equals("scrub")) {
            assertThat(Stream.generate(store.storage::scrub).limit(20))
                    .anyMatch(step -> step.damage().isPresent());
        } else {
            assertThat(store.restart().snapshot()).isEmpty();
        }

        assertThatThrownBy(() -> store.take(2, file)).hasRootCauseInstanceOf(CorruptStateException.class);

        store.take(2, store.linked("rebuilt", LARGE));
        assertThat(store.files("file")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "files"})
    void deferredVerificationSkipsMostOfASnapshotUnlessItWasFoundCorrupt(String kind) throws IOException {
        boolean files = kind.equals("files");
        store.receive(2, files ? stream(copied("a", 2 * LARGE)) : content(2 * LARGE), LARGE);
        store.flip(store.files(files ? "file" : "snapshot").get(0), 2 * LARGE - 1);
        bytesRead = 0;

        assertThat(store.restart(storage -> storage.deferSnapshotVerification(5))
                        .snapshot())
                .isPresent();
        assertThat(bytesRead).isLessThan(LARGE);

        assertThatThrownBy(() -> store.read(2)).isInstanceOf(CorruptionException.class);
        assertThat(store.restart(storage -> storage.deferSnapshotVerification(5))
                        .snapshot())
                .isEmpty();
    }

    @Test
    void aCorruptFileOfASmallDatabaseThatResumesDoesNotCostTheSnapshot() throws IOException {
        store.take(2, copied("library", 10), store.linked("a", 100));
        store.flip("db/a", 50);

        assertThat(store.restart(storage -> storage.deferSnapshotVerification(5))
                        .snapshot())
                .isPresent();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 6})
    void verificationIsNotDeferredIfTheAppliedIndexIsOutsideTheLog(long appliedIndex) throws IOException {
        store.take(2, store.linked("a", LARGE));
        store.flip("db/a", LARGE - 1);

        assertThat(store.restart(storage -> storage.deferSnapshotVerification(appliedIndex))
                        .snapshot())
                .isEmpty();
    }

    @Test
    void aSnapshotThatFailsOnAFullDiskFreesItsSpace() throws IOException {
        store.take(1, copied("a", 10));
        long used = store.disk.usedBytes();
        store.disk.capacity(used + 5000);

        assertThatThrownBy(() -> store.take(2, copied("b", 20), copied("c", LARGE)))
                .hasMessageContaining("No space");

        assertThat(store.disk.usedBytes()).isEqualTo(used);
        assertThat(store.take(2, copied("b", 20)).index()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"file,1", "file,2", "memory,1", "memory,2"})
    void aStoreIsDiscardedOnlyIfAnotherVoterExists(String kind, int voter) {
        Membership members = Membership.ofVoters(List.of(Member.of(voter, "local:" + voter)));
        MemoryStorage memory = new MemoryStorage();
        Supplier<Storage> storages = () -> kind.equals("file") ? FileStorage.on(store.disk.directory("other")) : memory;
        LogPosition last = new LogPosition(3, 2);
        try (Storage first = storages.get()) {
            first.open(FileSetStore.IDENTITY, members);
            first.receiveSnapshot(new SnapshotInfo(
                            last, /* membershipIndex= */ 0, members, /* sizeBytes= */ 0, /* checksum= */ 0))
                    .commit();
        }

        try (Storage second = storages.get()) {
            second.discardOnOpen(FileSetStore.IDENTITY.storeId());
            StoredState state = second.open(FileSetStore.IDENTITY, members);

            assertThat(state.last()).isEqualTo(voter == 1 ? last : LogPosition.ZERO);
            // promised() is where the log ended before any loss to corruption.
            assertThat(state.promised()).isEqualTo(last);
            assertThat(state.hardState().currentTerm()).isEqualTo(2);
        }
    }

    @Test
    void aDiscardRequestForAnotherStoreIdIsIgnored() throws IOException {
        store.take(1);

        assertThat(store.restart(storage -> storage.discardOnOpen(8)).snapshot())
                .isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "received"})
    void aSnapshotIsNotPublishedIfItsFileWasFoundCorruptMeanwhile(String kind) throws IOException {
        SnapshotFile file = store.linked("a", 100);
        byte[] stream = stream(file);
        SnapshotInfo next = info(2, stream);
        store.take(1, file);
        boolean local = kind.equals("local");

        try (SnapshotSink sink = local
                ? store.storage.beginSnapshot(next.last(), 0, next.membership())
                : store.storage.receiveSnapshot(next)) {
            if (local) {
                sink.writeFiles(List.of(file), () -> {});
            } else {
                sink.write(ByteBuffer.wrap(stream));
            }
            store.flip("db/a", 0);
            assertThatThrownBy(() -> store.read(1)).isInstanceOf(CorruptionException.class);

            assertThatThrownBy(sink::commit).hasMessageContaining("file a was found corrupt");
        }
        assertThat(store.storage.openSnapshot(next.last())).isEmpty();
        store.receive(2, stream, CHUNK);
        assertThat(store.read(2)).isEqualTo(ByteBuffer.wrap(stream));
    }
}
