package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.Values.announced;
import static io.balsa.raft.testkit.conformance.Values.at;
import static io.balsa.raft.testkit.conformance.Values.entries;
import static io.balsa.raft.testkit.conformance.Values.membershipRun;
import static io.balsa.raft.testkit.conformance.Values.notVoted;
import static io.balsa.raft.testkit.conformance.Values.run;
import static io.balsa.raft.testkit.conformance.Values.voted;

import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import java.util.List;
import java.util.Optional;

/** Checks that an installed snapshot replaces the log. */
final class InstallChecks {

    static final List<StoragePromise> ALL = List.of(
            StoragePromise.of(
                    "installing-keeps-what-follows",
                    "If the log has the snapshot's last entry, the entries after it are kept.",
                    InstallChecks::keepsLaterEntries),
            StoragePromise.of(
                    "installing-replaces-a-shorter-log",
                    "If the log ends before the snapshot, it is discarded and continues after the snapshot.",
                    InstallChecks::replacesAShorterLog),
            StoragePromise.of(
                    "installing-replaces-another-log",
                    "If the log conflicts with the snapshot's last entry, it is discarded permanently.",
                    InstallChecks::replacesAConflictingLog),
            StoragePromise.of(
                    "installing-replaces-memberships",
                    "Open does not report the memberships and terms of a log that a snapshot replaced.",
                    InstallChecks::replacesMemberships),
            StoragePromise.of(
                    "nothing-is-read-below-the-base",
                    "Reading entries that a snapshot replaced throws a StorageException; the library then sends"
                            + " the snapshot.",
                    InstallChecks::nothingIsReadBelowTheBase),
            StoragePromise.of(
                    "nothing-is-written-below-the-base",
                    "Appending inside the range that a snapshot replaced is refused and changes nothing.",
                    InstallChecks::nothingIsWrittenBelowTheBase),
            StoragePromise.of(
                    "older-snapshots-change-nothing",
                    "Installing a snapshot that ends before the log begins does nothing.",
                    InstallChecks::olderSnapshotsChangeNothing),
            StoragePromise.of(
                    "missing-snapshots-are-not-installed",
                    "Installing a missing snapshot is refused with an IllegalArgumentException.",
                    InstallChecks::missingSnapshotsAreNotInstalled),
            StoragePromise.of(
                    "opening-finishes-installing",
                    "Open installs a committed snapshot that is ahead of the log or conflicts with it.",
                    InstallChecks::openingFinishesInstalling),
            StoragePromise.of(
                    "opening-takes-the-later-term",
                    "When open installs a snapshot of a later term, it adopts that term without a vote; otherwise"
                            + " term and vote stay.",
                    InstallChecks::openingAdoptsTheLaterTerm));

    private InstallChecks() {}

    private static void keepsLaterEntries(StorageFixture fixture) {
        fixture.appendSix();

        fixture.install(at(4, 2), "received");

        Expect.equal(fixture.entriesFrom(5), entries(run(5, 2, "e5", "e6")), "the entries after the snapshot");
        StoredState state = fixture.reopen();
        Expect.equal(state.last(), at(6, 2), "the last entry");
        Expect.equal(state.snapshot(), Optional.of(announced(at(4, 2), "received")), "the snapshot");
        Expect.equal(fixture.entriesFrom(5), entries(run(5, 2, "e5", "e6")), "the entries after a restart");
    }

    private static void replacesAShorterLog(StorageFixture fixture) {
        fixture.appendSix();

        fixture.install(at(100, 3), "received");
        Expect.equal(fixture.entriesFrom(101), List.of(), "the entries after the snapshot");
        fixture.append(run(101, 3, "next"));

        Expect.equal(fixture.entriesFrom(101), entries(run(101, 3, "next")), "the entries after the snapshot");
        StoredState state = fixture.reopen();
        Expect.equal(state.base(), at(100, 3), "the log's base");
        Expect.equal(state.last(), at(101, 3), "the last entry");
        Expect.equal(state.termStarts(), List.of(at(101, 3)), "the terms");
        Expect.equal(state.snapshot(), Optional.of(announced(at(100, 3), "received")), "the snapshot");
        Expect.equal(fixture.entriesOf(state), entries(run(101, 3, "next")), "the entries after a restart");
    }

    private static void replacesAConflictingLog(StorageFixture fixture) {
        fixture.appendSix();

        fixture.install(at(4, 3), "received");

        Expect.equal(fixture.entriesFrom(5), List.of(), "the entries after the snapshot");
        StoredState state = fixture.reopen();
        Expect.equal(state.base(), at(4, 3), "the log's base");
        Expect.equal(state.last(), at(4, 3), "the position of the last entry");
        Expect.equal(state.termStarts(), List.of(), "the terms");
        fixture.append(run(5, 3, "new"));
        StoredState later = fixture.reopen();
        Expect.equal(fixture.entriesOf(later), entries(run(5, 3, "new")), "the entries appended after the snapshot");
    }

    private static void replacesMemberships(StorageFixture fixture) {
        fixture.append(
                membershipRun(1, 1, StorageFixture.INITIAL_MEMBERSHIP),
                membershipRun(2, 1, StorageFixture.LATER_MEMBERSHIP));

        fixture.install(at(10, 1), "received");

        StoredState state = fixture.reopen();
        Expect.equal(state.memberships(), List.of(), "the memberships");
        Expect.equal(state.termStarts(), List.of(), "the terms");
        Expect.equal(
                state.snapshot().orElseThrow().membership(),
                StorageFixture.LATER_MEMBERSHIP,
                "the membership of the snapshot");
    }

    private static void nothingIsReadBelowTheBase(StorageFixture fixture) {
        fixture.appendSix();
        fixture.install(at(100, 3), "received");
        fixture.append(run(101, 3, "next"));
        for (long from : List.of(1L, 4L, 99L, 100L)) {
            Expect.refusal(
                    StorageException.class,
                    "Reading entry " + from + ", which the snapshot at index 100 replaced,",
                    () -> fixture.storage().read(from, 101, StorageFixture.UNLIMITED));
        }
        Expect.equal(fixture.entriesFrom(101), entries(run(101, 3, "next")), "the entries after the snapshot");
    }

    private static void nothingIsWrittenBelowTheBase(StorageFixture fixture) {
        fixture.appendSix();
        fixture.install(at(100, 3), "received");
        fixture.append(run(101, 3, "next"));
        for (long index : List.of(1L, 50L, 100L)) {
            Expect.refusal(
                    RuntimeException.class,
                    "An append at index " + index + " to a log that begins after 100",
                    () -> fixture.storage().append(run(index, 3, "x")));
        }
        StoredState state = fixture.reopen();
        Expect.equal(state.base(), at(100, 3), "the log's base");
        Expect.equal(fixture.entriesOf(state), entries(run(101, 3, "next")), "the entries");
    }

    private static void olderSnapshotsChangeNothing(StorageFixture fixture) {
        fixture.install(at(100, 3), "received");
        fixture.append(run(101, 3, "next"));
        try {
            fixture.install(at(50, 2), "late");
        } catch (IllegalArgumentException _) {
            // The storage may discard the older snapshot on commit, and then has nothing to install.
        }
        Expect.equal(fixture.entriesFrom(101), entries(run(101, 3, "next")), "the entries");
        StoredState state = fixture.reopen();
        Expect.equal(state.base(), at(100, 3), "the log's base");
        Expect.equal(fixture.entriesOf(state), entries(run(101, 3, "next")), "the entries after a restart");
    }

    private static void missingSnapshotsAreNotInstalled(StorageFixture fixture) {
        Expect.refusal(
                IllegalArgumentException.class,
                "Installing a missing snapshot",
                () -> fixture.storage().installSnapshot(announced(at(4, 2), "nowhere")));
        Expect.equal(fixture.reopen().base(), LogPosition.ZERO, "the log's base");
    }

    private static void openingFinishesInstalling(StorageFixture fixture) {
        fixture.appendSix();
        fixture.receive(at(4, 3), "contradicts");
        StoredState state = fixture.reopen();
        Expect.equal(state.base(), at(4, 3), "the base of a log that conflicted with the snapshot");
        Expect.equal(fixture.entriesOf(state), List.of(), "the entries of a log that conflicted with the snapshot");

        fixture.receive(at(100, 3), "received");
        StoredState later = fixture.reopen();
        Expect.equal(later.base(), at(100, 3), "the base of a log that ended before the snapshot");
        Expect.equal(later.last(), at(100, 3), "the position of the last entry");
        Expect.equal(later.snapshot(), Optional.of(announced(at(100, 3), "received")), "the snapshot");
        Expect.equal(fixture.reopen(), later, "the state after reopening");
    }

    private static void openingAdoptsTheLaterTerm(StorageFixture fixture) {
        fixture.appendSix();
        fixture.storage().writeHardState(voted(2, 2));
        fixture.storage().sync();
        fixture.receive(at(100, 7), "received");
        Expect.equal(fixture.reopen().hardState(), notVoted(7), "term and vote after a snapshot of term 7");

        fixture.storage().writeHardState(voted(9, 2));
        fixture.storage().sync();
        fixture.receive(at(200, 8), "received");
        Expect.equal(fixture.reopen().hardState(), voted(9, 2), "term and vote after a snapshot of term 8");
        fixture.receive(at(300, 9), "received");
        Expect.equal(fixture.reopen().hardState(), voted(9, 2), "term and vote after a snapshot of term 9");
    }
}
