package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.StorageFixture.LATER_MEMBERSHIP;
import static io.balsa.raft.testkit.conformance.Values.announced;
import static io.balsa.raft.testkit.conformance.Values.at;
import static io.balsa.raft.testkit.conformance.Values.bytes;
import static io.balsa.raft.testkit.conformance.Values.run;
import static io.balsa.raft.testkit.conformance.Values.voted;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.conformance.BrokenPromiseError.CheckFailure;
import io.balsa.raft.testkit.conformance.StorageUnderTest.Ability;
import java.util.List;
import java.util.Optional;

/** Checks what a storage reports, and what it later recovers, when a disk operation fails. */
final class FailureChecks {

    static final List<StoragePromise> ALL = List.of(
            promise(
                    "failed-writes-are-told",
                    "An I/O error while writing or syncing the term, vote or entries makes one of those calls throw,"
                            + " and the data that was synced earlier survives.",
                    FailureChecks::failedWritesAreReported),
            promise(
                    "failed-syncs-are-not-tried-again",
                    "After a failed write or sync, every later sync fails: the disk's contents are unknown.",
                    FailureChecks::failedSyncsAreNotTriedAgain),
            promise(
                    "failed-snapshots-hurt-nothing-else",
                    "An I/O error while writing a snapshot throws a StorageException, keeps synced data, and"
                            + " leaves no partial snapshot.",
                    FailureChecks::failedSnapshotsAffectNothingElse),
            promise(
                    "failed-reads-are-told",
                    "An I/O error while reading throws a StorageException and never returns wrong bytes.",
                    FailureChecks::failedReadsAreReported),
            promise(
                    "failed-opening-changes-nothing",
                    "An I/O error during open throws a StorageException and loses nothing.",
                    FailureChecks::failedOpeningChangesNothing));

    private FailureChecks() {}

    /** A sequence of calls in which one disk operation fails. */
    private interface FailingCalls {
        /** Returns whether the failing operation was reached. */
        boolean runWithFailureAt(StorageFixture fixture, int operation);
    }

    private static StoragePromise promise(String name, String sentence, FailingCalls failingCalls) {
        return StoragePromise.withManyStores(
                name,
                sentence,
                storage -> atEveryPoint(storage, failingCalls),
                Ability.CRASH,
                Ability.FAIL_AT_OPERATION);
    }

    private static void atEveryPoint(StorageUnderTest storage, FailingCalls failingCalls) throws Exception {
        boolean[] hit = {true};
        for (int operation = 0; hit[0] && operation < Crashes.MAX_OPERATIONS; operation++) {
            int at = operation;
            StorageFixture.use(storage, fixture -> {
                try {
                    hit[0] = failingCalls.runWithFailureAt(fixture, at);
                } catch (CheckFailure e) {
                    throw new CheckFailure("When operation " + at + " fails: " + e.getMessage());
                }
            });
        }
        Expect.that(!hit[0], "The calls take more than " + Crashes.MAX_OPERATIONS + " operations.");
    }

    /** Runs the calls with one failing operation, and returns their exception, if any. */
    private static Optional<Throwable> thrown(StorageFixture fixture, int operation, Runnable calls) {
        fixture.store().failAt(operation);
        try {
            calls.run();
            return Optional.empty();
        } catch (CheckFailure e) {
            throw e;
        } catch (RuntimeException | Error e) {
            if (!fixture.store().isHit()) {
                throw e;
            }
            return Optional.of(e);
        }
    }

    private static void requireStorageException(Optional<Throwable> thrown) {
        thrown.ifPresent(e -> Expect.that(e instanceof StorageException, "Expected a StorageException, but got " + e));
    }

    private static void writeAndSync(StorageFixture fixture, WriteHistory history) {
        history.write(fixture, voted(3, 1));
        history.append(fixture, run(2, 3, "B"));
        history.append(fixture, run(3, 3, "C", "D"));
        history.sync(fixture);
    }

    private static WriteHistory writeInitialState(StorageFixture fixture) {
        WriteHistory history = new WriteHistory();
        history.write(fixture, voted(1, 2));
        history.append(fixture, run(1, 1, "a", "b", "c"));
        history.sync(fixture);
        return history;
    }

    private static boolean failedWritesAreReported(StorageFixture fixture, int operation) {
        WriteHistory history = writeInitialState(fixture);
        Optional<Throwable> thrown = thrown(fixture, operation, () -> writeAndSync(fixture, history));
        boolean hit = fixture.store().isHit();
        StoredState found = fixture.crashAndOpen(0);
        List<LogEntry> entries = fixture.entriesOf(found);
        if (thrown.isEmpty()) {
            Expect.equal(entries, history.log(), "the entries after successful writes and a crash");
            Expect.equal(found.hardState(), history.hardState(), "term and vote after successful writes and a crash");
        }
        Expect.that(
                history.logsSinceSync().contains(entries)
                        && history.hardStatesSinceSync().contains(found.hardState()),
                "Synced data is missing; found " + found + " " + entries);
        return hit;
    }

    private static boolean failedSyncsAreNotTriedAgain(StorageFixture fixture, int operation) {
        WriteHistory history = writeInitialState(fixture);
        Optional<Throwable> thrown = thrown(fixture, operation, () -> writeAndSync(fixture, history));
        boolean hit = fixture.store().isHit();
        thrown.ifPresent(failure -> {
            Expect.refusal(RuntimeException.class, "A sync after " + failure, fixture.storage()::sync);
            Expect.refusal(
                    RuntimeException.class, "Another entry after " + failure, () -> fixture.append(run(2, 4, "x")));
        });
        fixture.crash(0);
        return hit;
    }

    private static boolean failedSnapshotsAffectNothingElse(StorageFixture fixture, int operation) {
        fixture.appendSix();
        List<LogEntry> before = fixture.entriesFrom(1);
        String contents = Values.longText();
        Optional<Throwable> thrown = thrown(fixture, operation, () -> {
            try (SnapshotSink sink = fixture.storage().beginSnapshot(at(4, 2), 2, LATER_MEMBERSHIP)) {
                sink.write(bytes(contents));
                sink.commit();
            }
        });
        boolean hit = fixture.store().isHit();
        requireStorageException(thrown);
        boolean appended = tryAppend(fixture, run(7, 2, "later"));

        StoredState found = fixture.crashAndOpen(0);
        List<LogEntry> entries = fixture.entriesOf(found);
        Expect.equal(entries.subList(0, before.size()), before, "the earlier entries");
        Expect.that(!appended || entries.size() > before.size(), "An entry that was synced after the failure is lost.");
        Expect.that(
                thrown.isPresent() || found.snapshot().isPresent(),
                "The commit succeeded, but the snapshot is missing.");
        if (found.snapshot().isPresent()) {
            SnapshotInfo expected = announced(at(4, 2), contents);
            Expect.equal(found.snapshot().get(), expected, "the snapshot");
            Expect.that(fixture.contentsOf(at(4, 2)).equals(contents), "The bytes read differ from those written.");
        } else {
            Expect.that(!fixture.hasSnapshot(at(4, 2)), "A snapshot whose write failed can be opened.");
        }
        return hit;
    }

    /** Whether the store accepts this run. After a failure it may refuse all writes. */
    private static boolean tryAppend(StorageFixture fixture, EntryRun run) {
        try {
            fixture.append(run);
            return true;
        } catch (RuntimeException _) {
            return false;
        }
    }

    private static boolean failedReadsAreReported(StorageFixture fixture, int operation) {
        fixture.appendSix();
        String contents = Values.longText();
        fixture.takeSnapshot(at(4, 2), contents);
        fixture.reopen();
        Optional<Throwable> thrown = thrown(fixture, operation, () -> {
            Expect.equal(fixture.entriesFrom(1).size(), 6, "the number of entries read");
            Expect.that(fixture.contentsOf(at(4, 2)).equals(contents), "The bytes read differ from those written.");
        });
        boolean hit = fixture.store().isHit();
        requireStorageException(thrown);
        fixture.crash(0);
        return hit;
    }

    private static boolean failedOpeningChangesNothing(StorageFixture fixture, int operation) {
        fixture.appendSix();
        fixture.storage().writeHardState(voted(3, 1));
        fixture.takeSnapshot(at(4, 2), "state");
        fixture.append(run(6, 3, "F"));
        StoredState before = fixture.reopen();
        List<LogEntry> entries = fixture.entriesOf(before);
        fixture.crash(0);

        Optional<Throwable> thrown = thrown(fixture, operation, fixture::open);
        boolean hit = fixture.store().isHit();
        requireStorageException(thrown);

        StoredState found = fixture.crashAndOpen(0);
        Expect.equal(found, before, "the state after reopening");
        Expect.equal(fixture.entriesOf(found), entries, "the entries after reopening");
        return hit;
    }
}
