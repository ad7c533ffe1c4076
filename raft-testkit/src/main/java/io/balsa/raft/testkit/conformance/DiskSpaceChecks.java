package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.Values.at;
import static io.balsa.raft.testkit.conformance.Values.runOfSize;
import static io.balsa.raft.testkit.conformance.Values.voted;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.Scrub;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.conformance.BrokenPromiseError.CheckFailure;
import io.balsa.raft.testkit.conformance.StorageUnderTest.Ability;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks maintenance: probing for free space, surviving a full disk, and scrubbing old data. */
final class DiskSpaceChecks {

    static final List<StoragePromise> ALL = List.of(
            StoragePromise.of(
                    "looking-for-room-changes-nothing",
                    "Calling hasRoom changes nothing, and returns true when there is disk space.",
                    DiskSpaceChecks::probingForSpaceChangesNothing),
            StoragePromise.of(
                    "scrubbing-finds-nothing-in-a-sound-store",
                    "Scrubbing an intact store, between writes or after compaction, finds no corruption and"
                            + " changes nothing.",
                    DiskSpaceChecks::scrubbingFindsNothingInAnIntactStore),
            onFullDisk(
                    "full-disks-change-nothing",
                    "An append to a full disk throws, and neither writes nor truncates; after a"
                            + " StorageFullException the store still syncs earlier writes.",
                    DiskSpaceChecks::fullDisksChangeNothing),
            onFullDisk(
                    "full-disks-install-nothing",
                    "Installing a snapshot on a full disk throws and leaves the log unchanged.",
                    DiskSpaceChecks::fullDisksInstallNothing),
            onFullDisk(
                    "room-is-found-again",
                    "Once disk space is freed, hasRoom returns true and the refused write succeeds.",
                    DiskSpaceChecks::freedSpaceIsFound));

    private static final List<Integer> FREE_BYTES = List.of(0, 100, 1000, 5000, 10_000, 50_000);
    private static final int MAX_RUNS = 10_000; // a disk that accepts more is not full
    private static final int SCRUB_STEPS = 200;

    private DiskSpaceChecks() {}

    /** A check on a store with limited free space. */
    private interface FullDiskCheck {
        void on(StorageFixture fixture, int freeBytes);
    }

    private static StoragePromise onFullDisk(String name, String sentence, FullDiskCheck check) {
        return StoragePromise.withManyStores(
                name, sentence, storage -> withEachFreeSpace(storage, check), Ability.CRASH, Ability.FULL_DISK);
    }

    private static void withEachFreeSpace(StorageUnderTest storage, FullDiskCheck check) throws Exception {
        for (int freeBytes : FREE_BYTES) {
            StorageFixture.use(storage, fixture -> {
                try {
                    check.on(fixture, freeBytes);
                } catch (CheckFailure e) {
                    throw new CheckFailure("With " + freeBytes + " bytes free: " + e.getMessage());
                }
            });
        }
    }

    private static void probingForSpaceChangesNothing(StorageFixture fixture) {
        fixture.storage().writeHardState(voted(2, 1));
        fixture.appendSix();
        List<LogEntry> before = fixture.entriesFrom(1);
        for (int probe = 0; probe < 3; probe++) {
            Expect.that(fixture.storage().hasRoom(), "hasRoom returned false although there is disk space.");
        }
        Expect.equal(fixture.entriesFrom(1), before, "the entries");

        StoredState found = fixture.reopen();

        Expect.equal(found.hardState(), voted(2, 1), "term and vote after a restart");
        Expect.equal(fixture.entriesOf(found), before, "the entries after a restart");
    }

    private static void scrubbingFindsNothingInAnIntactStore(StorageFixture fixture) {
        scrub(fixture, "an empty store");
        fixture.appendSix();
        scrub(fixture, "a store with entries");
        fixture.append(Values.run(5, 3, "E", "F", "G"));
        fixture.takeSnapshot(at(5, 3), Values.longText());
        scrub(fixture, "a store with a snapshot");
        fixture.storage().compact(5);
        fixture.takeSnapshot(at(6, 3), "another");
        StoredState found = fixture.reopen();
        List<LogEntry> before = fixture.entriesOf(found);
        scrub(fixture, "a store whose log was compacted");

        Expect.equal(fixture.entriesOf(found), before, "the entries after many scrubs");
        Expect.equal(fixture.contentsOf(at(6, 3)), "another", "the snapshot after many scrubs");
        Expect.equal(fixture.reopen(), found, "the state after many scrubs");
    }

    private static void scrub(StorageFixture fixture, String what) {
        for (int step = 0; step < SCRUB_STEPS; step++) {
            Scrub scrub = fixture.storage().scrub();
            Expect.equal(scrub.damage(), Optional.empty(), "the corruption in " + what);
            if (scrub.equals(Scrub.NEVER)) { // this storage does not scrub
                return;
            }
        }
    }

    /** Appends and syncs entries, starting at index 1, until an append throws. Returns that exception. */
    private static RuntimeException fill(StorageFixture fixture, int freeBytes, List<LogEntry> accepted) {
        while (accepted.size() < MAX_RUNS) {
            EntryRun run = runOfSize(accepted.size() + 1, 1, runBytes(freeBytes));
            try {
                fixture.storage().append(run);
            } catch (RuntimeException e) {
                return e;
            }
            fixture.storage().sync();
            accepted.addAll(run.entries());
        }
        throw Expect.failure("The full disk accepted " + MAX_RUNS + " runs of " + runBytes(freeBytes) + " bytes.");
    }

    /** Varies the run size, so that the space left after the last run sometimes fits a small one. */
    private static int runBytes(int freeBytes) {
        return 700 + freeBytes % 997;
    }

    private static void fullDisksChangeNothing(StorageFixture fixture, int freeBytes) {
        fixture.store().leaveRoom(freeBytes);
        List<LogEntry> accepted = new ArrayList<>();
        RuntimeException refusal = fill(fixture, freeBytes, accepted);
        if (refusal instanceof StorageFullException) {
            Expect.equal(entriesOf(fixture, accepted), accepted, "the entries after a refused append");
            EntryRun replacing = runOfSize(1, 2, 1 << 20);
            Expect.refusal(
                    StorageFullException.class,
                    "An append that overwrites the whole log",
                    () -> fixture.storage().append(replacing));
            Expect.equal(entriesOf(fixture, accepted), accepted, "the entries after a refused overwrite");
            fixture.storage().sync();
        } else {
            Expect.refusal(RuntimeException.class, "A sync after " + refusal, fixture.storage()::sync);
        }
        fixture.store().leaveRoom(Long.MAX_VALUE);
        List<LogEntry> found = fixture.entriesOf(fixture.crashAndOpen(0));
        Expect.equal(found, accepted, "the entries after a crash");
    }

    private static List<LogEntry> entriesOf(StorageFixture fixture, List<LogEntry> expected) {
        return expected.isEmpty() ? List.of() : fixture.entriesFrom(1);
    }

    private static void fullDisksInstallNothing(StorageFixture fixture, int freeBytes) {
        fixture.appendSix();
        List<LogEntry> before = fixture.entriesFrom(1);
        SnapshotInfo snapshot = fixture.receive(at(9, 3), "state");
        fixture.store().leaveRoom(freeBytes);
        try {
            fixture.storage().installSnapshot(snapshot);
        } catch (StorageFullException _) {
            Expect.equal(fixture.entriesFrom(1), before, "the entries after a refused installation");
            fixture.storage().sync();
            fixture.store().leaveRoom(Long.MAX_VALUE);
            fixture.storage().installSnapshot(snapshot);
        } catch (RuntimeException e) {
            Expect.refusal(RuntimeException.class, "A sync after " + e, fixture.storage()::sync);
            fixture.store().leaveRoom(Long.MAX_VALUE);
            Expect.equal(fixture.crashAndOpen(0).last(), snapshot.last(), "the last position after a crash");
            return;
        }
        fixture.append(runOfSize(10, 3, 1));
        Expect.refusal(
                StorageException.class,
                "Reading entries that the snapshot covers",
                () -> fixture.storage().read(1, 1, StorageFixture.UNLIMITED));
        Expect.equal(fixture.crashAndOpen(0).base(), snapshot.last(), "the log's base after a crash");
    }

    private static void freedSpaceIsFound(StorageFixture fixture, int freeBytes) {
        fixture.store().leaveRoom(freeBytes);
        List<LogEntry> accepted = new ArrayList<>();
        RuntimeException refusal = fill(fixture, freeBytes, accepted);
        fixture.store().leaveRoom(Long.MAX_VALUE);
        if (!(refusal instanceof StorageFullException)) {
            fixture.crash(0);
            return; // this storage instance refuses all further writes
        }
        Expect.that(fixture.storage().hasRoom(), "hasRoom returned false after disk space was freed.");
        EntryRun refused = runOfSize(accepted.size() + 1, 1, runBytes(freeBytes));
        fixture.append(refused);
        accepted.addAll(refused.entries());
        Expect.equal(fixture.entriesOf(fixture.reopen()), accepted, "the entries");
    }
}
