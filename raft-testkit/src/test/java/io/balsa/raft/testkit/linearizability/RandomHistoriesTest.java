package io.balsa.raft.testkit.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.linearizability.AtomicRegisters.Shape;
import io.balsa.raft.testkit.linearizability.RegisterModel.Cas;
import io.balsa.raft.testkit.linearizability.RegisterModel.Get;
import io.balsa.raft.testkit.linearizability.RegisterModel.Input;
import io.balsa.raft.testkit.linearizability.RegisterModel.Output;
import io.balsa.raft.testkit.linearizability.RegisterModel.Put;
import io.balsa.raft.testkit.linearizability.RegisterModel.Swapped;
import io.balsa.raft.testkit.linearizability.RegisterModel.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("RandomHistoriesTest: The linearizability checker on random histories")
@Tag("long")
class RandomHistoriesTest {

    private static final long FIRST_SEED = Long.getLong("seed", 1);
    private static final int SMALL_HISTORIES = Integer.getInteger("histories", 6_000);
    private static final int LARGE_HISTORIES = 3;
    private static final int LARGE_HISTORY_SIZE = 4_000;
    private static final long MAX_STEPS = 5_000_000;
    private static final RegisterModel MODEL = new RegisterModel();

    @Test
    @DisplayName("agrees with a brute-force search")
    void agreesWithBruteForce() {
        int[] linearizable = new int[1];
        eachSmallHistory(1, (seed, operations) -> {
            boolean expected = BruteForce.isLinearizable(operations);
            linearizable[0] += expected ? 1 : 0;

            Verdict verdict = LinearizabilityChecker.check(Histories.record(operations), MODEL, MAX_STEPS);

            assertThat(verdict)
                    .as("-Dseed=%d %s", seed, operations)
                    .isInstanceOf(expected ? Verdict.Linearizable.class : Verdict.NotLinearizable.class);
        });
        assertThat(linearizable[0]).isBetween(SMALL_HISTORIES / 4, SMALL_HISTORIES * 3 / 4);
    }

    @Test
    @DisplayName("gives the same verdict with and without partitioning")
    void agreesWithoutPartitions() {
        eachSmallHistory(3, (seed, operations) -> {
            Verdict partitioned = LinearizabilityChecker.check(Histories.record(operations), MODEL, MAX_STEPS);
            Verdict unpartitioned = LinearizabilityChecker.check(
                    Histories.record(operations), new RegisterMap.UnpartitionedModel(), MAX_STEPS);

            assertThat(unpartitioned.getClass())
                    .as("-Dseed=%d %s", seed, operations)
                    .isEqualTo(partitioned.getClass());
        });
    }

    @Test
    @DisplayName("finds a valid linearization, or a prefix of one")
    void findsOrders() {
        eachSmallHistory(1, (seed, operations) -> {
            Search<?, Input, Output> search = new Search<>(MODEL, "k0", operations, MAX_STEPS);
            Verdict verdict = search.run();

            List<Operation<Input, Output>> order = new ArrayList<>(operations);
            order.removeIf(operation -> !search.order().contains(operation));
            order.sort((a, b) -> search.order().indexOf(a) - search.order().indexOf(b));

            assertThat(BruteForce.isLinearization(order))
                    .as("-Dseed=%d %s", seed, order)
                    .isTrue();
            assertThat(verdict instanceof Verdict.Linearizable)
                    .as("-Dseed=%d %s", seed, operations)
                    .isEqualTo(operations.stream()
                            .allMatch(operation -> operation.output().isEmpty() || order.contains(operation)));
        });
    }

    @ParameterizedTest(name = "{0} clients, {1} keys, {2} values (0: all different), {3} of the outcomes unknown")
    @CsvSource({
        "3, 1, 0, 0", "6, 1, 0, 0", "10, 1, 0, 0", "10, 1, 5, 0", "10, 4, 0, 0",
        "3, 1, 0, 0.01", "6, 1, 0, 0.01", "10, 1, 0, 0.01", "10, 4, 0, 0.05", "6, 1, 5, 0.01"
    })
    @DisplayName("accepts large linearizable histories in few steps, for any seed")
    void acceptsLargeHistories(int clients, int keys, int values, double unknownShare) {
        Shape shape = new Shape(clients, keys, values, unknownShare);
        for (long seed = FIRST_SEED; seed < FIRST_SEED + LARGE_HISTORIES; seed++) {
            List<Operation<Input, Output>> operations =
                    new AtomicRegisters(new Draws(seed), shape).run(LARGE_HISTORY_SIZE);

            Verdict verdict = LinearizabilityChecker.check(Histories.record(operations), MODEL, MAX_STEPS);

            assertThat(verdict).as("-Dseed=%d", seed).isInstanceOf(Verdict.Linearizable.class);
            assertThat(verdict.steps())
                    .as("-Dseed=%d", seed)
                    .isLessThan((unknownShare == 0 ? 10L : 100L) * LARGE_HISTORY_SIZE);
        }
    }

    @ParameterizedTest(name = "{0} clients, {1} keys, {2} of the outcomes unknown")
    @CsvSource({"3, 1, 0", "6, 1, 0", "10, 1, 0", "10, 4, 0", "3, 1, 0.01", "6, 1, 0.01", "10, 1, 0.005", "10, 4, 0.05"
    })
    @DisplayName("rejects large histories in which one read is stale")
    void rejectsAStaleRead(int clients, int keys, double unknownShare) {
        Shape shape = new Shape(clients, keys, 0, unknownShare);
        for (long seed = FIRST_SEED; seed < FIRST_SEED + LARGE_HISTORIES; seed++) {
            Draws draws = new Draws(seed);
            List<Operation<Input, Output>> operations = new AtomicRegisters(draws, shape).run(LARGE_HISTORY_SIZE);
            makeStale(operations, draws);

            Verdict verdict = LinearizabilityChecker.check(Histories.record(operations), MODEL, MAX_STEPS);

            assertThat(verdict).as("-Dseed=%d", seed).isInstanceOf(Verdict.NotLinearizable.class);
        }
    }

    /** Makes a read return a value that was overwritten before the read began. Values are unique. */
    private static void makeStale(List<Operation<Input, Output>> operations, Draws draws) {
        int at = operations.size() / 2 + draws.nextInt(operations.size() / 4);
        while (!(operations.get(at).input() instanceof Get)
                || operations.get(at).output().isEmpty()) {
            at++;
        }
        Operation<Input, Output> read = operations.get(at);
        Operation<Input, Output> newer = lastPutBefore(read, operations);
        Operation<Input, Output> older = lastPutBefore(newer, operations);
        Put put = (Put) older.input();
        operations.set(at, read.returned(new Value(Optional.of(put.value())), read.end(), read.returnedAt()));
    }

    private static Operation<Input, Output> lastPutBefore(
            Operation<Input, Output> later, List<Operation<Input, Output>> operations) {
        return operations.stream()
                .filter(operation -> operation.input() instanceof Put
                        && operation.input().key().equals(later.input().key())
                        && operation.end() < later.begin())
                .reduce((first, second) -> second)
                .orElseThrow();
    }

    /** Passes small random histories to the check. About half of them are linearizable. */
    private static void eachSmallHistory(int keys, BiConsumer<Long, List<Operation<Input, Output>>> check) {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SMALL_HISTORIES; seed++) {
            Draws draws = new Draws(seed);
            Shape shape = new Shape(
                    /* clients= */ 2 + draws.nextInt(2),
                    keys,
                    /* values= */ 2,
                    /* unknownShare= */ 0.3 * draws.nextInt(3) / 2);
            List<Operation<Input, Output>> operations = new AtomicRegisters(draws, shape).run(1 + draws.nextInt(6));
            int randomizedResponses = draws.nextInt(6);
            for (int i = 0; i < randomizedResponses; i++) {
                randomizeOneResponse(operations, draws);
            }
            operations.sort(Comparator.comparingLong(Operation::begin));
            check.accept(seed, operations);
        }
    }

    private static void randomizeOneResponse(List<Operation<Input, Output>> operations, Draws draws) {
        int at = draws.nextInt(operations.size());
        Operation<Input, Output> operation = operations.get(at);
        if (operation.output().isPresent()) {
            Output response = operation.output().get();
            if (operation.input() instanceof Get) {
                response = new Value(draws.nextInt(3) == 0 ? Optional.empty() : Optional.of("v" + draws.nextInt(2)));
            } else if (operation.input() instanceof Cas) {
                response = new Swapped(draws.nextBoolean());
            }
            operations.set(at, operation.returned(response, operation.end(), operation.returnedAt()));
        }
    }
}
