package io.balsa.raft.testkit.cluster;

import io.balsa.raft.testkit.world.Cut;
import io.balsa.raft.testkit.world.World;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tries to produce figure 3.7 of the dissertation (figure 8 of the paper): an entry of an earlier term reaches a
 * majority, is not committed, and is overwritten. Random faults alone rarely get there, so this class scripts them.
 *
 * <p>The first leader is partitioned while clients write to it. The second is taken out as soon as it is elected. The
 * first returns, replicates its old entries, and is taken out before it replicates any of its new term. The second
 * returns and wins with a later last term. Election results and replication progress stay random.
 */
final class FigureEight {

    private static final long SECOND = 1_000_000_000L;
    private static final long STEP_NANOS = 500_000;

    private final World world;
    private final Partitions partitions;
    private final BooleanSupplier isNear;
    private final SimulatedServer first;
    private @Nullable SimulatedServer second;
    private @Nullable Cut aroundFirst;
    private @Nullable Cut aroundSecond;
    private boolean over;

    /**
     * Starts the scenario with the current leader.
     *
     * @param isNear whether an entry of an earlier term is on a majority and not committed
     */
    FigureEight(World world, Partitions partitions, BooleanSupplier isNear, SimulatedServer leader) {
        this.world = world;
        this.partitions = partitions;
        this.isNear = isNear;
        first = leader;
        aroundFirst = partitions.cutOff(leader);
        world.in(15 * SECOND, this::end);
    }

    boolean isOver() {
        return over;
    }

    /** Called when a server becomes leader. */
    void onLeader(SimulatedServer leader) {
        if (over || (leader.equals(first) && second == null)) {
            return;
        }
        if (second == null) {
            second = leader;
            aroundSecond = partitions.cutOff(leader);
            heal(aroundFirst);
            aroundFirst = null;
        } else if (leader.equals(first)) {
            watch(world.nowNanos() + SECOND / 5);
        } else if (leader.equals(second)) {
            end();
        } else if (aroundSecond != null) {
            partitions.isolate(leader, 2 * SECOND);
        }
    }

    /** Waits for the moment at which the entry is on a majority, and not committed. */
    private void watch(long untilNanos) {
        if (isNear.getAsBoolean() || world.nowNanos() > untilNanos) {
            turn();
        } else {
            world.in(STEP_NANOS, () -> watch(untilNanos));
        }
    }

    private void turn() {
        if (!over) {
            partitions.isolate(first, 4 * SECOND);
            heal(aroundSecond);
            aroundSecond = null;
        }
    }

    private void end() {
        over = true;
        heal(aroundFirst);
        heal(aroundSecond);
        aroundFirst = null;
        aroundSecond = null;
    }

    private void heal(@Nullable Cut cut) {
        if (cut != null) {
            partitions.heal(cut);
        }
    }
}
