package io.balsa.raft.storage.file;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.FaultyDisk.Crash;
import io.balsa.raft.storage.file.FaultyDisk.PowerCut;
import io.balsa.raft.storage.file.Recovery.Snapshots;
import io.balsa.raft.storage.file.Recovery.Tail;
import io.balsa.raft.storage.file.Samples.Contents;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import static io.balsa.raft.storage.file.Samples.announced;
import static io.balsa.raft.storage.file.Samples.contents;
import static io.balsa.raft.storage.file.Samples.contentsOf;
import static io.balsa.raft.storage.file.Samples.open;
import static io.balsa.raft.storage.file.Samples.run;
import static io.balsa.raft.storage.file.Samples.runOfSize;
import static io.balsa.raft.storage.file.Samples.seededRandom;
import static io.balsa.raft.storage.file.Samples.voted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** Builds, corrupts and examines small single-group stores. */
final class Stores {

    private Stores() {}

    /** A storage with small segments that repairs corruption from peers. */
    static FileStorage repairingStorage(Disk disk) {
        return FileStorage.builder(disk).segmentBytes(Workload.SEGMENT_BYTES).build();
    }

    /** A storage with small segments that refuses to open a corrupt store. */
    static FileStorage refusingStorage(Disk disk) {
        return FileStorage.builder(disk).segmentBytes(Workload.SEGMENT_BYTES).repairFromPeers(false).build();
    }

    /** Durably flips one bit of a file. */
    static void flip(FaultyDisk disk, String file, long position) {
        disk.bytes(file)[(int) position] ^= 0x10;
        disk.replace(file, disk.bytes(file));
    }

    /** Runs the script, and returns whether a power cut ended it. */
    static boolean isCut(Runnable script) {
        try {
            script.run();
            return false;
        } catch (PowerCut e) {
            return true;
        }
    }

    /** Asserts that opening the store reports corruption and changes nothing. */
    static CorruptionException corruptionOf(FaultyDisk disk) {
        FaultyDisk untouched = disk.copy();
        CorruptionException e = catchThrowableOfType(CorruptionException.class, () -> contentsOf(disk));
        assertThat(e).as("corruption is reported").isNotNull();
        assertThat(disk.contents()).as("nothing is changed").isEqualTo(untouched.contents());
        return e;
    }

    static long recordBytes(int firstIndex, String... payloads) {
        return RecordHeader.recordBytes(run(firstIndex, 1, payloads).sizeBytes());
    }

    static String secondSegment(FaultyDisk disk) {
        return disk.list().stream()
                .filter(FileNames::isSegment)
                .sorted()
                .skip(1)
                .findFirst()
                .orElseThrow();
    }

    static FaultyDisk closedStore() {
        FaultyDisk disk = new FaultyDisk();
        new Workload(disk).script();
        return disk;
    }

    /** Commits the test snapshot with this position and size. */
    static SnapshotInfo take(FileStorage storage, LogPosition last, int bytes) {
        try (SnapshotSink sink = storage.beginSnapshot(last, 0, Samples.INITIAL_MEMBERSHIP)) {
            sink.write(contents(last, bytes));
            return sink.commit();
        }
    }

}
