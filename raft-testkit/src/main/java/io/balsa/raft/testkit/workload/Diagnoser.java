package io.balsa.raft.testkit.workload;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import io.balsa.raft.testkit.workload.Replay.Difference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/** Diagnoses a faulty state machine, and replays the run to find the first affected command. */
final class Diagnoser<M extends StateMachine> {

    private static final int MIN_FAILED_COMMANDS = 10;

    private final Application<M> application;
    private final MachineFactory<M> machines;
    private final Replay<M> replay;
    private final AppliedCommands appliedCommands;

    Diagnoser(Application<M> application, MachineFactory<M> machines, AppliedCommands appliedCommands) {
        this.application = application;
        this.appliedCommands = appliedCommands;
        this.machines = machines;
        replay = new Replay<>(machines);
    }

    private UserFault at(Kind kind, AppliedCommands.Entry entry, String description) {
        return UserFault.at(
                kind, entry.index(), entry.describe(application), description + restoreRemedy(kind, entry.position()));
    }

    /** The sentences to append to a fault that a restore during an upgrade may have caused. */
    private String restoreRemedy(Kind kind, Position position) {
        return application
                .upgrade()
                .filter(_ -> kind == Kind.SNAPSHOT || kind == Kind.READ)
                .map(upgrade -> ". " + upgrade.restoreRemedy(position))
                .orElse("");
    }

    /** The sentences to append to a difference at a position where both builds of an upgrade run. */
    String behaviourRemedy(Position position) {
        return application
                .upgrade()
                .filter(upgrade -> upgrade.allowsOldBuildAt(position))
                .map(upgrade -> ". " + upgrade.behaviourRemedy())
                .orElse("");
    }

    /** Finds an entry before the activation that the builds of an upgrade treat differently. A rollback could replay any such entry. */
    Optional<UserFault> differenceOfBuilds(List<AppliedCommands.Entry> entries) {
        return application
                .upgrade()
                .map(upgrade -> entries.stream()
                        .filter(entry -> upgrade.allowsOldBuildAt(entry.position()))
                        .toList())
                .flatMap(replay::firstDifferenceOfBuilds)
                .map(found -> divergenceOfBuilds(found.entry().orElseThrow(), found.description()));
    }

    private UserFault divergenceOfBuilds(AppliedCommands.Entry entry, String difference) {
        return at(
                Kind.DIVERGENCE,
                entry,
                "the builds diverge at " + locationOf(entry) + ": " + difference + behaviourRemedy(entry.position()));
    }

    /** A fault that first shows after this position. */
    UserFault at(Kind kind, Position position, String description) {
        return appliedCommands
                .at(position)
                .map(entry -> at(kind, entry, description))
                .orElseGet(() -> UserFault.of(kind, description));
    }

    private String locationOf(AppliedCommands.Entry entry) {
        return entry.run().isPresent()
                ? "index " + entry.index() + ", command " + entry.describe(application)
                : entry.describe(application) + " after index " + entry.index();
    }

    /** Diagnoses a command that returned different results on two state machines. */
    UserFault onDifferentReplies(AppliedCommands.Entry known, String machineName, boolean restored, Reply reply) {
        Optional<UserFault> ofBuilds = differenceOfBuilds(appliedCommands.upTo(known.position()));
        if (ofBuilds.isPresent()) {
            return ofBuilds.get().withCause(reply.cause());
        }
        String difference = known.machineName() + " " + known.reply() + ", " + machineName + " " + reply;
        Optional<Difference> earlier = replay.firstDifference(appliedCommands.before(known.position()));
        Kind kind = known.restored() || restored ? Kind.SNAPSHOT : Kind.DIVERGENCE;
        return earlier.map(found -> divergence(
                        found, "; the run first revealed the difference at " + locationOf(known) + ": " + difference))
                .orElseGet(() -> at(kind, known, "state machines diverge at " + locationOf(known) + ": " + difference))
                .withCause(reply.cause());
    }

    /** Reports the first difference that a replay found. */
    private UserFault divergence(Difference found, String suffix) {
        AppliedCommands.Entry entry = found.entry().orElseThrow();
        Kind resultKind = entry.restored() ? Kind.SNAPSHOT : Kind.DIVERGENCE;
        return at(
                found.onlyStatesDiffer() ? Kind.STATE : resultKind,
                entry,
                "state machines diverge at " + locationOf(entry) + ": " + found.description() + suffix);
    }

    /** Diagnoses a command that threw or returned null on the first state machine that applied it. */
    UserFault onNoResult(AppliedCommands.Entry entry) {
        List<AppliedCommands.Entry> entries = new ArrayList<>(appliedCommands.before(entry.position()));
        entries.add(entry);
        return differenceOfBuilds(entries)
                .or(() -> replay.firstDifference(entries).map(found -> divergence(found, "")))
                .orElseGet(() -> at(
                        Kind.EXCEPTION,
                        entry,
                        "the state machine " + entry.reply() + " at " + locationOf(entry) + ", on "
                                + entry.machineName()
                                + " and on new ones to which the same commands were applied. Every server would stop"
                                + " there, and again after each restart. For a command that it cannot carry out, the"
                                + " state machine must return an error result"))
                .withCause(entry.reply().cause());
    }

    /** Diagnoses a node's report that replicas have written different data. */
    UserFault onDifferentWrites(RaftHealth health) {
        return replay.firstDifference(appliedCommands.all())
                .map(found -> divergence(found, ""))
                .orElseGet(() -> UserFault.of(Kind.STATE, "a node reports: " + health.problems()));
    }

    /** Diagnoses different states in state machines that applied the same commands up to this position. */
    UserFault onDifferentStates(Position position, boolean restored, String difference) {
        Optional<Difference> initial = replay.initialDifference();
        if (initial.isPresent()) {
            return UserFault.of(
                    Kind.STATE,
                    "the states of two state machines to which nothing was applied are not equal: "
                            + initial.get().description()
                            + ". The value that .state(...) returns needs equals, and must not contain anything"
                            + " that is specific to one instance");
        }
        return differenceOfBuilds(appliedCommands.upTo(position))
                .or(() -> replay.firstDifference(appliedCommands.upTo(position))
                        .map(found ->
                                divergence(found, "; the run first revealed it after " + position + ": " + difference)))
                .orElseGet(() -> UserFault.of(
                        restored ? Kind.SNAPSHOT : Kind.STATE,
                        "the results of all commands up to " + position + " are equal and the states are not: "
                                + difference
                                + ". New state machines to which the same commands were applied do not differ, so "
                                + (restored
                                        ? "a snapshot does not hold all of the state"
                                                + restoreRemedy(Kind.SNAPSHOT, position)
                                        : "the first diverging command is unknown")));
    }

    /** Reports a result array that was modified after it had been returned. */
    UserFault onChangedResult(CheckedMachine<M> machine) {
        String difference = "the state machine of " + machine
                + " has changed an array that it had returned as a result; the proposer would get the changed one";
        return at(Kind.EXCEPTION, machine.lastCommand(), difference);
    }

    /** Reports a state that could not be captured, written or restored. */
    UserFault onFailure(CheckedMachine<M> machine, String operation, Throwable failure) {
        return UserFault.of(
                        Kind.SNAPSHOT,
                        "the state machine of " + machine + " threw " + failure + " in " + operation + ", after "
                                + machine.position()
                                + (machine.position().level() > 1
                                        ? restoreRemedy(Kind.SNAPSHOT, machine.position())
                                        : ""))
                .withCause(failure);
    }

    /** Reports a snapshot that only the other build of an upgrade can restore. An early command may have put the unknown data there. */
    UserFault onForeignSnapshotFailure(CheckedMachine<M> machine, Throwable failure) {
        String details = " after " + machine.position() + ": server " + machine.server() + " threw " + failure + ". ";
        String description = machine.tested().isPresent()
                ? "the new build cannot restore a snapshot that the old build took" + details
                        + "Keep reading the old format; in restore, ApplicationLevel.current() is the snapshot's level"
                : "the old build cannot restore a snapshot that the new build took" + details
                        + application.upgrade().orElseThrow().formatRemedy();
        return differenceOfBuilds(appliedCommands.upTo(machine.position()))
                .orElseGet(() -> UserFault.of(Kind.SNAPSHOT, description))
                .withCause(failure);
    }

    /** Checks the user's invariants on a state machine that is at this position. */
    void requireInvariants(M machine, Position position) {
        for (int i = 0; i < application.invariants().size(); i++) {
            Predicate<M> invariant = application.invariants().get(i);
            boolean holds;
            try {
                holds = position.read(() -> invariant.test(machine));
            } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError e) {
                throw onViolation(i, position, "threw " + e).withCause(e);
            }
            if (!holds) {
                throw onViolation(i, position, "is false");
            }
        }
    }

    private UserFault onViolation(int invariant, Position position, String outcome) {
        String place = appliedCommands
                .at(position)
                .map(entry -> "after " + locationOf(entry))
                .orElse("before the first command");
        return at(Kind.INVARIANT, position, "invariant " + (invariant + 1) + " " + outcome + " " + place);
    }

    /** A run whose commands all fail has tested next to nothing. Faults can cut a run short, so a few failures do not count. */
    void requireSomeSuccess() {
        List<AppliedCommands.Entry> commands = appliedCommands.all().stream()
                .filter(entry -> entry.run().isPresent())
                .toList();
        if (commands.size() >= MIN_FAILED_COMMANDS
                && commands.stream().allMatch(entry -> entry.reply().isFailedCommand())) {
            AppliedCommands.Entry first = commands.getFirst();
            throw at(
                    Kind.OPTION,
                    first,
                    "the state machine failed all " + commands.size()
                            + " commands, so the run has tested next to nothing;"
                            + " let .commands(...) draw some that succeed. The first was " + first.describe(application)
                            + ", which " + first.reply());
        }
    }

    /** Checks that a restored state machine equals one that applied every command, if states are compared. */
    void requireRestored(CheckedMachine<M> machine) {
        Optional<Object> state = machines.stateOf(machine);
        if (state.isEmpty()) {
            return;
        }
        M fresh = machines.create();
        appliedCommands.upTo(machine.position()).forEach(entry -> entry.replayOn(fresh));
        Object expected = machines.stateOf(fresh, machine.position()).orElseThrow();
        if (!Objects.deepEquals(expected, state.get())) {
            throw onDifferentStates(
                    machine.position(),
                    /* restored= */ true,
                    machine + " holds " + MachineFactory.format(state.get())
                            + ", but a new state machine that applied the same commands holds "
                            + MachineFactory.format(expected));
        }
    }
}
