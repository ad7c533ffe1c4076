package io.balsa.raft.testkit.cluster;

import io.balsa.raft.testkit.world.Cut;
import io.balsa.raft.testkit.world.World;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tries to produce figure 3.7 of the dissertation (figure 8 of the paper): an entry of an earlier term reaches a
 * majority, is not committed, and is overwritten. Random faults rarely produce it, so this class scripts the
 * partitions.
 *
 * <p>The first leader is partitioned while clients write to it. The second leader is partitioned as soon as it is
 * elected. The first is then reconnected and re-elected, replicates its old entries, and is partitioned before it
 * replicates an entry of its new term. Finally the second returns, and wins because its last term is higher. Election
 * results and replication progress stay random.
 */
final class FigureEight {

    private static final long SECOND = 1_000_000_000L;
    private static final long POLL_NANOS = 500_000;

    private final World world;
    private final Partitions partitions;
    private final BooleanSupplier oldEntryOnMajority;
    private final SimulatedServer firstLeader;
    private @Nullable SimulatedServer secondLeader;
    private @Nullable Cut firstCut;
    private @Nullable Cut secondCut;
    private boolean over;

    /**
     * Starts the scenario with the current leader.
     *
     * @param oldEntryOnMajority whether an entry of an earlier term is on a majority and not committed
     */
    FigureEight(World world, Partitions partitions, BooleanSupplier oldEntryOnMajority, SimulatedServer leader) {
        this.world = world;
        this.partitions = partitions;
        this.oldEntryOnMajority = oldEntryOnMajority;
        firstLeader = leader;
        firstCut = partitions.isolateUntilHealed(leader);
        world.in(15 * SECOND, this::end);
    }

    boolean isOver() {
        return over;
    }

    /** Called when a server becomes leader. */
    void onLeader(SimulatedServer leader) {
        if (over || (leader.equals(firstLeader) && secondLeader == null)) {
            return;
        }
        if (secondLeader == null) {
            secondLeader = leader;
            secondCut = partitions.isolateUntilHealed(leader);
            heal(firstCut);
            firstCut = null;
        } else if (leader.equals(firstLeader)) {
            awaitOldEntryOnMajority(world.nowNanos() + SECOND / 5);
        } else if (leader.equals(secondLeader)) {
            end();
        } else if (secondCut != null) {
            partitions.isolate(leader, 2 * SECOND);
        }
    }

    /** Waits for the moment at which the entry is on a majority, and not committed. */
    private void awaitOldEntryOnMajority(long untilNanos) {
        if (oldEntryOnMajority.getAsBoolean() || world.nowNanos() > untilNanos) {
            swapPartitions();
        } else {
            world.in(POLL_NANOS, () -> awaitOldEntryOnMajority(untilNanos));
        }
    }

    private void swapPartitions() {
        if (!over) {
            partitions.isolate(firstLeader, 4 * SECOND);
            heal(secondCut);
            secondCut = null;
        }
    }

    /** Heals the partitions, and cancels the steps that are still scheduled. */
    void end() {
        over = true;
        heal(firstCut);
        heal(secondCut);
        firstCut = null;
        secondCut = null;
    }

    private void heal(@Nullable Cut cut) {
        if (cut != null) {
            partitions.heal(cut);
        }
    }
}
