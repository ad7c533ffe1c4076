package io.balsa.raft.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.sweep.Sweep;
import io.balsa.raft.testkit.sweep.SweepResult;
import io.balsa.raft.testkit.world.RunResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs self-managed clusters under faults. The invariants are N1 to N10 in {@code docs/internals/invariants.md}. */
class SelfManagedTest {

    @Test
    @Tag("long")
    void aFewSeedsPassAndReachTheFloors() {
        assertPasses(new Sweep.Request(130, 50, 1));
    }

    @Tag("long")
    @Test
    void aSeedRepeatsItsRun() {
        RunResult first = run(1);
        RunResult second = run(1);

        assertThat(first.violation()).isEmpty();
        assertThat(second.hash()).isEqualTo(first.hash());
        assertThat(second.coverage().ownFloors()).isEqualTo(first.coverage().ownFloors());
    }

    @Tag("long")
    @Test
    void aPausedLeaderMayCommitAndStepDownInOneReady() {
        assertThat(run(345_593_226_733L).violation()).isEmpty();
    }

    @Tag("long")
    @Test
    void aLeaderWhoseEntriesWereLostMayLetOthersCampaignFirst() {
        assertThat(run(243).violation()).isEmpty();
    }

    @Tag("long")
    @Test
    void anUpgradeThatBeginsJustBeforeTheFaultsEndIsCompleted() {
        assertThat(run(920_900_000_079L).violation()).isEmpty();
    }

    @Tag("long")
    @Test
    void aNodeThatFailsJustBeforeTheFaultsEndIsRestartedWithTheOthers() {
        assertThat(run(920_900_001_355L).violation()).isEmpty();
    }

    @Tag("long")
    @Test
    void aReplyThatMayComeFromALostStoreDoesNotEndASilence() {
        assertThat(run(920_900_001_372L).violation()).isEmpty();
    }

    @Tag("long")
    @Test
    void closingALeaderCutsItsPauseShort() {
        assertThat(run(920_900_001_642L).violation()).isEmpty();
    }

    /** The mutants name this test, which stops at the first seed that fails. */
    @Test
    @Tag("soak")
    void fixedSeedsPass() {
        assertPasses(new Sweep.Request(1, 400, 1, /* stopAtFirst= */ true, Long.MAX_VALUE));
    }

    private static void assertPasses(Sweep.Request request) {
        SweepResult result = new Sweep(request, SelfManagedTest::run, new Sweep.Listener() {}).run();

        assertThat(result.failures()).isEmpty();
        assertThat(result.shortfalls()).isEmpty();
    }

    private static RunResult run(long seed) {
        return new LibraryRun(Plan.selfManaged(seed)).run();
    }
}
