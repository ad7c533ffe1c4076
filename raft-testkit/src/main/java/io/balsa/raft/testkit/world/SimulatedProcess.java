package io.balsa.raft.testkit.world;

import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The disk, clock and threads of a simulated server or host, across crashes and restarts. */
public abstract class SimulatedProcess implements WorldScheduler.Timing {

    protected final ServerClock clock;

    private final World world;
    private final ServerDisk diskFaults;
    private SimulatedDisk disk;
    private @Nullable WorldScheduler agents;
    private Optional<Draws> queryDraws = Optional.empty();
    private Optional<SimulatedQueryThreads> queryThreads = Optional.empty();
    private long pausedUntilNanos;
    private long restoreNanos;
    private long commandNanos;
    private long slowCommands;
    private boolean diskFull;

    protected SimulatedProcess(World world, ServerClock clock, ServerDisk diskFaults, String diskName) {
        this.world = world;
        this.clock = clock;
        this.diskFaults = diskFaults;
        disk = new SimulatedDisk(diskName, diskFaults);
    }

    /** Creates the scheduler of a new incarnation. */
    protected final WorldScheduler startAgents() {
        queryThreads = queryDraws.map(draws -> new SimulatedQueryThreads(world, draws, this::pausedUntilNanos));
        WorldScheduler started = new WorldScheduler(world, this, queryThreads);
        agents = started;
        return started;
    }

    /** Gives each later incarnation query threads. */
    protected final void useQueryThreads(Draws draws) {
        queryDraws = Optional.of(draws);
    }

    /** The query threads of the latest incarnation. */
    public final Optional<SimulatedQueryThreads> queryThreads() {
        return queryThreads;
    }

    /** Stops the agents of the current incarnation without running their shutdown code. */
    protected final void killAgents() {
        diskFaults.onProcessEnded();
        if (agents != null) {
            agents.kill();
            agents = null;
        }
    }

    public final SimulatedDisk disk() {
        return disk;
    }

    public final ServerDisk diskFaults() {
        return diskFaults;
    }

    protected final void replaceDisk(String name) {
        replaceDisk(new SimulatedDisk(name, diskFaults));
    }

    /** The other disk must use {@link #diskFaults}. */
    protected final void replaceDisk(SimulatedDisk other) {
        disk = other;
    }

    /** Takes an image of the disk and of these databases. The result returns them to that image, while the process is down. */
    public final Runnable image(List<SimulatedDatabase> databases) {
        SimulatedDisk image = disk.image();
        List<Runnable> rollbacks =
                databases.stream().map(SimulatedDatabase::image).toList();
        return () -> {
            disk = image.image();
            rollbacks.forEach(Runnable::run);
        };
    }

    /** Performs one disk operation on behalf of the application, so that an armed fault can hit it. */
    public final void passDiskFaultPoint() {
        try {
            disk.list();
        } catch (IOException e) {
            throw new StorageException("cannot access the application's data", e);
        }
    }

    public final void limitDiskSpace(long freeBytes) {
        diskFull = true;
        disk.capacity(disk.usedBytes() + freeBytes);
    }

    public final void restoreDiskSpace() {
        diskFull = false;
        disk.capacity(Long.MAX_VALUE);
    }

    public final boolean isDiskFull() {
        return diskFull;
    }

    /** Sets the time that its state machines need for each command from now on, also after a restart. */
    public final void commandCost(long nanos) {
        if (nanos != commandNanos) {
            world.log(this, () -> "needs " + nanos / 1e6 + " ms per command");
        }
        commandNanos = nanos;
    }

    /** Called by a state machine. Blocks its thread for the time that these commands cost. */
    public final void spendTimeOn(int commands) {
        for (int i = 0; i < commands && commandNanos > 0 && agents != null; i++) {
            agents.sleep(commandNanos);
            slowCommands++;
        }
    }

    /** How many commands with a cost its state machines have finished, also within transactions that are still open. */
    public long slowCommands() {
        return slowCommands;
    }

    /** Sets the time that a scenario's state machine needs for each restore from now on, also after a restart. */
    public final void restoreCost(long nanos) {
        restoreNanos = nanos;
    }

    /** Called by a state machine. Blocks its thread for the time that a restore costs. */
    public final void spendTimeOnRestore() {
        if (restoreNanos > 0 && agents != null) {
            agents.sleep(restoreNanos);
        }
    }

    /** A host also runs an apply cycle on a restore worker, if the cycle begins with a restore. */
    @Override
    public final boolean maySleep(Agent agent) {
        return (commandNanos > 0 || restoreNanos > 0)
                && (agent.name().startsWith("apply") || agent.name().startsWith("restore"));
    }

    /** Pauses the process for at least this long, as a garbage collection would. */
    public void pause(long nanos) {
        pausedUntilNanos = Math.max(pausedUntilNanos, world.nowNanos() + nanos);
    }

    protected final void endPause() {
        pausedUntilNanos = 0;
        if (agents != null) {
            agents.resume();
        }
    }

    /** When the latest pause ends or ended. */
    public final long pausedUntilNanos() {
        return pausedUntilNanos;
    }

    @Override
    public long blockedUntilNanos(Agent agent) {
        return pausedUntilNanos;
    }

    @Override
    public final long worldNanos(long nanos) {
        return clock.worldNanos(nanos);
    }
}
