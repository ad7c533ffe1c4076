package io.balsa.raft.concurrency;

import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Makes the application's code and the parts of a node fail at random. Thread-safe.
 *
 * @param stalls whether calls also block for longer than a close waits, ignoring its interrupt
 */
record Chaos(Random random, boolean stalls) {
    private static final int STALL_MILLIS = 250;

    static Chaos of(long seed) {
        return new Chaos(new Random(new SplittableRandom(seed).nextLong()), seed % 3 == 0);
    }

    static final class Injected extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    void failOneIn(int calls) {
        if (stalls && random.nextInt(2 * calls) == 0) {
            new CompletableFuture<Void>()
                    .completeOnTimeout(null, STALL_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        if (random.nextInt(calls) == 0) {
            throw new Injected();
        }
    }
}
