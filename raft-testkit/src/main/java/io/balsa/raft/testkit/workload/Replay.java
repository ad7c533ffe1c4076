package io.balsa.raft.testkit.workload;

import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Replays commands on several new state machines in lockstep, to find where they first disagree. */
final class Replay<M extends StateMachine> {

    /**
     * The first disagreement.
     *
     * @param entry the command; empty if the state machines already differ before the first command
     * @param onlyStatesDiffer whether only their states differ, not their results
     */
    record Difference(Optional<AppliedCommands.Entry> entry, boolean onlyStatesDiffer, String description) {}

    private static final int MACHINES = 3;

    private final MachineFactory<M> machines;

    Replay(MachineFactory<M> machines) {
        this.machines = machines;
    }

    private List<M> createMachines() {
        return Stream.generate(machines::create).limit(MACHINES).toList();
    }

    /** The difference between the states of new, empty state machines, if any. */
    Optional<Difference> initialDifference() {
        return compareStates(Optional.empty(), createMachines());
    }

    /**
     * Finds the first command whose replayed result differs from its result in the run. If states are compared, a
     * command after which the replayed states differ counts as well.
     */
    Optional<Difference> firstDifference(List<AppliedCommands.Entry> entries) {
        List<M> replicas = createMachines();
        boolean withStates = compareStates(Optional.empty(), replicas).isEmpty();
        for (AppliedCommands.Entry entry : entries) {
            Optional<Difference> found = compareResults(entry, replicas);
            if (found.isEmpty() && withStates) {
                found = compareStates(Optional.of(entry), replicas);
            }
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /**
     * Finds the first entry to which the old and the new build reply differently, or that shows a change of an index which both read. Each
     * build runs twice, so that a state machine that is not deterministic is not mistaken for a changed one.
     */
    Optional<Difference> firstDifferenceOfBuilds(List<AppliedCommands.Entry> entries) {
        List<StateMachine> replicas = Stream.of(
                        Upgrade.OLD_BUILD, Upgrade.OLD_BUILD, Upgrade.NEW_BUILD, Upgrade.NEW_BUILD)
                .map(build -> machines.instanceOf(build).machine())
                .toList();
        List<IndexUses> uses =
                Stream.generate(IndexUses::new).limit(replicas.size()).toList();
        for (AppliedCommands.Entry entry : entries) {
            List<Reply> replies = IntStream.range(0, replicas.size())
                    .mapToObj(i -> replayWatched(entry, replicas.get(i), uses.get(i)))
                    .toList();
            Reply ofOld = replies.get(0);
            Reply ofNew = replies.get(2);
            if (!ofOld.equals(replies.get(1)) || !ofNew.equals(replies.get(3))) {
                break;
            }
            boolean arePure = uses.get(0).wroteLike(uses.get(1)) && uses.get(2).wroteLike(uses.get(3));
            Optional<String> changedIndex = arePure ? uses.get(2).changeFrom(uses.get(0)) : Optional.empty();
            if (changedIndex.isPresent()) {
                return Optional.of(
                        new Difference(Optional.of(entry), /* onlyStatesDiffer= */ true, changedIndex.get()));
            } else if (!ofOld.equals(ofNew)) {
                return Optional.of(new Difference(
                        Optional.of(entry),
                        /* onlyStatesDiffer= */ false,
                        "the old build " + ofOld + ", but the new build " + ofNew));
            }
        }
        return Optional.empty();
    }

    private Reply replayWatched(AppliedCommands.Entry entry, StateMachine machine, IndexUses uses) {
        uses.forgetWrites();
        Reply reply = machines.watch(uses, () -> entry.replayOn(machine));
        if (reply.isFailedCommand()) {
            uses.forgetWrites();
        }
        if (reply.hasResult() && machine instanceof TimedStateMachine timed && timed.usesTime()) {
            try {
                var _ = machines.watch(uses, () -> entry.position().read(timed::nextDeadline));
            } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError _) {
                // Only its reads matter here.
            }
        }
        return reply;
    }

    private Optional<Difference> compareResults(AppliedCommands.Entry entry, List<M> replicas) {
        Optional<Difference> found = Optional.empty();
        for (M machine : replicas) { // every replica applies the command, even after a difference was found
            Reply reply = entry.replayOn(machine);
            if (found.isEmpty() && !reply.equals(entry.reply())) {
                found = Optional.of(new Difference(
                        Optional.of(entry),
                        /* onlyStatesDiffer= */ false,
                        entry.machineName() + " " + entry.reply()
                                + ", but a new state machine that applied the same commands " + reply));
            }
        }
        return found;
    }

    private Optional<Difference> compareStates(Optional<AppliedCommands.Entry> entry, List<M> replicas) {
        Position position = entry.map(AppliedCommands.Entry::position).orElse(Position.START);
        Optional<Object> first = machines.stateOf(replicas.getFirst(), position);
        for (M machine : replicas) {
            Optional<Object> other = machines.stateOf(machine, position);
            if (first.isPresent() && !Objects.deepEquals(first.get(), other.orElseThrow())) {
                return Optional.of(new Difference(
                        entry,
                        /* onlyStatesDiffer= */ true,
                        "of two new state machines to which the same commands were applied, one holds "
                                + MachineFactory.format(first.get()) + " and the other "
                                + MachineFactory.format(other.orElseThrow())));
            }
        }
        return Optional.empty();
    }
}
