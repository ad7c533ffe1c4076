package io.balsa.raft.testkit.draws;

import java.util.random.RandomGenerator;

/**
 * A SplitMix64 random generator. Unlike the JDK's generators, its bounded draws are guaranteed to be the same on every
 * JDK version, so a seed always gives the same run.
 */
public final class Draws implements RandomGenerator {

    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    private long state;

    /** Creates a generator with this seed. */
    public Draws(long seed) {
        this.state = seed;
    }

    /** An independent stream that depends only on the seed and the name. */
    public static Draws stream(long seed, String name) {
        long mixed = mix(seed + GOLDEN_GAMMA);
        for (int i = 0; i < name.length(); i++) {
            mixed = mix(mixed ^ name.charAt(i)) + GOLDEN_GAMMA;
        }
        return new Draws(mixed);
    }

    /** Like {@link #stream}, but identified by numbers. */
    public static Draws of(long seed, long kind, long subject, long number) {
        long mixed = mix(seed + GOLDEN_GAMMA);
        mixed = mix(mixed ^ kind) + GOLDEN_GAMMA;
        mixed = mix(mixed ^ subject) + GOLDEN_GAMMA;
        return new Draws(mix(mixed ^ number) + GOLDEN_GAMMA);
    }

    @Override
    public long nextLong() {
        state += GOLDEN_GAMMA;
        return mix(state);
    }

    private static long mix(long value) {
        long z = value;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /** A value from 0 to {@code bound - 1}. The modulo bias is too small to matter in a simulation. */
    @Override
    public long nextLong(long bound) {
        if (bound <= 0) {
            throw new IllegalArgumentException("the bound must be positive, not " + bound);
        }
        return (nextLong() >>> 1) % bound;
    }

    @Override
    public int nextInt(int bound) {
        return (int) nextLong(bound);
    }

    @Override
    public double nextDouble() {
        return (nextLong() >>> 11) * 0x1.0p-53;
    }

    @Override
    public boolean nextBoolean() {
        return nextLong() < 0;
    }

    /** True with this probability. */
    public boolean chance(double probability) {
        return probability > 0 && nextDouble() < probability;
    }

    /** A log-uniform value from {@code min} to {@code max}. */
    public long logUniform(long min, long max) {
        double low = StrictMath.log((double) min);
        double high = StrictMath.log((double) max);
        long drawn = Math.round(StrictMath.exp(low + nextDouble() * (high - low)));
        return Math.min(max, Math.max(min, drawn));
    }

    /** A uniform value from {@code min} to {@code max}, inclusive. */
    public long between(long min, long max) {
        return min + nextLong(max - min + 1);
    }
}
