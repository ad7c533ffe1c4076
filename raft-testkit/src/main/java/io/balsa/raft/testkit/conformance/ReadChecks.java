package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.StorageFixture.UNLIMITED;
import static io.balsa.raft.testkit.conformance.Values.entries;
import static io.balsa.raft.testkit.conformance.Values.run;
import static io.balsa.raft.testkit.conformance.Values.runOfSize;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.testkit.conformance.StorageUnderTest.Ability;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Checks the contents and size limits of reads. */
final class ReadChecks {

    private static final int CONCURRENT_READS = 2000;

    static final List<StoragePromise> ALL = List.of(
            StoragePromise.of(
                    "reads-what-is-not-synced",
                    "Entries can be read as soon as they are appended, synced or not.",
                    ReadChecks::readsUnsyncedEntries),
            StoragePromise.of(
                    "reads-exactly-the-range",
                    "A read returns exactly the requested range of entries, as runs without gaps.",
                    ReadChecks::readsExactlyTheRange),
            StoragePromise.of(
                    "reads-what-there-is",
                    "A read that extends past the end of the log returns the entries up to the end, which may be none.",
                    ReadChecks::readsUpToTheEnd),
            StoragePromise.of(
                    "reads-stop-at-the-limit",
                    "A read stops once it has maxBytes, and no sooner.",
                    ReadChecks::readsStopAtTheLimit),
            StoragePromise.of(
                    "reads-at-least-one",
                    "A read returns at least one entry, however small maxBytes is.",
                    ReadChecks::readsAtLeastOne),
            StoragePromise.of(
                    "reads-never-mix",
                    "While another thread overwrites entries, each run that a read returns holds only old entries or"
                            + " only new ones.",
                    ReadChecks::readsNeverMix,
                    Ability.THREADS));

    private ReadChecks() {}

    private static void readsUnsyncedEntries(StorageFixture fixture) {
        fixture.storage().append(run(1, 1, "a"));
        fixture.storage().append(run(2, 1, "b", "c"));

        Expect.equal(fixture.entriesFrom(1), entries(run(1, 1, "a", "b", "c")), "the entries, not yet synced");
    }

    private static void readsExactlyTheRange(StorageFixture fixture) {
        EntryRun all = run(1, 1, "e1", "e2", "e3", "e4", "e5", "e6");
        fixture.append(all.slice(1, 3), all.slice(4, 4), all.slice(5, 6));
        for (int from = 1; from <= 6; from++) {
            for (int to = from; to <= 6; to++) {
                List<EntryRun> runs = fixture.storage().read(from, to, UNLIMITED);
                Expect.equal(
                        entries(runs.toArray(EntryRun[]::new)),
                        entries(all.slice(from, to)),
                        "entries " + from + " to " + to);
            }
        }
    }

    private static void readsUpToTheEnd(StorageFixture fixture) {
        fixture.append(run(1, 1, "a", "b"));

        List<EntryRun> runs = fixture.storage().read(2, Long.MAX_VALUE, UNLIMITED);
        Expect.equal(runs, List.of(run(2, 1, "b")), "the result of a read that starts at the last entry");
        Expect.equal(
                fixture.storage().read(3, 3, UNLIMITED), List.of(), "the result of a read past the end of the log");
        Expect.equal(
                fixture.storage().read(9, 12, UNLIMITED),
                List.of(),
                "the result of a read far past the end of the log");
    }

    private static void readsStopAtTheLimit(StorageFixture fixture) {
        for (int index = 1; index <= 6; index++) {
            fixture.storage().append(runOfSize(index, 1, 1000));
        }
        fixture.storage().sync();
        int size = runOfSize(1, 1, 1000).sizeBytes();

        for (int runs = 1; runs <= 6; runs++) {
            List<EntryRun> read = fixture.storage().read(1, 6, runs * size);
            Expect.equal(read.size(), runs, "the number of " + size + "-byte runs read with maxBytes " + runs * size);
        }
    }

    private static void readsAtLeastOne(StorageFixture fixture) {
        fixture.append(run(1, 1, "a", "b", "c"), runOfSize(4, 1, 100_000));
        for (int from = 1; from <= 4; from++) {
            List<EntryRun> read = fixture.storage().read(from, 4, 1);
            Expect.that(!read.isEmpty(), "A read from index " + from + " with maxBytes 1 returned nothing.");
            Expect.equal(read.getFirst().firstIndex(), (long) from, "the first index read with maxBytes 1");
        }
    }

    private static void readsNeverMix(StorageFixture fixture) {
        Storage storage = fixture.storage();
        fixture.append(run(1, 1, "a1", "b1", "c1", "d1"));
        CompletableFuture<List<EntryRun>> reader =
                CompletableFuture.supplyAsync(() -> readRepeatedly(storage), ReadChecks::startReader);
        for (long term = 2; !reader.isDone(); term++) {
            storage.append(run(1, term, "a" + term, "b" + term, "c" + term, "d" + term));
            storage.append(run(3, term, "C" + term, "D" + term));
            if (term % 64 == 0) {
                storage.sync();
            }
        }
        try {
            reader.join().forEach(ReadChecks::requireOneTerm);
        } catch (CompletionException e) {
            throw Expect.failure("A concurrent read threw " + e.getCause());
        }
    }

    private static void startReader(Runnable reads) {
        Thread thread = new Thread(reads, "storage-conformance-reader");
        thread.setDaemon(true);
        thread.start();
    }

    private static List<EntryRun> readRepeatedly(Storage storage) {
        List<EntryRun> read = new ArrayList<>();
        for (int reads = 0; reads < CONCURRENT_READS; reads++) {
            read.addAll(storage.read(1, 4, UNLIMITED));
        }
        return read;
    }

    private static void requireOneTerm(EntryRun run) {
        for (LogEntry entry : run.entries()) {
            String payload = Values.text(ByteBuffer.wrap(entry.data()));
            Expect.equal(payload.substring(1), Long.toString(run.term()), "the term in the payload of " + entry);
        }
    }
}
