package io.balsa.raft.testkit.membership;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.world.Cut;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Injects the faults of a run, at random times and right after a bootstrap or a joint change. */
final class Faults {

    private static final long TIMEOUT = Template.TIMEOUT;

    private final Cluster cluster;
    private final Operator operator;
    private final Draws draws;
    private final List<Runnable> kinds = new ArrayList<>();
    private final long meanGapNanos;
    private boolean storeIdsKnown;
    private boolean ended;

    Faults(Cluster cluster, Operator operator) {
        this.cluster = cluster;
        this.operator = operator;
        draws = cluster.draws("faults");
        meanGapNanos = draws.logUniform(TIMEOUT, 5 * TIMEOUT);
        kinds.add(() -> crash(victim()));
        List<Runnable> optional = List.of(
                () -> victim().pause(duration()),
                () -> isolate(victim(), duration()),
                this::split,
                () -> flap(victim(), 3 + draws.nextInt(5)),
                this::restartAll,
                () -> wipe(victim()),
                this::wipeAndAbandon,
                () -> lose(victim()),
                () -> operator.remove(victim().id),
                this::removeAndRestart,
                operator::addAbsentVoter,
                operator::transfer,
                this::pausePolicy);
        optional.stream().filter(kind -> draws.chance(0.5)).forEach(kinds::add);
    }

    /** Starts the nodes in random order, and injects faults for this long after the extra listening time. */
    void start(long nanos) {
        long listening = cluster.routes.addressing.extraListeningNanos();
        // In some runs, an initial member starts only when the others have stopped listening for nodes with data.
        long lateNanos = cluster.draws("late start").chance(0.1) ? listening + 12 * TIMEOUT : 0;
        for (Machine machine : cluster.machines) {
            long latest = machine.isInitial() || draws.chance(0.6) ? draws.nextInt(8) * TIMEOUT : listening + nanos;
            later(draws.between(0, latest) + (machine.number == 1 ? lateNanos : 0), machine::start);
        }
        later(listening + draws.between(0, 12 * TIMEOUT), this::next);
        if (draws.chance(0.3)) {
            later(listening + draws.between(nanos / 2, nanos - 4 * TIMEOUT), this::wipeMajority);
        }
        cluster.rules.afterBootstrap = leader -> aimAt(leader, Seen.FAULT_IN_BOOTSTRAP);
        cluster.rules.afterJointChange = leader -> aimAt(leader, Seen.FAULT_IN_JOINT_CHANGE);
    }

    /** Heals the network, and starts every node that is not lost. */
    void end() {
        cluster.world.log("faults", () -> "end");
        ended = true;
        cluster.network.endFaults();
        cluster.machines.forEach(Machine::resume);
        cluster.machines.forEach(Machine::start);
    }

    private void later(long nanos, Runnable action) {
        cluster.world.in(nanos, () -> {
            if (!ended) {
                action.run();
            }
        });
    }

    /** Runs the action as soon as the condition holds, unless that takes more than two election timeouts. */
    private void once(BooleanSupplier condition, Runnable action) {
        poll(condition, action, cluster.world.nowNanos() + 2 * TIMEOUT);
    }

    private void poll(BooleanSupplier condition, Runnable action, long deadlineNanos) {
        if (condition.getAsBoolean()) {
            action.run();
        } else if (cluster.world.nowNanos() < deadlineNanos) {
            later(Template.MILLISECOND, () -> poll(condition, action, deadlineNanos));
        }
    }

    private void next() {
        kinds.get(draws.nextInt(kinds.size())).run();
        later(draws.between(0, 2 * meanGapNanos), this::next);
    }

    private Machine anyMachine() {
        return cluster.machines.get(draws.nextInt(cluster.machines.size()));
    }

    private Machine victim() {
        return draws.chance(0.3) ? cluster.leader().orElseGet(this::anyMachine) : anyMachine();
    }

    /** Short, or close to one of the policy's limits, or beyond both. */
    private long duration() {
        Template template = cluster.template;
        return switch (draws.nextInt(4)) {
            case 0 -> draws.logUniform(TIMEOUT / 20, 2 * TIMEOUT);
            case 1 -> template.replaceAfterNanos() + draws.between(-TIMEOUT, TIMEOUT);
            case 2 -> template.removeAfterNanos() + draws.between(-TIMEOUT, TIMEOUT);
            default -> draws.between(TIMEOUT, template.removeAfterNanos() + 6 * TIMEOUT);
        };
    }

    private void aimAt(Machine leader, Seen moment) {
        if (draws.chance(0.4)) {
            later(draws.logUniform(10_000, 60 * Template.MILLISECOND), () -> {
                cluster.count(moment);
                Machine target = draws.chance(0.6) ? leader : anyMachine();
                switch (draws.nextInt(4)) {
                    case 0 -> crash(target);
                    case 1 -> target.pause(duration());
                    case 2 -> split();
                    default -> isolate(target, duration());
                }
            });
        }
    }

    private void crash(Machine machine) {
        if (machine.isUp()) {
            machine.crash();
            later(duration(), machine::start);
        }
    }

    private void restartAll() {
        for (Machine machine : cluster.machines(Machine::isUp)) {
            machine.crash();
            later(draws.between(0, 2 * TIMEOUT), machine::start);
        }
    }

    private void isolate(Machine machine, long nanos) {
        partition(List.of(machine), nanos, /* twoWay= */ draws.chance(0.6));
    }

    private void split() {
        partition(cluster.machines(machine -> draws.nextBoolean()), duration(), /* twoWay= */ draws.chance(0.6));
    }

    private void partition(List<Machine> side, long nanos, boolean twoWay) {
        boolean outgoing = twoWay || draws.nextBoolean();
        boolean incoming = twoWay || !outgoing;
        cluster.world.log(
                "faults",
                () -> side + (outgoing ? " cannot send" : "") + (incoming ? " cannot receive" : "") + " for "
                        + nanos / Template.MILLISECOND + " ms");
        Cut cut = new Cut(Fault.ISOLATION, () -> false);
        for (Machine inside : side) {
            for (Machine outside : cluster.machines(machine -> !side.contains(machine))) {
                if (outgoing) {
                    cut.add(SimulatedNetwork.link(inside.number, outside.number));
                }
                if (incoming) {
                    cut.add(SimulatedNetwork.link(outside.number, inside.number));
                }
            }
        }
        cluster.network.cut(cut);
        later(nanos, () -> cluster.network.heal(cut));
    }

    /** The node is away for nearly as long as the policy tolerates, again and again. */
    private void flap(Machine machine, int times) {
        long away = draws.between(TIMEOUT, cluster.template.replaceAfterNanos());
        isolate(machine, away);
        if (times > 1) {
            later(away + draws.between(TIMEOUT / 4, 2 * TIMEOUT), () -> flap(machine, times - 1));
        }
    }

    /** The node returns while the leader still replicates its removal to it, and perhaps cannot add it again. */
    private void removeAndRestart() {
        Machine machine = anyMachine();
        machine.crash();
        later(draws.between(0, 4 * TIMEOUT), () -> {
            operator.remove(machine.id);
            if (draws.nextBoolean()) {
                pausePolicy();
            }
            later(draws.between(0, TIMEOUT), machine::start);
        });
    }

    private void pausePolicy() {
        operator.pause();
        later(duration() + duration(), operator::resume);
    }

    private void wipe(Machine machine) {
        if (canSpare(machine)) {
            machine.wipe();
            cluster.count(Seen.WIPE);
            later(draws.nextInt(2) * duration(), machine::start);
        }
    }

    /** A voter returns empty, and disappears again as soon as it is demoted. */
    private void wipeAndAbandon() {
        Machine machine = anyMachine();
        if (canSpare(machine)) {
            machine.wipe();
            machine.start();
            once(() -> isDemoted(machine), () -> crash(machine));
        }
    }

    private boolean isDemoted(Machine machine) {
        return cluster.leader()
                .map(leader -> leader.core().membership())
                .filter(membership -> membership.isLearner(machine.id) && PolicyRules.hasSeat(membership, machine.id))
                .isPresent();
    }

    private void lose(Machine machine) {
        if (canSpare(machine)) {
            cluster.world.log(machine, () -> "is lost");
            machine.crash();
            machine.lost = true;
            cluster.count(Seen.PERMANENT_LOSS);
        }
    }

    /** Whether the others keep a quorum, and an initial member with data. */
    private boolean canSpare(Machine victim) {
        List<Machine> others = cluster.machines(machine -> machine != victim && !machine.lost);
        return !victim.lost
                && areStoreIdsKnown()
                && others.stream().anyMatch(machine -> machine.isInitial() && machine.hasData())
                && cluster.canElect(others);
    }

    /** The library does not protect a cluster that loses a disk before its initial members have the store ids. */
    private boolean areStoreIdsKnown() {
        storeIdsKnown =
                storeIdsKnown || cluster.machines(Machine::isInitial).stream().allMatch(Faults::hasCommittedStoreIds);
        return storeIdsKnown;
    }

    static boolean hasCommittedStoreIds(Machine machine) {
        if (!machine.hasData()) {
            return false;
        }
        RaftCore core = machine.core();
        return core.membershipIndex() <= Math.min(core.commitIndex(), core.durableIndex())
                && core.membership().voters().stream()
                        .allMatch(id -> core.membership().storeOf(id) != 0);
    }

    private static boolean hasEntries(Machine machine) {
        return machine.isUp() && machine.core().lastIndex() > 0;
    }

    /** Wipes most or all initial members but one, which may be down or partitioned when they return, or crash as they catch up. */
    private void wipeMajority() {
        List<Machine> holders = cluster.machines(machine -> machine.isInitial() && !machine.lost && machine.hasData());
        if (!areStoreIdsKnown()) {
            return;
        }
        Machine any = holders.get(draws.nextInt(holders.size()));
        Machine survivor =
                draws.nextBoolean() ? cluster.leader().filter(holders::contains).orElse(any) : any;
        Machine spared = cluster.template.initial() > 3 ? anyMachine() : survivor;
        List<Machine> wiped = cluster.machines(each -> each.isInitial() && each != survivor && each != spared);
        for (Machine machine : wiped) {
            machine.wipe();
            later(draws.nextInt(2) * draws.between(0, 2 * TIMEOUT), machine::start);
        }
        cluster.count(Seen.MAJORITY_WIPED);
        switch (draws.nextInt(4)) {
            case 0 -> crash(survivor);
            case 1 -> isolate(survivor, duration() + 4 * TIMEOUT);
            case 2 -> once(() -> wiped.stream().anyMatch(Faults::hasEntries), () -> crash(survivor));
            default -> cluster.world.log(survivor, () -> "keeps running");
        }
    }
}
