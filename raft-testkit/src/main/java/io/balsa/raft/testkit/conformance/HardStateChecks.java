package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.Values.notVoted;
import static io.balsa.raft.testkit.conformance.Values.run;
import static io.balsa.raft.testkit.conformance.Values.voted;

import java.util.List;

/** Checks the storage of the term and vote. */
final class HardStateChecks {

    static final List<StoragePromise> ALL = List.of(
            StoragePromise.of(
                    "term-and-vote-are-kept",
                    "Open returns the term and vote that were last written and synced.",
                    HardStateChecks::areKept),
            StoragePromise.of(
                    "vote-ends-with-its-term",
                    "Writing a term without a vote clears the vote of the previous term.",
                    HardStateChecks::voteEndsWithItsTerm),
            StoragePromise.of(
                    "entries-do-not-touch-the-vote",
                    "Appending, dropping and reading entries changes neither term nor vote.",
                    HardStateChecks::entriesDoNotTouchTheVote));

    private HardStateChecks() {}

    private static void areKept(StorageFixture fixture) {
        fixture.storage().writeHardState(voted(6, 1));
        fixture.storage().writeHardState(voted(7, 2));
        fixture.storage().sync();
        Expect.equal(fixture.reopen().hardState(), voted(7, 2), "term and vote");

        fixture.storage().writeHardState(voted(Long.MAX_VALUE, Long.MAX_VALUE));
        fixture.storage().sync();
        Expect.equal(fixture.reopen().hardState(), voted(Long.MAX_VALUE, Long.MAX_VALUE), "term and vote");
    }

    private static void voteEndsWithItsTerm(StorageFixture fixture) {
        fixture.storage().writeHardState(voted(7, 2));
        fixture.storage().sync();
        fixture.storage().writeHardState(notVoted(8));
        fixture.storage().sync();

        Expect.equal(fixture.reopen().hardState(), notVoted(8), "term and vote");
    }

    private static void entriesDoNotTouchTheVote(StorageFixture fixture) {
        fixture.storage().writeHardState(voted(9, 2));
        fixture.append(run(1, 4, "a", "b"));
        fixture.append(run(2, 5, "B"));
        fixture.entriesFrom(1);

        Expect.equal(fixture.reopen().hardState(), voted(9, 2), "term and vote");
    }
}
