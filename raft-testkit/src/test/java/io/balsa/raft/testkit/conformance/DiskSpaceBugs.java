package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.StorageBug.fileStorage;
import static io.balsa.raft.testkit.conformance.StorageBug.inMemory;
import static io.balsa.raft.testkit.conformance.StorageBug.onDisk;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.Scrub;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StorageFullException;
import java.util.List;
import java.util.Optional;

/** Storage bugs in scrubbing and in the handling of a full disk. Each names the check that must catch it. */
final class DiskSpaceBugs {

    static final List<StorageBug> ALL = List.of(
            inMemory("looking-for-room-changes-nothing", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public boolean hasRoom() {
                    super.writeHardState(HardState.INITIAL);
                    super.sync();
                    return super.hasRoom();
                }
            }),
            inMemory(
                    "scrubbing-finds-nothing-in-a-sound-store",
                    (correct, bugState) -> new Wrapped.RecordingCompactions(correct, bugState) {
                        @Override
                        public Scrub scrub() {
                            return bugState.compacted == 0
                                    ? super.scrub()
                                    : new Scrub(
                                            0, Optional.of(new Scrub.Damage("entry 1 is missing", bugState.compacted)));
                        }
                    }),
            onDisk("full-disks-change-nothing", disk -> new Wrapped(fileStorage(disk)) {
                @Override
                public void append(EntryRun run) {
                    if (run.firstIndex() == 1 && run.lastPosition().term() > 1) {
                        // truncates before it knows that there is space
                        super.append(Values.run(1, run.term(), "premature"));
                    }
                    super.append(run);
                }
            }),
            onDisk("full-disks-install-nothing", disk -> new Wrapped(fileStorage(disk)) {
                @Override
                public void installSnapshot(SnapshotInfo snapshot) {
                    try {
                        super.installSnapshot(snapshot);
                    } catch (StorageFullException e) {
                        // swallows the error, so the log continues as if the snapshot were installed
                    }
                }
            }),
            onDisk("room-is-found-again", disk -> new Wrapped(fileStorage(disk)) {
                private boolean isFull;

                @Override
                public void append(EntryRun run) {
                    try {
                        super.append(run);
                    } catch (StorageFullException e) {
                        isFull = true;
                        throw e;
                    }
                }

                @Override
                public boolean hasRoom() {
                    return !isFull && super.hasRoom();
                }
            }));

    private DiskSpaceBugs() {}
}
