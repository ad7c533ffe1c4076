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

    private static final int BEFORE_SECOND_SYNC_OF_TERM_3 = 13; // counted in the steps of the scenario below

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
                    CrashChecks::unsyncedRunsAreWholeOrNotThere),
            promise(
                    "synced-drops-are-final",
                    "A synced truncation survives a crash, even once the log has grown past it.",
                    CrashChecks::syncedDropsAreFinal),
            promise(
                    "what-was-told-is-durable",
                    "Everything that open reports is durable.",
                    CrashChecks::reportedStateIsDurable),
            StoragePromise.ofMany(
                    "crashes-while-opening-do-no-harm",
                    "A crash during recovery loses nothing that was synced.",
                    CrashChecks::crashWhileOpening,
                    Ability.CRASH,
                    Ability.CRASH_AT_OPERATION));

    private CrashChecks() {}

    private interface Judge {
        void judge(Ledger ledger, StorageFixture fixture, StoredState found);
    }

    private static StoragePromise promise(String name, String sentence, Judge judge) {
        return StoragePromise.ofMany(
                name, sentence, storage -> Crashes.everywhere(storage, () -> new LogScenario(judge)), Ability.CRASH);
    }

    /** Changes terms, and appends and truncates entries. */
    private static final class LogScenario implements CrashScenario {

        private final Ledger ledger = new Ledger();
        private final Judge judge;

        LogScenario(Judge judge) {
            this.judge = judge;
        }

        @Override
        public List<Runnable> steps(StorageFixture fixture) {
            return List.of(
                    () -> ledger.write(fixture, voted(1, 1)),
                    () -> ledger.append(fixture, run(1, 1, "a", "b", "c")),
                    () -> ledger.sync(fixture),
                    () -> ledger.append(fixture, runOfSize(4, 1, 3000)),
                    () -> ledger.append(fixture, run(5, 1, "e", "f")),
                    () -> ledger.sync(fixture),
                    () -> ledger.write(fixture, voted(2, 3)),
                    () -> ledger.sync(fixture),
                    () -> ledger.write(fixture, notVoted(3)),
                    () -> ledger.append(fixture, run(3, 3, "C")),
                    () -> ledger.sync(fixture), // the log is shorter now than it was
                    () -> ledger.append(fixture, run(4, 3, "D")),
                    () -> ledger.append(fixture, runOfSize(5, 3, 2000)),
                    () -> ledger.sync(fixture),
                    () -> ledger.write(fixture, voted(3, 2)),
                    () -> ledger.write(fixture, voted(4, 1)),
                    () -> ledger.append(fixture, run(5, 4, "E")),
                    () -> ledger.append(fixture, run(6, 4, "F", "G")),
                    () -> ledger.sync(fixture));
        }

        @Override
        public void judge(StorageFixture fixture, StoredState found) {
            judge.judge(ledger, fixture, found);
        }
    }

    private static void syncedEntriesSurvive(Ledger ledger, StorageFixture fixture, StoredState found) {
        List<LogEntry> entries = fixture.entriesOf(found);
        List<LogEntry> syncedEntries = ledger.syncedEntries();
        Expect.that(
                entries.size() >= syncedEntries.size()
                        && entries.subList(0, syncedEntries.size()).equals(syncedEntries),
                "The entries " + syncedEntries + " were synced, but there are only " + entries + ".");
    }

    private static void syncedTermAndVoteSurvive(Ledger ledger, StorageFixture fixture, StoredState found) {
        Expect.that(
                ledger.hardStatesSinceSync().contains(found.hardState()),
                "Synced " + ledger.hardStatesSinceSync().get(0) + ", but found " + found.hardState() + ".");
    }

    private static void termAndVoteChangeTogether(Ledger ledger, StorageFixture fixture, StoredState found) {
        Expect.that(
                ledger.hardStates().contains(found.hardState()),
                "Wrote " + ledger.hardStates() + ", but found " + found.hardState() + ".");
    }

    private static void termIsNotBehindItsEntries(Ledger ledger, StorageFixture fixture, StoredState found) {
        Expect.that(
                found.last().term() <= found.hardState().currentTerm(),
                "There is an entry " + found.last() + ", but only " + found.hardState() + ".");
    }

    private static void unsyncedRunsAreWholeOrNotThere(Ledger ledger, StorageFixture fixture, StoredState found) {
        List<LogEntry> entries = fixture.entriesOf(found);
        Expect.that(
                ledger.logs().contains(entries),
                "The log was " + ledger.logsSinceSync() + " since the last sync, but is found as " + entries + ".");
    }

    private static void syncedDropsAreFinal(Ledger ledger, StorageFixture fixture, StoredState found) {
        List<LogEntry> entries = fixture.entriesOf(found);
        List<LogEntry> synced = ledger.logsSinceSync().get(0);
        for (LogEntry entry : entries) {
            boolean known = ledger.logsSinceSync().stream().anyMatch(log -> log.contains(entry));
            Expect.that(known, entry + " was found, but was truncated before the last sync, of " + synced + ".");
        }
        fixture.append(run(found.last().index() + 1, 9, "new"));
        List<LogEntry> grown = fixture.entriesOf(fixture.reopen());
        Expect.equal(grown.subList(0, grown.size() - 1), entries, "the entries before one that was appended later");
    }

    private static void reportedStateIsDurable(Ledger ledger, StorageFixture fixture, StoredState found) {
        List<LogEntry> entries = fixture.entriesOf(found);
        StoredState again = fixture.crashAndOpen(0);

        Expect.equal(again, found, "the state after reopening");
        Expect.equal(fixture.entriesOf(again), entries, "the entries after the next opening");
    }

    private static void crashWhileOpening(StorageUnderTest storage) throws Exception {
        boolean[] hit = {true};
        for (int operation = 0; hit[0] && operation < Crashes.MAX_OPERATIONS; operation++) {
            hit[0] = false;
            for (int seed = 0; seed < Crashes.SEEDS; seed++) {
                int at = operation;
                int crashSeed = seed;
                StorageFixture.use(storage, fixture -> hit[0] |= crashInOpening(fixture, at, crashSeed));
            }
        }
        Expect.that(!hit[0], "Opening takes more than " + Crashes.MAX_OPERATIONS + " operations.");
    }

    /** Crashes in the middle of the scenario, and again during recovery. */
    private static boolean crashInOpening(StorageFixture fixture, int operation, int seed) {
        LogScenario scenario = new LogScenario((ledger, opened, found) -> {
            syncedEntriesSurvive(ledger, opened, found);
            syncedTermAndVoteSurvive(ledger, opened, found);
            unsyncedRunsAreWholeOrNotThere(ledger, opened, found);
        });
        scenario.steps(fixture).subList(0, BEFORE_SECOND_SYNC_OF_TERM_3).forEach(Runnable::run);
        fixture.crash(seed);
        boolean hit = Crashes.cutPowerDuring(fixture, operation, fixture::open);
        fixture.crash(seed + 1L);
        Crashes.judge(
                fixture,
                scenario,
                "When the power goes off at operation " + operation + " of an opening, seed " + seed);
        return hit;
    }
}
