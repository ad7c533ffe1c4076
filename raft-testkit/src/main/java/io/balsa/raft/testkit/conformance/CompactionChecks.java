package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.Values.at;
import static io.balsa.raft.testkit.conformance.Values.entries;
import static io.balsa.raft.testkit.conformance.Values.membershipRun;
import static io.balsa.raft.testkit.conformance.Values.run;
import static io.balsa.raft.testkit.conformance.Values.runOfSize;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StoredState;
import java.util.List;

/** Checks the compaction of entries that a snapshot covers. */
final class CompactionChecks {

    private static final int ENTRIES = 40;

    static final List<StoragePromise> ALL = List.of(
            StoragePromise.of(
                    "compaction-keeps-what-follows",
                    "Compaction up to an index keeps all entries after it, and leaves no gap.",
                    CompactionChecks::keepsLaterEntries),
            StoragePromise.of(
                    "compaction-tells-the-base",
                    "After compaction, open reports a base at or below the index, its term, and the terms and"
                            + " memberships of the remaining entries.",
                    CompactionChecks::reportsTheBase),
            StoragePromise.of(
                    "compaction-needs-a-snapshot",
                    "Compaction of entries that no snapshot covers is refused with an IllegalArgumentException, and drops"
                            + " nothing.",
                    CompactionChecks::needsASnapshot),
            StoragePromise.of(
                    "compaction-may-be-repeated",
                    "Compaction up to an index that is already compacted does nothing.",
                    CompactionChecks::mayBeRepeated),
            StoragePromise.of(
                    "log-goes-on-after-compaction",
                    "Appending and truncating still work after compaction, even of the whole log.",
                    CompactionChecks::logIsWritableAfterCompaction));

    private CompactionChecks() {}

    /** Entries 1 to 40, in two runs per term, large enough for several segments. */
    private static EntryRun[] longLog() {
        EntryRun[] runs = new EntryRun[ENTRIES];
        for (int i = 0; i < ENTRIES; i++) {
            runs[i] = runOfSize(i + 1, 1 + i / 2, 2000);
        }
        return runs;
    }

    private static LogPosition positionOf(long index) {
        return index == 0 ? LogPosition.ZERO : at(index, 1 + (index - 1) / 2);
    }

    private static void keepsLaterEntries(StorageFixture fixture) {
        EntryRun[] runs = longLog();
        List<LogEntry> all = entries(runs);
        fixture.append(runs);
        for (int index : List.of(1, 7, 20, 39)) {
            fixture.takeSnapshot(positionOf(index), "state " + index);
            fixture.storage().compact(index);
            fixture.storage().sync();
            Expect.that(
                    fixture.entriesFrom(index + 1).equals(all.subList(index, ENTRIES)),
                    "The entries after " + index + " changed when the log was compacted up to that index.");
            StoredState state = fixture.reopen();
            Expect.equal(state.last(), positionOf(ENTRIES), "the last entry");
            Expect.that(
                    fixture.entriesOf(state)
                            .equals(all.subList((int) state.base().index(), ENTRIES)),
                    "The entries after " + state.base() + ", the log's base, differ after a restart.");
        }
    }

    private static void reportsTheBase(StorageFixture fixture) {
        EntryRun membershipEntry = membershipRun(ENTRIES + 1, 30, StorageFixture.LATER_MEMBERSHIP);
        fixture.append(longLog());
        fixture.append(membershipEntry);
        fixture.takeSnapshot(positionOf(30), "state");
        fixture.storage().compact(25);
        fixture.storage().sync();

        StoredState state = fixture.reopen();

        long base = state.base().index();
        Expect.that(base <= 25, "The log begins after " + base + ", but was compacted up to 25 only.");
        Expect.equal(state.base(), positionOf(base), "the log's base");
        Expect.equal(state.termStarts().getFirst(), positionOf(base + 1), "the start of the first remaining term");
        Expect.equal(state.memberships(), entries(membershipEntry), "the memberships");
        Expect.equal(state.snapshot().orElseThrow().last(), positionOf(30), "the end of the snapshot");
    }

    private static void needsASnapshot(StorageFixture fixture) {
        fixture.appendSix();
        Expect.refusal(
                IllegalArgumentException.class,
                "Compaction without a snapshot",
                () -> fixture.storage().compact(1));
        fixture.takeSnapshot(at(4, 2), "state");
        Expect.refusal(
                IllegalArgumentException.class,
                "Compaction beyond the snapshot",
                () -> fixture.storage().compact(5));
        Expect.equal(fixture.entriesFrom(1).size(), 6, "the number of entries");
    }

    private static void mayBeRepeated(StorageFixture fixture) {
        fixture.append(longLog());
        fixture.takeSnapshot(positionOf(30), "state");
        fixture.storage().compact(30);
        fixture.storage().compact(30);
        fixture.storage().compact(10);
        fixture.storage().compact(0);
        fixture.storage().sync();

        StoredState state = fixture.reopen();
        Expect.equal(
                fixture.entriesOf(state).size(), ENTRIES - (int) state.base().index(), "the number of entries");
        Expect.equal(fixture.entriesFrom(31), entries(longLog()).subList(30, ENTRIES), "the entries after 30");
    }

    private static void logIsWritableAfterCompaction(StorageFixture fixture) {
        fixture.appendSix();
        fixture.takeSnapshot(at(6, 2), "state");
        fixture.storage().compact(6);
        fixture.append(run(7, 3, "a", "b", "c"));
        fixture.append(run(8, 4, "B"));
        EntryRun[] remaining = {run(7, 3, "a"), run(8, 4, "B")};
        Expect.equal(fixture.entriesFrom(7), entries(remaining), "the entries appended after compacting the whole log");
        StoredState state = fixture.reopen();
        Expect.equal(state.last(), at(8, 4), "the last entry");
        Expect.equal(fixture.entriesFrom(7), entries(remaining), "the entries after a restart");
    }
}
