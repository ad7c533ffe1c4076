package io.balsa.raft.testkit.workload;

import io.balsa.raft.StateMachine;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The user's application under test.
 *
 * @param machines creates an empty state machine
 * @param commands draws a command
 * @param queries draws a query, if the application has any
 * @param describe formats a command
 * @param state extracts a state machine's state, if states are compared
 * @param upgrade the deployment, if one is tested
 * @param level the application level, unless a deployment is tested
 * @param invariants what must hold in every state
 */
public record Application<M extends StateMachine>(
        Supplier<M> machines,
        Function<RandomGenerator, byte[]> commands,
        Optional<Function<RandomGenerator, Function<M, Object>>> queries,
        Function<byte[], String> describe,
        Optional<Function<M, Object>> state,
        Optional<Upgrade> upgrade,
        int level,
        List<Predicate<M>> invariants) {

    /** Returns a copy with this command generator. */
    public Application<M> withCommands(Function<RandomGenerator, byte[]> generator) {
        return new Application<>(machines, generator, queries, describe, state, upgrade, level, invariants);
    }

    /** Returns a copy with this query generator. */
    public Application<M> withQueries(Function<RandomGenerator, Function<M, Object>> queryGenerator) {
        return new Application<>(
                machines, commands, Optional.of(queryGenerator), describe, state, upgrade, level, invariants);
    }

    /** Returns a copy with this command formatter. */
    public Application<M> withDescribe(Function<byte[], String> formatter) {
        return new Application<>(machines, commands, queries, formatter, state, upgrade, level, invariants);
    }

    /** Returns a copy that compares states. */
    public Application<M> withState(Function<M, Object> extractor) {
        return new Application<>(
                machines, commands, queries, describe, Optional.of(extractor), upgrade, level, invariants);
    }

    /** Returns a copy that is deployed over an old build. */
    public Application<M> withUpgrade(Upgrade deployment) {
        return new Application<>(
                machines, commands, queries, describe, state, Optional.of(deployment), level, invariants);
    }

    /** Returns a copy that runs at this application level. */
    public Application<M> withLevel(int other) {
        return new Application<>(machines, commands, queries, describe, state, upgrade, other, invariants);
    }

    /** Returns a copy with one more invariant. */
    public Application<M> withInvariant(Predicate<M> invariant) {
        List<Predicate<M>> all =
                Stream.concat(invariants.stream(), Stream.of(invariant)).toList();
        return new Application<>(machines, commands, queries, describe, state, upgrade, level, all);
    }

    /** Formats a command. A failure of the user's formatter must not hide the violation being reported. */
    String format(byte[] command) {
        try {
            return describe.apply(command.clone());
        } catch (RuntimeException e) {
            return ByteFormat.of(command) + " (describe threw " + e + ")";
        }
    }
}
