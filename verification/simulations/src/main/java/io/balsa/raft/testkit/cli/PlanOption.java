package io.balsa.raft.testkit.cli;

import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import picocli.CommandLine.Option;

/** The options that select which kind of standalone cluster a seed stands for. */
final class PlanOption {

    static final String NAME = "--self-managed";
    private static final String WITNESS = "--witness";

    @Option(names = NAME, description = "Simulate nodes that manage their own membership.")
    private boolean selfManaged;

    @Option(names = WITNESS, description = "Simulate three or five voters, one of which is a witness.")
    private boolean witness;

    PlanOption() {}

    Plan planOf(long seed) {
        if (witness && selfManaged) {
            throw new IllegalArgumentException(WITNESS + " cannot be combined with " + NAME);
        }
        if (witness) {
            return Plan.withWitness(seed);
        }
        return selfManaged ? Plan.selfManaged(seed) : Plan.of(seed);
    }

    /** Throws if an option is set, because simulated hosts neither manage their membership nor have witnesses. */
    void rejectForHosts() {
        if (selfManaged || witness) {
            throw new IllegalArgumentException("--hosts cannot be combined with " + (witness ? WITNESS : NAME));
        }
    }

    /** The text to add to a command that must run the same kind of cluster as this plan. */
    static String textFor(Plan plan) {
        if (plan.has(Trait.WITNESS)) {
            return " " + WITNESS;
        }
        return plan.has(Trait.SELF_MANAGED) ? " " + NAME : "";
    }
}
