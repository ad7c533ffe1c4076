package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.StorageFixture.LATER_MEMBERSHIP;
import static io.balsa.raft.testkit.conformance.Values.announced;
import static io.balsa.raft.testkit.conformance.Values.at;
import static io.balsa.raft.testkit.conformance.Values.bytes;

import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.StoredState;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Checks how locally taken snapshots are written and read. */
final class SnapshotChecks {

    static final List<StoragePromise> ALL = List.of(
            StoragePromise.of(
                    "snapshots-are-kept",
                    "A committed snapshot is read back unchanged, with its position, membership, size and"
                            + " checksum; this includes empty and large snapshots.",
                    SnapshotChecks::snapshotsAreKept),
            StoragePromise.of(
                    "file-sets-are-kept",
                    "A file set, taken or received, reads back as its manifest followed by its files.",
                    SnapshotChecks::fileSetsAreKept),
            StoragePromise.of(
                    "snapshots-leave-the-log-alone",
                    "Taking a snapshot drops no entry; only compaction does.",
                    SnapshotChecks::snapshotsLeaveTheLogAlone),
            StoragePromise.of(
                    "newest-snapshot-is-told",
                    "Open reports the newest snapshot, which is readable; of two at one position, the later wins.",
                    SnapshotChecks::newestSnapshotIsReported),
            StoragePromise.of(
                    "snapshots-are-read-from-anywhere",
                    "A snapshot read at any offset fills the buffer unless the snapshot ends, and returns 0 at the end.",
                    SnapshotChecks::snapshotsAreReadAtAnyOffset),
            StoragePromise.of(
                    "missing-snapshots-are-not-opened",
                    "Opening a missing snapshot returns empty, even if one has the same index and another term.",
                    SnapshotChecks::missingSnapshotsAreNotOpened),
            StoragePromise.of(
                    "unfinished-snapshots-are-invisible",
                    "An uncommitted snapshot is never visible and does not block the next one.",
                    SnapshotChecks::unfinishedSnapshotsAreInvisible),
            StoragePromise.of(
                    "sinks-know-their-position",
                    "A sink's position is the number of bytes written to it.",
                    SnapshotChecks::sinksReportTheirPosition),
            StoragePromise.of(
                    "one-sink-at-a-time",
                    "While a sink is open, opening another throws an IllegalStateException and leaves the first"
                            + " usable.",
                    SnapshotChecks::oneSinkAtATime),
            StoragePromise.of(
                    "commit-ends-a-sink",
                    "A committed sink rejects writes, and closing it has no effect.",
                    SnapshotChecks::commitEndsASink),
            StoragePromise.of(
                    "snapshots-stay-while-they-are-read",
                    "An open snapshot stays readable, even after newer snapshots have caused its deletion.",
                    SnapshotChecks::snapshotsStayWhileTheyAreRead));

    private SnapshotChecks() {}

    private static void snapshotsAreKept(StorageFixture fixture) {
        fixture.appendSix();
        for (String contents : List.of("state", "", Values.longText())) {
            SnapshotInfo taken = fixture.takeSnapshot(at(4, 2), contents);
            Expect.equal(taken, announced(at(4, 2), contents), "the result of commit");
            Expect.that(fixture.contentsOf(at(4, 2)).equals(contents), "The bytes read differ from those written.");

            Expect.equal(fixture.reopen().snapshot(), Optional.of(taken), "the snapshot after a restart");
            Expect.that(fixture.contentsOf(at(4, 2)).equals(contents), "The snapshot's bytes differ after a restart.");
        }
    }

    private static void fileSetsAreKept(StorageFixture fixture) {
        List<SnapshotFile> files = List.of(file("a", "same"), file("empty", ""), file("b", "same"), file("c", "other"));
        ByteBuffer stream = ByteBuffer.allocate(1024);
        fixture.appendSix();
        SnapshotInfo taken;
        try (SnapshotSink sink = fixture.storage().beginSnapshot(at(4, 2), 0, LATER_MEMBERSHIP)) {
            FileManifest.writeStream(files, stream::put, () -> {});
            sink.writeFiles(files, () -> {});
            taken = sink.commit();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        expectContents(fixture, taken, stream.flip());

        SnapshotInfo sent = new SnapshotInfo(at(9, 3), 0, LATER_MEMBERSHIP, taken.sizeBytes(), taken.checksum());
        try (SnapshotSink sink = fixture.storage().receiveSnapshot(sent)) {
            sink.write(stream.duplicate());
            sink.commit();
        }
        expectContents(fixture, sent, stream);
    }

    private static SnapshotFile file(String name, String text) {
        return SnapshotFile.copied(name, () -> new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static void expectContents(StorageFixture fixture, SnapshotInfo snapshot, ByteBuffer stream) {
        try (SnapshotSource source =
                fixture.storage().openSnapshot(snapshot.last()).orElseThrow()) {
            ByteBuffer read = ByteBuffer.allocate(stream.capacity());
            source.read(0, read);
            Expect.equal(read.flip(), stream, "the stream of a file set");
        }
    }

    private static void snapshotsLeaveTheLogAlone(StorageFixture fixture) {
        fixture.appendSix();
        var before = fixture.entriesFrom(1);
        fixture.takeSnapshot(at(4, 2), "state");

        StoredState state = fixture.reopen();

        Expect.equal(state.base(), LogPosition.ZERO, "the log's base");
        Expect.equal(fixture.entriesOf(state), before, "the entries");
    }

    private static void newestSnapshotIsReported(StorageFixture fixture) {
        fixture.appendSix();
        fixture.takeSnapshot(at(2, 1), "two");
        fixture.takeSnapshot(at(5, 2), "five");
        Expect.equal(fixture.reopen().snapshot(), Optional.of(announced(at(5, 2), "five")), "the snapshot");

        SnapshotInfo again = fixture.takeSnapshot(at(5, 2), "five, once more");
        Expect.equal(fixture.contentsOf(at(5, 2)), "five, once more", "the contents of the later snapshot");
        Expect.equal(fixture.reopen().snapshot(), Optional.of(again), "the later of two snapshots at one position");
        Expect.equal(fixture.contentsOf(at(5, 2)), "five, once more", "its contents after a restart");

        SnapshotInfo newest = fixture.takeSnapshot(at(6, 2), "six");
        Expect.equal(fixture.reopen().snapshot(), Optional.of(newest), "the newest snapshot");
    }

    private static void snapshotsAreReadAtAnyOffset(StorageFixture fixture) {
        fixture.appendSix();
        String contents = Values.longText();
        fixture.takeSnapshot(at(4, 2), contents);
        try (SnapshotSource source = fixture.storage().openSnapshot(at(4, 2)).orElseThrow()) {
            for (int from : List.of(0, 1, 511, 512, 65_535, 65_536, 100_000, contents.length() - 7)) {
                for (int bufferBytes : List.of(1, 7, 4096, 150_000)) {
                    ByteBuffer into = ByteBuffer.allocate(bufferBytes);
                    int length = Math.min(bufferBytes, contents.length() - from);
                    String what = bufferBytes + " bytes at offset " + from;
                    Expect.equal(source.read(from, into), length, "the result of reading " + what);
                    Expect.that(
                            Values.text(into.flip()).equals(contents.substring(from, from + length)),
                            "The bytes read differ from those written: " + what);
                }
            }
            ByteBuffer into = ByteBuffer.allocate(10);
            Expect.equal(source.read(contents.length(), into), 0, "the bytes read at the end");
            Expect.equal(source.read(contents.length() + 1000L, into), 0, "the bytes read past the end");
        }
    }

    private static void missingSnapshotsAreNotOpened(StorageFixture fixture) {
        fixture.appendSix();
        Expect.that(!fixture.hasSnapshot(at(4, 2)), "A snapshot that was never taken can be opened.");
        fixture.takeSnapshot(at(4, 2), "state");
        Expect.that(!fixture.hasSnapshot(at(5, 2)), "Opening index 5 finds the snapshot at index 4.");
        Expect.that(!fixture.hasSnapshot(at(4, 1)), "Opening term 1 finds the snapshot of term 2.");
    }

    private static void unfinishedSnapshotsAreInvisible(StorageFixture fixture) {
        fixture.appendSix();
        SnapshotSink sink = fixture.storage().beginSnapshot(at(4, 2), 2, LATER_MEMBERSHIP);
        sink.write(bytes(Values.longText()));
        Expect.that(!fixture.hasSnapshot(at(4, 2)), "A snapshot that is still being written can be opened.");
        sink.close();
        Expect.that(!fixture.hasSnapshot(at(4, 2)), "An abandoned snapshot can be opened.");
        Expect.equal(fixture.reopen().snapshot(), Optional.empty(), "the snapshot after one was abandoned");
        Expect.that(!fixture.hasSnapshot(at(4, 2)), "An abandoned snapshot can be opened after a restart.");

        fixture.takeSnapshot(at(4, 2), "whole");
        Expect.equal(fixture.contentsOf(at(4, 2)), "whole", "the contents of the next snapshot");
    }

    private static void sinksReportTheirPosition(StorageFixture fixture) {
        fixture.appendSix();
        try (SnapshotSink sink = fixture.storage().beginSnapshot(at(4, 2), 2, LATER_MEMBERSHIP)) {
            Expect.equal(sink.position(), 0L, "the initial position");
            sink.write(bytes("1234"));
            Expect.equal(sink.position(), 4L, "the position after 4 bytes");
            sink.write(bytes(""));
            sink.write(bytes("56"));
            Expect.equal(sink.position(), 6L, "the position after 2 more");
            sink.commit();
        }
        Expect.equal(fixture.contentsOf(at(4, 2)), "123456", "the contents");
    }

    private static void oneSinkAtATime(StorageFixture fixture) {
        fixture.appendSix();
        try (SnapshotSink first = fixture.storage().beginSnapshot(at(4, 2), 2, LATER_MEMBERSHIP)) {
            Expect.refusal(
                    IllegalStateException.class,
                    "A second snapshot",
                    () -> fixture.storage().beginSnapshot(at(5, 2), 2, LATER_MEMBERSHIP));
            Expect.refusal(
                    IllegalStateException.class,
                    "A transfer while a snapshot is being written",
                    () -> fixture.storage().receiveSnapshot(announced(at(9, 2), "x")));
            first.write(bytes("first"));
            first.commit();
        }
        Expect.equal(fixture.contentsOf(at(4, 2)), "first", "the contents of the first snapshot");
    }

    private static void commitEndsASink(StorageFixture fixture) {
        fixture.appendSix();
        SnapshotSink sink = fixture.storage().beginSnapshot(at(4, 2), 2, LATER_MEMBERSHIP);
        sink.write(bytes("state"));
        SnapshotInfo taken = sink.commit();

        Expect.refusal(RuntimeException.class, "Writing after the commit", () -> sink.write(bytes("more")));
        Expect.refusal(RuntimeException.class, "A second commit", sink::commit);
        sink.close();
        sink.close();
        Expect.equal(fixture.contentsOf(at(4, 2)), "state", "the contents after the sink was closed");
        fixture.takeSnapshot(at(5, 2), "next");
        sink.close();
        Expect.equal(fixture.contentsOf(at(5, 2)), "next", "the contents of the next snapshot");
        Expect.equal(taken.sizeBytes(), 5L, "the size of the snapshot");
    }

    private static void snapshotsStayWhileTheyAreRead(StorageFixture fixture) {
        fixture.appendSix();
        String contents = Values.longText();
        fixture.takeSnapshot(at(1, 1), contents);
        try (SnapshotSource oldest = fixture.storage().openSnapshot(at(1, 1)).orElseThrow()) {
            oldest.read(0, ByteBuffer.allocate(10));
            for (int index = 2; index <= 6; index++) {
                fixture.takeSnapshot(at(index, index <= 3 ? 1 : 2), "state " + index);
                fixture.storage().compact(index);
            }
            fixture.storage().sync();
            Expect.that(
                    StorageFixture.contentsOf(oldest).equals(contents),
                    "The snapshot's bytes changed while it was open.");
            Expect.equal(oldest.info(), announced(at(1, 1), contents), "the snapshot's metadata");
        }
    }
}
