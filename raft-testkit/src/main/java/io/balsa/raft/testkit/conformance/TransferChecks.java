package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.Values.announced;
import static io.balsa.raft.testkit.conformance.Values.at;
import static io.balsa.raft.testkit.conformance.Values.bytes;

import io.balsa.raft.storage.DamagedSnapshotException;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import java.util.List;
import java.util.Optional;

/** Checks snapshots that are received from another server. */
final class TransferChecks {

    private static final LogPosition LAST = at(9, 2);
    private static final String CONTENTS = Values.longText();
    private static final int FIRST_PART_BYTES = 250_000;

    static final List<StoragePromise> ALL = List.of(
            StoragePromise.of(
                    "received-snapshots-are-kept",
                    "A fully received and committed snapshot survives a reopen and matches its metadata.",
                    TransferChecks::receivedSnapshotsAreKept),
            StoragePromise.of(
                    "transfers-go-on",
                    "An interrupted transfer resumes at or shortly before where it stopped, and yields the"
                            + " announced snapshot.",
                    fixture -> transfersResume(fixture, /* restart= */ false)),
            StoragePromise.of(
                    "transfers-survive-restarts",
                    "A transfer also resumes after the store is reopened.",
                    fixture -> transfersResume(fixture, /* restart= */ true)),
            StoragePromise.of(
                    "transfers-are-not-mixed",
                    "A transfer of a different snapshot, even at the same position, starts at 0 and deletes the"
                            + " earlier partial one.",
                    TransferChecks::transfersAreNotMixed),
            StoragePromise.of(
                    "unfinished-transfers-are-invisible",
                    "A partly received or uncommitted snapshot is not visible, even after a restart.",
                    TransferChecks::unfinishedTransfersAreInvisible),
            StoragePromise.of(
                    "damaged-transfers-are-refused",
                    "A size or checksum mismatch throws a DamagedSnapshotException and discards the data: the"
                            + " next transfer starts at 0.",
                    TransferChecks::corruptTransfersAreRefused));

    private TransferChecks() {}

    private static void receivedSnapshotsAreKept(StorageFixture fixture) {
        for (String contents : List.of(CONTENTS, "", "short")) {
            SnapshotInfo received = fixture.receive(LAST, contents);
            Expect.equal(received, announced(LAST, contents), "the result of commit");
            Expect.that(fixture.contentsOf(LAST).equals(contents), "The snapshot differs from the bytes received.");

            Expect.equal(fixture.reopen().snapshot(), Optional.of(received), "the snapshot after a restart");
            Expect.that(fixture.contentsOf(LAST).equals(contents), "The snapshot's bytes differ after a restart.");
        }
    }

    private static void receivePart(StorageFixture fixture) {
        try (SnapshotSink sink = fixture.storage().receiveSnapshot(announced(LAST, CONTENTS))) {
            sink.write(bytes(CONTENTS.substring(0, FIRST_PART_BYTES)));
        }
    }

    private static void transfersResume(StorageFixture fixture, boolean restart) {
        receivePart(fixture);
        if (restart) {
            fixture.reopen();
        }

        try (SnapshotSink sink = fixture.storage().receiveSnapshot(announced(LAST, CONTENTS))) {
            Expect.that(
                    sink.position() > FIRST_PART_BYTES / 2 && sink.position() <= FIRST_PART_BYTES,
                    "A transfer that stopped at " + FIRST_PART_BYTES + " resumes at " + sink.position() + ".");
            sink.write(bytes(CONTENTS.substring((int) sink.position())));
            Expect.equal(sink.commit(), announced(LAST, CONTENTS), "the result of commit");
        }
        Expect.that(fixture.contentsOf(LAST).equals(CONTENTS), "The snapshot differs from the bytes received.");
    }

    private static void transfersAreNotMixed(StorageFixture fixture) {
        receivePart(fixture);
        String other = CONTENTS.replace("line", "LINE");
        try (SnapshotSink sink = fixture.storage().receiveSnapshot(announced(LAST, other))) {
            Expect.equal(sink.position(), 0L, "the start offset of a transfer with other contents");
        }
        try (SnapshotSink sink = fixture.storage().receiveSnapshot(announced(LAST, CONTENTS))) {
            Expect.equal(sink.position(), 0L, "the start offset of the first transfer after a different one");
        }
        receivePart(fixture);
        try (SnapshotSink sink = fixture.storage().receiveSnapshot(announced(at(10, 2), CONTENTS))) {
            Expect.equal(sink.position(), 0L, "the start offset of a transfer for another log position");
        }
        Expect.equal(fixture.receive(LAST, other), announced(LAST, other), "the result of a complete transfer");
    }

    private static void unfinishedTransfersAreInvisible(StorageFixture fixture) {
        receivePart(fixture);
        Expect.that(!fixture.hasSnapshot(LAST), "A partly received snapshot can be opened.");
        try (SnapshotSink sink = fixture.storage().receiveSnapshot(announced(LAST, CONTENTS))) {
            sink.write(bytes(CONTENTS.substring((int) sink.position())));
            Expect.that(!fixture.hasSnapshot(LAST), "A snapshot can be opened before its commit.");
        }
        Expect.that(!fixture.hasSnapshot(LAST), "A snapshot that was closed without a commit can be opened.");
        Expect.equal(fixture.reopen().snapshot(), Optional.empty(), "the snapshot when none was committed");
        Expect.equal(fixture.reopen().base(), LogPosition.ZERO, "the log's base");
    }

    private static void corruptTransfersAreRefused(StorageFixture fixture) {
        SnapshotInfo announced = announced(LAST, "announced");
        for (String actual : List.of("short", "otherwise", "much too long for it", "")) {
            try (SnapshotSink sink = fixture.storage().receiveSnapshot(announced)) {
                Expect.refusal(
                        DamagedSnapshotException.class, "Receiving '" + actual + "' instead of 'announced'", () -> {
                            sink.write(bytes(actual));
                            sink.commit();
                        });
            }
            Expect.that(!fixture.hasSnapshot(LAST), "A refused snapshot can be opened.");
            try (SnapshotSink sink = fixture.storage().receiveSnapshot(announced)) {
                Expect.equal(sink.position(), 0L, "the start offset after '" + actual + "' was refused");
            }
        }
        Expect.equal(fixture.receive(LAST, "announced"), announced, "the result of a complete transfer");
    }
}
