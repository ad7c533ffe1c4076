package io.balsa.raft.testkit.cli;

import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import picocli.CommandLine.Option;

/** The option that selects which kind of standalone cluster a seed stands for. */
final class PlanOption {

    static final String NAME = "--self-managed";

    @Option(names = NAME, description = "Simulate nodes that manage their own membership.")
    private boolean selfManaged;

    PlanOption() {}

    Plan planOf(long seed) {
        return selfManaged ? Plan.selfManaged(seed) : Plan.of(seed);
    }

    /** Throws if the option is set, because simulated hosts do not manage their membership. */
    void rejectForHosts() {
        if (selfManaged) {
            throw new IllegalArgumentException("--hosts cannot be combined with " + NAME);
        }
    }

    /** The text to add to a command that must run the same kind of cluster as this plan. */
    static String textFor(Plan plan) {
        return plan.has(Trait.SELF_MANAGED) ? " " + NAME : "";
    }
}
