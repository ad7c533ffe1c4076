package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.Values.at;
import static io.balsa.raft.testkit.conformance.Values.entries;
import static io.balsa.raft.testkit.conformance.Values.membershipRun;
import static io.balsa.raft.testkit.conformance.Values.run;
import static io.balsa.raft.testkit.conformance.Values.runOfSize;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StoredState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Checks appends, and how the storage reports them. */
final class LogChecks {

    private static final int MIB = 1 << 20;

    static final List<StoragePromise> ALL = List.of(
            StoragePromise.of(
                    "entries-are-kept",
                    "Synced entries survive a reopen with their terms, kinds and payloads.",
                    LogChecks::entriesAreKept),
            StoragePromise.of(
                    "any-size-is-kept",
                    "Empty payloads, multi-megabyte payloads and long runs are read back unchanged.",
                    LogChecks::anySizeIsKept),
            StoragePromise.of(
                    "last-position-is-told",
                    "Open reports the last entry's position, and a zero base until a snapshot replaces entries.",
                    LogChecks::lastPositionIsReported),
            StoragePromise.of(
                    "term-starts-are-told",
                    "Open reports the first entry of each term that has entries, and no other terms.",
                    LogChecks::termStartsAreReported),
            StoragePromise.of(
                    "memberships-are-told",
                    "Open reports the log's membership entries, complete and in order.",
                    LogChecks::membershipsAreReported),
            StoragePromise.of(
                    "nothing-is-promised-that-is-not-there",
                    "A store that lost no entries reports its last entry as StoredState.promised.",
                    LogChecks::promisedPositionIsTheLastEntry),
            StoragePromise.of(
                    "gaps-are-refused",
                    "A run that begins more than one past the last entry is refused, and nothing is changed.",
                    LogChecks::gapsAreRefused),
            StoragePromise.of(
                    "restarts-change-nothing",
                    "Closing and reopening preserves the contents, any number of times.",
                    LogChecks::restartsChangeNothing));

    private LogChecks() {}

    private static void entriesAreKept(StorageFixture fixture) {
        EntryRun noOp = EntryRun.of(4, 2, EntryKind.NO_OP, List.of(new byte[0]));
        EntryRun session = EntryRun.of(5, 9, EntryKind.SESSION, List.of(new byte[] {-1, 0, 1}, new byte[] {127, -128}));
        EntryRun membership = membershipRun(7, 9, StorageFixture.LATER_MEMBERSHIP);
        EntryRun[] runs = {run(1, 1, "a", "b"), run(3, 1, "c"), noOp, session, membership};
        fixture.append(runs);

        Expect.equal(fixture.entriesFrom(1), entries(runs), "the entries");
        StoredState state = fixture.reopen();
        Expect.equal(fixture.entriesOf(state), entries(runs), "the entries after a restart");
    }

    private static void anySizeIsKept(StorageFixture fixture) {
        List<byte[]> many =
                IntStream.range(0, 20_000).mapToObj(i -> new byte[i % 3]).toList();
        EntryRun[] runs = {
            run(1, 1, "", "", ""),
            runOfSize(4, 1, 5 * MIB),
            run(5, 1, ""),
            runOfSize(6, 2, 1),
            runOfSize(7, 2, 65_536),
            EntryRun.of(8, 2, EntryKind.COMMAND, many)
        };
        fixture.append(runs);

        Expect.that(fixture.entriesFrom(1).equals(entries(runs)), "The entries read differ from those appended.");
        StoredState state = fixture.reopen();
        Expect.that(
                fixture.entriesOf(state).equals(entries(runs)),
                "The entries read after a restart differ from those appended.");
    }

    private static void lastPositionIsReported(StorageFixture fixture) {
        fixture.append(run(1, 3, "a", "b"), run(3, 8, "c", "d"));

        StoredState state = fixture.reopen();

        Expect.equal(state.base(), LogPosition.ZERO, "the log's base");
        Expect.equal(state.last(), at(4, 8), "the position of the last entry");
    }

    private static void termStartsAreReported(StorageFixture fixture) {
        fixture.append(run(1, 1, "a"), run(2, 1, "b", "c"), run(4, 3, "d"), run(5, 7, "e"));

        Expect.equal(fixture.reopen().termStarts(), List.of(at(1, 1), at(4, 3), at(5, 7)), "the terms");
    }

    private static void membershipsAreReported(StorageFixture fixture) {
        EntryRun first = membershipRun(2, 1, StorageFixture.LATER_MEMBERSHIP);
        EntryRun second = membershipRun(4, 2, StorageFixture.INITIAL_MEMBERSHIP);
        fixture.append(run(1, 1, "a"), first, run(3, 1, "b"), second, run(5, 2, "c"));

        Expect.equal(fixture.reopen().memberships(), entries(first, second), "the memberships");
    }

    private static void promisedPositionIsTheLastEntry(StorageFixture fixture) {
        fixture.append(run(1, 1, "a", "b", "c"));
        fixture.append(run(2, 2, "B"));
        StoredState state = fixture.reopen();

        Expect.equal(state.promised(), state.last(), "StoredState.promised");
    }

    private static void gapsAreRefused(StorageFixture fixture) {
        fixture.append(run(1, 1, "a"));

        Expect.refusal(
                RuntimeException.class,
                "An append at index 3 to a log that ends at 1",
                () -> fixture.storage().append(run(3, 1, "c")));

        StoredState state = fixture.reopen();
        Expect.equal(fixture.entriesOf(state), entries(run(1, 1, "a")), "the entries after a run was refused");
    }

    private static void restartsChangeNothing(StorageFixture fixture) {
        List<EntryRun> runs = new ArrayList<>();
        for (int i = 1; i <= 30; i++) {
            runs.add(run(i, 1 + i / 3, "entry " + i));
            fixture.append(runs.get(i - 1));
            StoredState state = fixture.reopen();
            Expect.equal(state, fixture.reopen(), "the state after two consecutive opens");
            Expect.equal(
                    fixture.entriesOf(state),
                    entries(runs.toArray(EntryRun[]::new)),
                    "the entries after restart " + 2 * i);
        }
    }
}
