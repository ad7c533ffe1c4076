package io.balsa.raft.testkit.world;

import io.balsa.raft.testkit.draws.Draws;

/**
 * The limits of a link, in one direction.
 *
 * @param bytesPerSecond the rate that the link's streams share
 * @param delayNanos the time that bytes travel, in addition to a frame's drawn delay
 * @param socketBytes the unsent bytes that each stream's socket buffer holds
 * @param queueBytes the capacity of each lane's queue
 * @param hasControlStream false if heartbeats and urgent frames share the main stream, as with a peer of an earlier release
 */
public record Bandwidth(
        long bytesPerSecond, long delayNanos, long socketBytes, long queueBytes, boolean hasControlStream) {

    /** The delay of the longest link. */
    public static final long MAX_DELAY_NANOS = 150_000_000;

    /** Draws limits that ordinary traffic reaches. They are a fault, under which no service is required. */
    public static Bandwidth scarce(long bytesPerSecond, Draws draws) {
        return new Bandwidth(
                bytesPerSecond,
                draws.nextInt(2) * draws.between(0, MAX_DELAY_NANOS),
                draws.logUniform(1 << 10, 64 << 10),
                draws.logUniform(4 << 10, 64 << 10),
                draws.chance(0.8));
    }

    /** How long these bytes occupy the link. */
    public long nanosFor(long bytes) {
        return bytes * 1_000_000_000L / bytesPerSecond;
    }
}
