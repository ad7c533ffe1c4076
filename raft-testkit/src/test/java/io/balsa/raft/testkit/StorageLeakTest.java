package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("StorageLeakTest: A file storage")
class StorageLeakTest {

    private static final Membership MEMBERS = Membership.ofVoters(List.of(Member.of(1, "one")));

    @Test
    void releasesAllFilesAndItsLockWhicheverOperationFails() {
        for (int operation = 0; ; operation++) {
            FailAt faults = FailAt.error().after(operation);
            SimulatedDisk disk = new SimulatedDisk("disk", faults);

            Throwable failure = catchThrowable(() -> {
                use(disk, 1);
                use(disk, 2);
            });

            assertThat(disk.openHandles())
                    .as("open after %s: %s", faults.hit(), failure)
                    .isZero();
            if (faults.hit().isEmpty()) {
                assertThat(failure).isNull();
                assertThat(operation).isGreaterThan(100);
                return;
            }
        }
    }

    private static void use(Disk disk, long term) {
        try (FileStorage storage = FileStorage.builder(disk).segmentBytes(4096).build()) {
            long index = StorageScenario.open(storage).last().index();
            storage.writeHardState(new HardState(term, Optional.empty()));
            assertThat(storage.hasRoom()).isTrue();
            for (int i = 0; i < 3; i++) {
                storage.append(StorageScenario.run(++index, term, new byte[3000]));
                storage.sync();
                assertThat(storage.read(index, index, 1)).hasSize(1);
                storage.scrub();
            }
            LogPosition last = new LogPosition(index, term);
            try (SnapshotSink sink = storage.beginSnapshot(last, 0, MEMBERS)) {
                sink.write(ByteBuffer.allocate(100));
                storage.compact(sink.commit().index());
            }
            try (SnapshotSource source = storage.openSnapshot(last).orElseThrow()) {
                assertThat(source.read(0, ByteBuffer.allocate(100))).isPositive();
            }
        }
    }
}
