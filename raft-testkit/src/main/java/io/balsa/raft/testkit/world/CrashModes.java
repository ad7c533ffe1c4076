package io.balsa.raft.testkit.world;

import io.balsa.raft.testkit.disk.SimulatedDisk.Crash;
import io.balsa.raft.testkit.draws.Draws;
import java.util.List;

/** Draws how much unsynced data survives a crash. */
public final class CrashModes {

    private static final List<Crash> ALL = List.of(Crash.values());
    private static final List<Crash> TORN =
            List.of(Crash.TEAR_SECTORS, Crash.TEAR_BYTES, Crash.KEEP_RANDOM, Crash.GARBAGE);

    private CrashModes() {}

    /** Draws any crash mode. */
    public static Crash any(Draws draws) {
        return ALL.get(draws.nextInt(ALL.size()));
    }

    /** Draws a mode for a power cut during a write. The mode usually leaves the write partly on disk. */
    public static Crash torn(Draws draws) {
        return draws.nextBoolean() ? TORN.get(draws.nextInt(TORN.size())) : any(draws);
    }
}
