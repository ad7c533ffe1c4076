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
                    "A read returns the requested range of entries, in runs without a gap, and"
                            + " none before or after.",
                    ReadChecks::readsExactlyTheRange),
            StoragePromise.of(
                    "reads-what-there-is",
                    "A read that asks for more entries than the log has returns those that it has, and none if it ends"
                            + " before the first.",
                    ReadChecks::readsUpToTheEnd),
            StoragePromise.of(
                    "reads-stop-at-the-limit",
                    "A read stops once it has maxBytes, and no sooner.",
                    ReadChecks::readsStopAtTheLimit),
            StoragePromise.of(
                    "reads-at-least-one",
                    "At least one entry is returned, however few bytes were asked for.",
                    ReadChecks::readsAtLeastOne),
            StoragePromise.of(
                    "reads-never-mix",
                    "While entries are dropped and appended by another thread, a run that is read has the old entries or"
                            + " the new, never both.",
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
        Expect.equal(runs, List.of(run(2, 1, "b")), "what is read from 2 on of a log that ends there");
        Expect.equal(fixture.storage().read(3, 3, UNLIMITED), List.of(), "what is read past the end of the log");
        Expect.equal(fixture.storage().read(9, 12, UNLIMITED), List.of(), "what is read far past the end of the log");
    }

    private static void readsStopAtTheLimit(StorageFixture fixture) {
        for (int index = 1; index <= 6; index++) {
            fixture.storage().append(runOfSize(index, 1, 1000));
        }
        fixture.storage().sync();
        int size = runOfSize(1, 1, 1000).sizeBytes();

        for (int runs = 1; runs <= 6; runs++) {
            List<EntryRun> read = fixture.storage().read(1, 6, runs * size);
            Expect.equal(
                    read.size(),
                    runs,
                    "how many of 6 runs, of " + size + " bytes each, are read within " + runs * size);
        }
    }

    private static void readsAtLeastOne(StorageFixture fixture) {
        fixture.append(run(1, 1, "a", "b", "c"), runOfSize(4, 1, 100_000));
        for (int from = 1; from <= 4; from++) {
            List<EntryRun> read = fixture.storage().read(from, 4, 1);
            Expect.that(!read.isEmpty(), "Nothing is read of entry " + from + " within 1 byte.");
            Expect.equal(read.get(0).firstIndex(), (long) from, "the first index that is read within 1 byte");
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
            throw Expect.failure("A read by another thread has thrown " + e.getCause());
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
