package io.balsa.raft.testkit.cluster;

import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.ScheduledFault;
import io.balsa.raft.testkit.world.Cut;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.World;
import java.util.List;

/** Partitions the network in shapes that are known to be hard for Raft, and heals it again. */
final class Partitions {

    private static final int FLAPS = 6;

    private final World world;
    private final SimulatedNetwork network;
    private final List<SimulatedServer> servers;

    Partitions(World world, SimulatedNetwork network, List<SimulatedServer> servers) {
        this.world = world;
        this.network = network;
        this.servers = servers;
    }

    Cut begin(ScheduledFault scheduled, SimulatedServer victim, Draws draws) {
        Cut cut = cutOf(scheduled, victim.number(), draws);
        if (scheduled.fault() == Fault.FLAPPING) {
            for (int i = 0; i < FLAPS; i++) {
                world.in(
                        i * scheduled.durationNanos() / FLAPS,
                        () -> cutFor(cut, scheduled.durationNanos() / FLAPS / 2));
            }
        } else {
            cutFor(cut, scheduled.durationNanos());
        }
        return cut;
    }

    /** Partitions a server for the given time. */
    void isolate(SimulatedServer victim, long nanos) {
        Cut cut = isolateUntilHealed(victim);
        world.in(nanos, () -> network.heal(cut));
    }

    /** Leaves the victim connected to only one other server for the given time. */
    void connectOnlyTo(SimulatedServer spared, SimulatedServer victim, long nanos) {
        cutFor(cutAround(victim, spared), nanos);
    }

    void heal(Cut cut) {
        network.heal(cut);
    }

    /** Partitions a server until the returned cut is healed. */
    Cut isolateUntilHealed(SimulatedServer victim) {
        Cut cut = cutAround(victim, victim);
        network.cut(cut);
        return cut;
    }

    private Cut cutAround(SimulatedServer victim, SimulatedServer spared) {
        Cut cut = new Cut(Fault.ISOLATION, victim::leads);
        for (SimulatedServer other : servers) {
            if (!other.equals(victim) && !other.equals(spared)) {
                cut.add(SimulatedNetwork.link(victim.number(), other.number()));
                cut.add(SimulatedNetwork.link(other.number(), victim.number()));
            }
        }
        return cut;
    }

    /**
     * Applies a cut for the given time. Once faults have ended it does nothing, which also ends a flapping partition.
     */
    private void cutFor(Cut cut, long nanos) {
        if (network.isFaultFree()) {
            return;
        }
        network.cut(cut);
        world.in(nanos, () -> network.heal(cut));
    }

    private Cut cutOf(ScheduledFault scheduled, int victim, Draws draws) {
        Cut cut = new Cut(scheduled.fault(), servers.get(victim - 1)::leads);
        int size = servers.size();
        int[] positions = drawPositions(size, victim, draws);
        int minoritySize = 1 + draws.nextInt(Math.max(1, size / 2));
        int senders = scheduled.fault() == Fault.ONE_WAY_SPLIT ? 1 + draws.nextInt(size) : 0;
        for (int i = 1; i <= size; i++) {
            for (int j = 1; j <= size; j++) {
                boolean cuts = switch (scheduled.fault()) {
                    case SPLIT -> positions[i] < minoritySize != positions[j] < minoritySize;
                    case ONE_WAY_SPLIT -> positions[i] < senders && positions[j] >= senders;
                    case DEAFNESS -> j == victim;
                    case MUTENESS -> i == victim;
                    case BRIDGE ->
                        positions[i] != 0
                                && positions[j] != 0
                                && positions[i] <= size / 2 != positions[j] <= size / 2; // the victim is at position 0
                    case RING ->
                        Math.abs(positions[i] - positions[j]) > 1 && Math.abs(positions[i] - positions[j]) < size - 1;
                    case HOLES -> draws.chance(0.3);
                    default -> i == victim || j == victim;
                };
                if (cuts && i != j) {
                    cut.add(SimulatedNetwork.link(i, j));
                }
            }
        }
        return cut;
    }

    /** Draws a position for every server, counted from 0. The victim's is 0. */
    private static int[] drawPositions(int size, int victim, Draws draws) {
        int[] positions = new int[size + 1];
        for (int i = 1; i <= size; i++) {
            positions[i] = i - 1;
        }
        for (int i = size; i > 1; i--) {
            swap(positions, i, 1 + draws.nextInt(i));
        }
        for (int i = 1; i <= size; i++) {
            if (positions[i] == 0) {
                swap(positions, i, victim);
                break;
            }
        }
        return positions;
    }

    private static void swap(int[] positions, int i, int j) {
        int kept = positions[i];
        positions[i] = positions[j];
        positions[j] = kept;
    }
}
