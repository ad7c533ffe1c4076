package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.Values.at;
import static io.balsa.raft.testkit.conformance.Values.entries;
import static io.balsa.raft.testkit.conformance.Values.membershipRun;
import static io.balsa.raft.testkit.conformance.Values.run;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.StoredState;
import java.util.List;

/** Checks the truncation of entries that an append overwrites. */
final class TruncationChecks {

    static final List<StoragePromise> ALL = List.of(
            StoragePromise.of(
                    "appending-drops-what-follows",
                    "Appending at the index of an existing entry drops that entry and all after it, and none"
                            + " before it, even within a run.",
                    TruncationChecks::appendingTruncates),
            StoragePromise.of(
                    "whole-log-can-be-dropped",
                    "Appending at the first index drops the whole log.",
                    TruncationChecks::wholeLogCanBeDropped),
            StoragePromise.of(
                    "dropped-entries-stay-away",
                    "Truncated entries never reappear, even after a reopen or once the log has grown past them.",
                    TruncationChecks::droppedEntriesDoNotReturn),
            StoragePromise.of(
                    "dropped-terms-are-not-told",
                    "After truncation, open reports only terms that still have entries, each with its current"
                            + " first index.",
                    TruncationChecks::droppedTermsAreNotReported),
            StoragePromise.of(
                    "dropped-memberships-are-not-told",
                    "Open does not report a truncated membership.",
                    TruncationChecks::droppedMembershipsAreNotReported));

    private TruncationChecks() {}

    private static void appendingTruncates(StorageFixture fixture) {
        fixture.append(run(1, 1, "a"), run(2, 1, "b", "c", "d", "e"), run(6, 1, "f"));

        fixture.storage().append(run(4, 2, "D"));
        Expect.equal(
                fixture.entriesFrom(1),
                entries(run(1, 1, "a", "b", "c"), run(4, 2, "D")),
                "the entries before the sync");

        fixture.append(run(2, 3, "B"));
        EntryRun[] remaining = {run(1, 1, "a"), run(2, 3, "B")};
        Expect.equal(fixture.entriesFrom(1), entries(remaining), "the entries once synced");
        Expect.equal(fixture.entriesOf(fixture.reopen()), entries(remaining), "the entries after a restart");
    }

    private static void wholeLogCanBeDropped(StorageFixture fixture) {
        fixture.append(run(1, 1, "a", "b"), run(3, 1, "c"));

        fixture.append(run(1, 2, "A"));

        Expect.equal(fixture.entriesFrom(1), entries(run(1, 2, "A")), "the entries");
        Expect.equal(fixture.entriesOf(fixture.reopen()), entries(run(1, 2, "A")), "the entries after a restart");
    }

    private static void droppedEntriesDoNotReturn(StorageFixture fixture) {
        fixture.append(run(1, 1, "a", "b"), run(3, 1, "c"), run(4, 1, "d"), run(5, 1, "e"));
        fixture.append(run(2, 2, "B"));
        StoredState state = fixture.reopen();
        Expect.equal(state.last(), at(2, 2), "the last entry after a restart");
        Expect.equal(fixture.entriesOf(state), entries(run(1, 1, "a"), run(2, 2, "B")), "the entries after a restart");

        fixture.append(run(3, 2, "C"));
        EntryRun[] remaining = {run(1, 1, "a"), run(2, 2, "B", "C")};
        Expect.equal(fixture.entriesFrom(1), entries(remaining), "the entries when the log has grown");
        Expect.equal(fixture.entriesOf(fixture.reopen()), entries(remaining), "the entries after another restart");
    }

    private static void droppedTermsAreNotReported(StorageFixture fixture) {
        fixture.append(run(1, 1, "a"), run(2, 2, "b"), run(3, 3, "c"));
        fixture.append(run(2, 4, "B"));
        Expect.equal(fixture.reopen().termStarts(), List.of(at(1, 1), at(2, 4)), "the terms");

        fixture.append(run(1, 4, "A"));
        Expect.equal(fixture.reopen().termStarts(), List.of(at(1, 4)), "the terms after the whole log was overwritten");
    }

    private static void droppedMembershipsAreNotReported(StorageFixture fixture) {
        EntryRun kept = membershipRun(1, 1, StorageFixture.INITIAL_MEMBERSHIP);
        fixture.append(kept, membershipRun(2, 1, StorageFixture.LATER_MEMBERSHIP), run(3, 1, "c"));

        fixture.append(run(2, 2, "B"));

        Expect.equal(fixture.reopen().memberships(), entries(kept), "the memberships");
    }
}
