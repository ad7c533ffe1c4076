package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.Values.notVoted;
import static io.balsa.raft.testkit.conformance.Values.run;
import static io.balsa.raft.testkit.conformance.Values.runOfSize;
import static io.balsa.raft.testkit.conformance.Values.voted;

import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.conformance.StorageUnderTest.Ability;
import java.util.List;

/** Checks the log and hard state that are recovered after a crash. */
final class CrashChecks {

    private static final int STEPS_BEFORE_SECOND_SYNC_OF_TERM_3 = 13; // counts steps of LogScenario

    static final List<StoragePromise> ALL = List.of(
            promise(
                    "synced-entries-survive",
                    "Entries that were appended before a completed sync survive any crash.",
                    CrashChecks::syncedEntriesSurvive),
            promise(
                    "synced-term-and-vote-survive",
                    "A term and vote that were written before a completed sync survive any crash, unless later"
                            + " ones replace them.",
                    CrashChecks::syncedTermAndVoteSurvive),
            promise(
                    "term-and-vote-change-together",
                    "Term and vote are written atomically across a crash.",
                    CrashChecks::termAndVoteChangeTogether),
            promise(
                    "term-is-not-behind-its-entries",
                    "A term and vote are durable no later than an entry that was appended after them.",
                    CrashChecks::termIsNotBehindItsEntries),
            promise(
                    "unsynced-runs-are-whole-or-not-there",
                    "After a crash an unsynced run is complete or absent, never follows a gap, and replaces"
                            + " conflicting entries atomically.",
                    CrashChecks::unsyncedRunsAreAtomic),
            promise(
                    "synced-drops-are-final",
                    "A synced truncation survives a crash, even once the log has grown past it.",
                    CrashChecks::syncedTruncationsSurvive),
            promise(
                    "what-was-told-is-durable",
                    "Everything that open reports is durable.",
                    CrashChecks::reportedStateIsDurable),
            StoragePromise.withManyStores(
                    "crashes-while-opening-do-no-harm",
                    "A crash during recovery loses nothing that was synced.",
                    CrashChecks::crashWhileOpening,
                    Ability.CRASH,
                    Ability.CRASH_AT_OPERATION));

    private CrashChecks() {}

    private interface RecoveryCheck {
        void verify(WriteHistory history, StorageFixture fixture, StoredState found);
    }

    private static StoragePromise promise(String name, String sentence, RecoveryCheck check) {
        return StoragePromise.withManyStores(
                name, sentence, storage -> Crashes.atEveryPoint(storage, () -> new LogScenario(check)), Ability.CRASH);
    }

    /** Changes terms, and appends and truncates entries. */
    private static final class LogScenario implements CrashScenario {

        private final WriteHistory history = new WriteHistory();
        private final RecoveryCheck check;

        LogScenario(RecoveryCheck check) {
            this.check = check;
        }

        @Override
        public List<Runnable> steps(StorageFixture fixture) {
            return List.of(
                    () -> history.write(fixture, voted(1, 1)),
                    () -> history.append(fixture, run(1, 1, "a", "b", "c")),
                    () -> history.sync(fixture),
                    () -> history.append(fixture, runOfSize(4, 1, 3000)),
                    () -> history.append(fixture, run(5, 1, "e", "f")),
                    () -> history.sync(fixture),
                    () -> history.write(fixture, voted(2, 3)),
                    () -> history.sync(fixture),
                    () -> history.write(fixture, notVoted(3)),
                    () -> history.append(fixture, run(3, 3, "C")),
                    () -> history.sync(fixture), // makes the truncation durable
                    () -> history.append(fixture, run(4, 3, "D")),
                    () -> history.append(fixture, runOfSize(5, 3, 2000)),
                    () -> history.sync(fixture),
                    () -> history.write(fixture, voted(3, 2)),
                    () -> history.write(fixture, voted(4, 1)),
                    () -> history.append(fixture, run(5, 4, "E")),
                    () -> history.append(fixture, run(6, 4, "F", "G")),
                    () -> history.sync(fixture));
        }

        @Override
        public void verify(StorageFixture fixture, StoredState found) {
            check.verify(history, fixture, found);
        }
    }

    private static void syncedEntriesSurvive(WriteHistory history, StorageFixture fixture, StoredState found) {
        List<LogEntry> entries = fixture.entriesOf(found);
        List<LogEntry> syncedEntries = history.syncedEntries();
        Expect.that(
                entries.size() >= syncedEntries.size()
                        && entries.subList(0, syncedEntries.size()).equals(syncedEntries),
                "The entries " + syncedEntries + " were synced, but the recovered log is " + entries + ".");
    }

    private static void syncedTermAndVoteSurvive(WriteHistory history, StorageFixture fixture, StoredState found) {
        Expect.that(
                history.hardStatesSinceSync().contains(found.hardState()),
                "Synced " + history.hardStatesSinceSync().getFirst() + ", but found " + found.hardState() + ".");
    }

    private static void termAndVoteChangeTogether(WriteHistory history, StorageFixture fixture, StoredState found) {
        Expect.that(
                history.hardStates().contains(found.hardState()),
                "Wrote " + history.hardStates() + ", but found " + found.hardState() + ".");
    }

    private static void termIsNotBehindItsEntries(WriteHistory history, StorageFixture fixture, StoredState found) {
        Expect.that(
                found.last().term() <= found.hardState().currentTerm(),
                "The last entry " + found.last() + " has a later term than " + found.hardState() + ".");
    }

    private static void unsyncedRunsAreAtomic(WriteHistory history, StorageFixture fixture, StoredState found) {
        List<LogEntry> entries = fixture.entriesOf(found);
        Expect.that(
                history.logs().contains(entries),
                "Expected one of the logs " + history.logsSinceSync() + ", but recovered " + entries + ".");
    }

    private static void syncedTruncationsSurvive(WriteHistory history, StorageFixture fixture, StoredState found) {
        List<LogEntry> entries = fixture.entriesOf(found);
        List<LogEntry> synced = history.logsSinceSync().getFirst();
        for (LogEntry entry : entries) {
            boolean known = history.logsSinceSync().stream().anyMatch(log -> log.contains(entry));
            Expect.that(known, entry + " was recovered, although it was truncated from the synced log " + synced + ".");
        }
        fixture.append(run(found.last().index() + 1, 9, "new"));
        List<LogEntry> grown = fixture.entriesOf(fixture.reopen());
        Expect.equal(grown.subList(0, grown.size() - 1), entries, "the recovered entries after one more append");
    }

    private static void reportedStateIsDurable(WriteHistory history, StorageFixture fixture, StoredState found) {
        List<LogEntry> entries = fixture.entriesOf(found);
        StoredState again = fixture.crashAndOpen(0);

        Expect.equal(again, found, "the state after reopening");
        Expect.equal(fixture.entriesOf(again), entries, "the entries after reopening");
    }

    private static void crashWhileOpening(StorageUnderTest storage) throws Exception {
        boolean[] hit = {true};
        for (int operation = 0; hit[0] && operation < Crashes.MAX_OPERATIONS; operation++) {
            hit[0] = false;
            for (int seed = 0; seed < Crashes.SEEDS; seed++) {
                int at = operation;
                int crashSeed = seed;
                StorageFixture.use(storage, fixture -> hit[0] |= crashDuringRecovery(fixture, at, crashSeed));
            }
        }
        Expect.that(!hit[0], "Opening takes more than " + Crashes.MAX_OPERATIONS + " operations.");
    }

    /**
     * Crashes in the middle of the scenario, and again at this operation of the recovery. Returns whether the recovery
     * reached that operation.
     */
    private static boolean crashDuringRecovery(StorageFixture fixture, int operation, int seed) {
        LogScenario scenario = new LogScenario((history, opened, found) -> {
            syncedEntriesSurvive(history, opened, found);
            syncedTermAndVoteSurvive(history, opened, found);
            unsyncedRunsAreAtomic(history, opened, found);
        });
        scenario.steps(fixture).subList(0, STEPS_BEFORE_SECOND_SYNC_OF_TERM_3).forEach(Runnable::run);
        fixture.crash(seed);
        boolean hit = Crashes.cutPowerDuring(fixture, operation, fixture::open);
        fixture.crash(seed + 1L);
        Crashes.reopenAndVerify(
                fixture, scenario, "After a power cut at operation " + operation + " of open, with seed " + seed);
        return hit;
    }
}
