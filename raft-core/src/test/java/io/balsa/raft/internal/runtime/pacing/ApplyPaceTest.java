package io.balsa.raft.internal.runtime.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.TurnLength;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ApplyPaceTest {
    private static final long MILLI = 1_000_000;

    private long nowNanos = -5000 * MILLI;
    private long index;
    private final ByteBudget pending = new ByteBudget(32 << 20);
    private ApplyPace pace = pace(false);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWindowIsWorthAboutItsTarget(boolean batches) {
        pace = pace(batches);

        saturate(30, 0, 10 * MILLI);

        assertThat(window()).isBetween(24L, 33L);
    }

    @Test
    void aLongLinkWidensTheWindow() {
        saturate(30, 0, 10 * MILLI);

        assertThat(pace.window(500 * MILLI, nowNanos)).isBetween(74L, 75L);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 100, 120, 125, 130, 200, 250, 300, 2000})
    void aFixedCostPerCallStarvesNoBatch(int callMillis) {
        pace = pace(true);
        apply(1, 1000);

        saturate(40, callMillis * MILLI, 0);

        assertThat(window()).isGreaterThan(1000);
    }

    @Test
    void aPauseMakesNoQueueLookLongAndIsSoonForgotten() {
        saturate(10, 0, 1000);
        apply(1, 1000);

        apply(1, 3000 * MILLI);
        assertThat(pace.nanosFor(1000)).isLessThan(100 * MILLI);
        saturate(4, 0, 1000);

        assertThat(window()).isGreaterThan(256);
    }

    @Test
    void theFirstExpensiveCommandAfterCheapOnesNarrowsTheWindow() {
        apply(100, MILLI);

        apply(1, 100 * MILLI);

        assertThat(window()).isLessThan(10);
    }

    @Test
    void rareExpensiveCommandsCount() {
        for (int i = 0; i < 500; i++) {
            apply(1, i % 25 == 0 ? 250 * MILLI : 1000);
        }

        assertThat(window()).isBetween(20L, 40L);
        assertThat(pace.nanosFor(100)).isBetween(700 * MILLI, 1100 * MILLI);
    }

    @Test
    void cheapCommandsOfThePastAdmitNoLargeBurst() {
        apply(1000, MILLI);

        nowNanos += 60_000 * MILLI;

        assertThat(window()).isBetween(256L, 300L);
    }

    @Test
    void theFirstSampleAfterAnIdleTimeReplacesTheEstimate() {
        for (int i = 0; i < 5; i++) {
            apply(1, 2000 * MILLI);
        }
        nowNanos += 1000 * MILLI;
        assertThat(window()).isEqualTo(2);

        apply(2, 2000);

        assertThat(window()).isGreaterThan(64);
    }

    @Test
    void callbacksNarrowTheWindow() {
        for (int i = 0; i < 100; i++) {
            pace.beforeCommands();
            nowNanos += MILLI;
            pace.afterCommands();
            pace.onApplied(++index, 1, nowNanos);
            nowNanos += 49 * MILLI;
            pace.afterCallbacks();
            pace.onCycleEnd();
        }

        assertThat(window()).isEqualTo(5);
    }

    @Test
    void slowQueriesWidenTheWindowByTheirTime() {
        saturate(30, 0, 10 * MILLI);

        for (int i = 0; i < 10; i++) {
            cycle(2000 * MILLI, (int) window(), window() * 10 * MILLI, 0);
        }

        assertThat(window()).isBetween(224L, 225L);
    }

    @Test
    void oneLongPauseWidensTheWindowByAtMostItsTarget() {
        saturate(30, 0, 10 * MILLI);

        cycle(60_000 * MILLI, 1, 10 * MILLI, 0);

        assertThat(window()).isBetween(49L, 50L);
    }

    @Test
    void aSlowerCommitWidensTheWindowAtOnce() {
        for (int i = 0; i < 30; i++) {
            cycle(0, 20, 200 * MILLI, 20 * MILLI);
        }
        long before = window();

        cycle(0, 20, 200 * MILLI, 400 * MILLI);

        assertThat(before).isEqualTo(32);
        assertThat(window()).isBetween(65L, 75L);
    }

    @Test
    void aLongWaitBehindLongCommandsLeavesAFullTurnOfCommands() {
        TurnLength turns = new TurnLength();
        pace = new ApplyPace(() -> nowNanos, 250 * MILLI, /* batches= */ false, new LoadTrend(pending, false), turns);

        for (int i = 0; i < 20; i++) {
            turns.add(300 * MILLI, pace.targetNanos());
            cycle(900 * MILLI, 40, 40 * MILLI, 0);
        }

        assertThat(pace.turnNanos()).isEqualTo(50 * MILLI);
        assertThat(window()).isBetween(50L, 65L);
    }

    @Test
    void aLongWaitBehindShortCommandsShortensTheTurns() {
        pace = new ApplyPace(
                () -> nowNanos, 250 * MILLI, /* batches= */ false, new LoadTrend(pending, false), new TurnLength());

        for (int i = 0; i < 500; i++) {
            cycle(2000 * MILLI, (int) (pace.turnNanos() / MILLI), pace.turnNanos(), 0);
        }

        assertThat(pace.turnNanos()).isEqualTo(5 * MILLI);
        assertThat(window()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 2000, 50_000})
    void aCommitThatGrowsWithItsTransactionKeepsTheWindowShort(int commandMicros) {
        Random jitter = new Random(commandMicros);

        Load load = load(10_000, size -> MILLI + (500L + jitter.nextInt(1000)) * size * commandMicros);

        assertThat(load.widestWindow() * commandMicros * 1000).isLessThan(1500 * MILLI);
    }

    @Test
    void aCommitThatWaitsForThePreviousTransactionKeepsTheWindowShort() {
        AtomicInteger previous = new AtomicInteger();

        Load load = load(10_000, size -> MILLI + previous.getAndSet(size) * MILLI);

        assertThat(load.widestWindow()).isLessThan(2000);
    }

    @Test
    void quickTransactionsOfThePastDoNotExcuseGrowingCommits() {
        load(10_000, size -> MILLI);

        for (int i = 0; i < 3; i++) {
            cycle(0, 4096, 40 * MILLI, 4096 * MILLI);
        }

        assertThat(window()).isLessThan(1000);
    }

    @Test
    void aFixedCostOfThePastDoesNotExcuseGrowingCommits() {
        load(10_000, size -> 2000 * MILLI);

        Load load = load(10_000, size -> MILLI + size * MILLI);

        assertThat(load.widestWindow()).isLessThan(1500);
    }

    @ParameterizedTest
    @CsvSource({
        "100, 100, 0",
        "400, 400, 0",
        "2000, 2000, 0",
        "40, 400, 30",
        "20, 800, 50",
        "200, 600, 50",
        "5, 2000, 5"
    })
    void fixedOrErraticCommitsLeaveMostOfTheTimeToCommands(int shortMillis, int longMillis, int longPercent) {
        for (int seed = 0; seed < 20; seed++) {
            Random disk = new Random(seed);
            pace = pace(false);
            load(2 * MILLI, size -> MILLI);

            Load load = load(2 * MILLI, size -> (disk.nextInt(100) < longPercent ? longMillis : shortMillis) * MILLI);

            assertThat(load.commandShare()).as("seed %d", seed).isGreaterThan(0.5);
        }
    }

    @ParameterizedTest
    @CsvSource({"400, 400, 0", "20, 400, 50", "20, 780, 50"})
    void aSteadyLoadWaitsLessThanASecondForTheWindowWhenCommitsTurnErratic(
            int shortMillis, int longMillis, int longPercent) {
        for (int seed = 0; seed < 20; seed++) {
            Random disk = new Random(seed);
            pace = pace(false);
            longestQueue(size -> 20 * MILLI);

            long queue = longestQueue(size -> (disk.nextInt(100) < longPercent ? longMillis : shortMillis) * MILLI);

            assertThat(queue).as("seed %d", seed).isLessThan(1000);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 10, 30})
    void aCommitThatLevelsOffOpensTheWindow(int commandMillis) {
        Load load = load(10_000, size -> Math.min(400, 20 + size * commandMillis) * MILLI);

        assertThat(load.widestWindow()).isGreaterThan(4096);
    }

    @ParameterizedTest
    @CsvSource({"10, 400, 0", "10, 600, 0", "10, 600, 30", "10, 800, 10", "10, 1000, 0", "2, 600, 0"})
    void transactionsThatMakeCommandsCheaperGrowQuickly(int commandMillis, int levelMillis, int jitterPercent) {
        for (int seed = 0; seed < 20; seed++) {
            Random disk = new Random(seed);
            pace = pace(false);
            List<Integer> sizes = new ArrayList<>();

            load(10_000, size -> {
                sizes.add(size);
                int percent = 100 + disk.nextInt(-jitterPercent, jitterPercent + 1);
                return Math.min(levelMillis, 20 + size * commandMillis) * MILLI * percent / 100;
            });

            assertThat(sizes.subList(0, 10)).as("seed %d", seed).anyMatch(size -> size >= 1000);
        }
    }

    @Test
    void cheaperCommandsEarnNoTransactionOfSeveralSeconds() {
        Load load = load(10_000, size -> (long) (60 * Math.sqrt(size) * MILLI));

        assertThat(60 * Math.sqrt((double) load.widestWindow())).isLessThan(2200);
    }

    @Test
    void commitsMakeAQueueLookLongOnlyAfterALargerTransactionHasOverrun() {
        for (int i = 0; i < 3; i++) {
            cycle(0, 1, 0, 30 * MILLI);
            cycle(0, 38, 0, 400 * MILLI);
        }
        assertThat(pace.nanosFor(1000)).isZero();
        assertThat(pace.nanosForBacklog(1000)).isGreaterThan(5000 * MILLI);

        cycle(0, 198, 0, 2000 * MILLI);

        assertThat(pace.nanosFor(1000)).isBetween(8000 * MILLI, 12_000 * MILLI);
    }

    @ParameterizedTest
    @CsvSource({"70, false", "400, true"})
    void aCrowdedHostProbesOnlyCommitsWhoseProofCouldLengthenTheTurn(int commitMillis, boolean probes) {
        pace = new ApplyPace(
                () -> nowNanos, 250 * MILLI, /* batches= */ false, new LoadTrend(pending, false), new TurnLength());

        for (int i = 0; i < 10; i++) {
            cycle(600 * MILLI, 800, MILLI, commitMillis * MILLI);
        }

        assertThat(pace.probesCommits()).isEqualTo(probes);
    }

    @ParameterizedTest
    @CsvSource({"10, 600", "10, 800", "10, 1000", "2, 1000"})
    void aNodeThatRefusesLateCommandsFindsAHigherLevel(int commandMillis, int levelMillis) {
        pace = refusingPace();
        IntToLongFunction commitNanos = size -> Math.min(levelMillis, 20 + size * commandMillis) * MILLI;
        load(10_000, commitNanos);

        Load load = load(10_000, commitNanos);

        assertThat(load.widestWindow()).isGreaterThan(4096);
    }

    @ParameterizedTest
    @CsvSource({"2, 800", "2, 1000", "1, 1200"})
    void aLoadThatOutrunsTheWindowFindsAHigherLevel(int commandMillis, int levelMillis) {
        int commandsPerMilli = 2;

        Load load = load(10_000, size -> {
            long millis = Math.min(levelMillis, 20 + size * commandMillis);
            pending.add(commandsPerMilli * millis - size);
            return millis * MILLI;
        });

        assertThat(load.widestWindow()).isGreaterThan(4096);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "31, 1"})
    void aLevelBacklogCostsALongSizeProbeOnlyAtTheLimitOfPendingBytes(int pendingMebibytes, int longProbes) {
        pending.add((long) pendingMebibytes << 20);
        List<Integer> sizes = new ArrayList<>();

        load(10_000, size -> {
            sizes.add(size);
            return size * 5L * MILLI;
        });

        assertThat(sizes).filteredOn(size -> size * 5 > 1700).hasSize(longProbes);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 5})
    void oneSlowCommitEndsTheSizeProbeOnlyBriefly(int slowCommit) {
        AtomicInteger commits = new AtomicInteger();
        AtomicInteger beforeOpening = new AtomicInteger();

        load(10_000, size -> {
            beforeOpening.compareAndSet(0, size >= 500 ? commits.get() : 0);
            return (Math.min(400, 20 + size * 10) + (commits.getAndIncrement() == slowCommit ? 600 : 0)) * MILLI;
        });

        assertThat(beforeOpening.get()).isBetween(1, 25);
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 1"})
    void aNodeThatRefusesCommandsRisksALongSizeProbeButOnlyOnce(boolean refusesLate, int longProbes) {
        pace = refusesLate ? refusingPace() : pace(false);
        List<Integer> sizes = new ArrayList<>();

        for (int i = 0; i < 5; i++) {
            load(10_000, size -> {
                sizes.add(size);
                return size * 5L * MILLI;
            });
        }

        assertThat(sizes).allMatch(size -> size * 5 < 2500);
        assertThat(sizes).filteredOn(size -> size * 5 > 1700).hasSize(longProbes);
    }

    @Test
    void aPauseOfThePastDoesNotExcuseGrowingCommits() {
        longestQueue(size -> 20 * MILLI);
        cycle(0, 20, MILLI, 2000 * MILLI);

        Load load = load(10_000, size -> MILLI + size * MILLI);

        assertThat(load.widestWindow()).isLessThan(1000);
    }

    @Test
    void aFollowerWhoseCommitsLevelOffCatchesUpInLargeTransactions() {
        catchUp(size -> Math.min(800, 20 + 10L * size) * MILLI);

        assertThat(pace.transactionEntries()).isGreaterThanOrEqualTo(4096);
    }

    @Test
    void aFollowerWhoseCommitsGrowCatchesUpWithoutAStall() {
        assertThat(catchUp(size -> 5L * size * MILLI)).isBetween(400, 600);
    }

    /** Runs ten transactions of an endless backlog, after a small one. Returns the largest size. */
    private int catchUp(IntToLongFunction commitNanos) {
        cycle(0, 10, 10_000, commitNanos.applyAsLong(10));
        int largest = 0;
        for (int i = 0; i < 10; i++) {
            int size = (int) Math.min(4096, pace.transactionEntries());
            cycle(0, size, size * 1000L, commitNanos.applyAsLong(size));
            largest = Math.max(largest, size);
        }
        return largest;
    }

    /** Runs 100 transactions while a command arrives every millisecond. Returns the most commands that waited for the window. */
    private long longestQueue(IntToLongFunction commitNanos) {
        long longest = 0;
        long unapplied = 20;
        long waiting = 0;
        for (int i = 0; i < 100; i++) {
            long window = window();
            pace.onProgress(waiting > 0 ? () -> {} : null);
            int size = pace.probesCommits() ? 1 : (int) unapplied;
            long nanos = commitNanos.applyAsLong(size);
            cycle(0, size, size * 1000L, nanos);
            long open = unapplied + waiting + nanos / MILLI;
            longest = Math.max(longest, open - Math.max(unapplied, window));
            unapplied = Math.max(unapplied - size, Math.min(open - size, window()));
            waiting = open - size - unapplied;
        }
        return longest;
    }

    @Test
    void aQueryThatGrowsWithTheWindowCannotWidenItWithoutEnd() {
        saturate(30, 0, 10 * MILLI);

        for (int i = 0; i < 15; i++) {
            cycle(window() * 20 * MILLI, (int) window(), window() * 10 * MILLI, 0);
        }

        assertThat(window()).isBetween(500L, 525L);
    }

    @Test
    void callsAtTheirSizeLimitDoNotHoldTheWindowOpen() {
        pace = pace(true);
        pace.setCallFull(true);

        for (int i = 0; i < 5; i++) {
            apply(4096, 4096 * MILLI);
        }

        assertThat(window()).isBetween(240L, 260L);
    }

    /** The widest window in the second half of a load, and the share of the whole time that the commands took. */
    private record Load(long widestWindow, double commandShare) {}

    /** Runs 200 transactions of a saturated database. Each takes what entered the log before the previous one ended. */
    private Load load(long commandNanos, IntToLongFunction commitNanos) {
        long sinceNanos = nowNanos;
        long sinceIndex = index;
        pace.onProgress(() -> {});
        long widest = 0;
        long unapplied = 0;
        for (int i = 0; i < 200; i++) {
            int size = pace.probesCommits() ? 1 : (int) Math.min(4096, unapplied > 0 ? unapplied : window());
            unapplied = Math.max(unapplied, window()) - size;
            widest = i < 100 ? 0 : Math.max(widest, window());
            cycle(0, size, size * commandNanos, commitNanos.applyAsLong(size));
        }
        return new Load(widest, (double) (index - sinceIndex) * commandNanos / (nowNanos - sinceNanos));
    }

    private ApplyPace pace(boolean batches) {
        return new ApplyPace(
                () -> nowNanos, 250 * MILLI, batches, new LoadTrend(pending, false), /* sharedTurns= */ null);
    }

    private ApplyPace refusingPace() {
        return new ApplyPace(
                () -> nowNanos,
                250 * MILLI,
                /* batches= */ false,
                new LoadTrend(pending, true),
                /* sharedTurns= */ null);
    }

    private long window() {
        return pace.window(0, nowNanos);
    }

    /** The leader refills the window during each call, and the next call gets those commands. */
    private void saturate(int calls, long callNanos, long commandNanos) {
        long next = 1;
        for (int i = 0; i < calls; i++) {
            long current = Math.min(4096, next > 0 ? next : window());
            next = window() - current;
            apply((int) current, callNanos + current * commandNanos);
        }
    }

    private void apply(int commands, long nanos) {
        cycle(0, commands, nanos, 0);
    }

    /** The commands are committed, and wait before the cycle begins. */
    private void cycle(long waitNanos, int commands, long commandNanos, long commitNanos) {
        pace.beforeCommit(index);
        index += commands;
        nowNanos += waitNanos;
        pace.onCycleStart(index);
        pace.beforeCommands();
        nowNanos += commandNanos;
        pace.afterCommands();
        nowNanos += commitNanos;
        pace.onApplied(index, commands, nowNanos);
        pace.afterCallbacks();
        pace.onCycleEnd();
    }
}
