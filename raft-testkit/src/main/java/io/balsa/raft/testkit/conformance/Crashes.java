package io.balsa.raft.testkit.conformance;

import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.conformance.BrokenPromiseError.CheckFailure;
import io.balsa.raft.testkit.conformance.StorageUnderTest.Ability;
import java.util.List;
import java.util.function.Supplier;

/**
 * Cuts the power at every possible point of a scenario, in every crash mode, and has the scenario verify the recovered
 * state.
 */
final class Crashes {

    /** The number of crash seeds tried at each point: one for each crash mode. */
    static final int SEEDS = 9;

    /** More operations than any scenario needs; a storage that exceeds it is assumed to loop forever. */
    static final int MAX_OPERATIONS = 20_000;

    private Crashes() {}

    /** Crashes between any two steps, and within steps if the storage under test supports that. */
    static void atEveryPoint(StorageUnderTest storage, Supplier<CrashScenario> scenarios) throws Exception {
        int[] steps = {0};
        for (int after = 0; after <= steps[0]; after++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                int count = after;
                int crashSeed = seed;
                StorageFixture.use(
                        storage, fixture -> steps[0] = crashAfter(fixture, scenarios.get(), count, crashSeed));
            }
        }
        if (storage.abilities().contains(Ability.CRASH_AT_OPERATION)) {
            withinSteps(storage, scenarios);
        }
    }

    private static int crashAfter(StorageFixture fixture, CrashScenario scenario, int count, int seed) {
        scenario.prepare(fixture);
        List<Runnable> steps = scenario.steps(fixture);
        steps.subList(0, count).forEach(Runnable::run);
        fixture.crash(seed);
        reopenAndVerify(
                fixture, scenario, "After " + count + " of " + steps.size() + " steps, and a crash with seed " + seed);
        return steps.size();
    }

    private static void withinSteps(StorageUnderTest storage, Supplier<CrashScenario> scenarios) throws Exception {
        boolean[] hit = {true};
        for (int operation = 0; hit[0] && operation < MAX_OPERATIONS; operation++) {
            for (int seed = 0; hit[0] && seed < SEEDS; seed++) {
                int at = operation;
                int crashSeed = seed;
                StorageFixture.use(storage, fixture -> hit[0] = crashAt(fixture, scenarios.get(), at, crashSeed));
            }
        }
        Expect.that(!hit[0], "The scenario takes more than " + MAX_OPERATIONS + " operations.");
    }

    private static boolean crashAt(StorageFixture fixture, CrashScenario scenario, int operation, int seed) {
        scenario.prepare(fixture);
        List<Runnable> steps = scenario.steps(fixture);
        boolean hit = cutPowerDuring(fixture, operation, () -> steps.forEach(Runnable::run));
        fixture.crash(seed);
        reopenAndVerify(fixture, scenario, "After a power cut at operation " + operation + ", with seed " + seed);
        return hit;
    }

    /**
     * Schedules a power cut at this operation and makes the calls. Returns whether the calls reached the operation, in
     * which case the power is off.
     */
    static boolean cutPowerDuring(StorageFixture fixture, int operation, Runnable calls) {
        fixture.store().crashAt(operation);
        try {
            calls.run();
        } catch (RuntimeException | Error e) {
            if (!fixture.store().isHit()) {
                throw e;
            }
        }
        return fixture.store().isHit();
    }

    static void reopenAndVerify(StorageFixture fixture, CrashScenario scenario, String when) {
        try {
            StoredState found = fixture.open();
            scenario.verify(fixture, found);
        } catch (CheckFailure e) {
            throw new CheckFailure(when + ": " + e.getMessage());
        } catch (RuntimeException e) {
            CheckFailure failure = new CheckFailure(when + ", the next open or read threw " + e);
            failure.initCause(e);
            throw failure;
        }
    }
}
