package io.balsa.raft.testkit;

import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The failure that ended a simulated run.
 *
 * @param seed the run's seed
 * @param kind the failure category
 * @param invariant the violated invariant's code, such as S5; {@code docs/internals/invariants.md} defines the codes
 * @param message a description
 * @param index the log index of the first affected command, if known
 * @param command a description of that command, if known
 * @param cluster the cluster options that the seed chose
 * @param toRepeat the Java expression that creates a simulation of only this run; fill in the original arguments
 * @param cause the underlying exception, if any
 */
public record SimulationFailure(
        long seed,
        Kind kind,
        String invariant,
        String message,
        OptionalLong index,
        Optional<String> command,
        String cluster,
        String toRepeat,
        Optional<Throwable> cause) {

    /** The failure categories. */
    public enum Kind {
        /**
         * State machines with the same history returned different results for a command, or different deadlines; or a new build has changed
         * an index that commands or deadlines read.
         */
        DIVERGENCE,
        /** State machines returned the same results but hold different states, or an index's function gives a row another key than before. */
        STATE,
        /**
         * A restored state machine differs in results, state or next deadline from one that applied every command; or capturing,
         * writing or restoring a snapshot threw.
         */
        SNAPSHOT,
        /** A query's result differs from that of a replay on a new state machine, or a view shows what it must not. */
        READ,
        /**
         * On every replica, a command, a new level or the passing of time made the state machine throw or return null. This kind also
         * covers a state machine that modified a result after returning it, or threw on close.
         */
        EXCEPTION,
        /**
         * The supplier of state machines threw, or returned null or a state machine that is not new.
         *
         * <p>A lambda that captures nothing is not new, because the JVM reuses one instance of it.
         */
        SUPPLIER,
        /**
         * A function passed to {@link Simulation#commands}, {@link Simulation#queries} or {@link Simulation#state}
         * threw or returned an invalid value. This kind also covers a command that no level of {@link Simulation#upgradeFrom} lets in,
         * and a run in which the state machine failed every command.
         */
        OPTION,
        /** The library violated an invariant. No state machine should cause this: please report it. */
        LIBRARY,
        /** Code started by {@link Simulation#clients} threw or reported a failure, or one of its checks did not succeed. */
        CLIENT,
        /** A state violates a rule that was passed to {@link Simulation#invariant}. */
        INVARIANT
    }

    /** Rejects null components. */
    public SimulationFailure {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(invariant, "invariant");
        Objects.requireNonNull(message, "message");
        Objects.requireNonNull(index, "index");
        Objects.requireNonNull(command, "command");
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(toRepeat, "toRepeat");
        Objects.requireNonNull(cause, "cause");
    }

    /** Describes the failure and how to reproduce it. */
    @Override
    public String toString() {
        return String.join(
                "\n",
                "seed " + seed + ": " + kind + " (" + invariant + "): " + message,
                "  the cluster: " + cluster,
                "  to repeat it: " + toRepeat + ".run().assertPassed()",
                "  to read it:   " + toRepeat + ".trace(" + seed + ")");
    }
}
