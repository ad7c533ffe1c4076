package io.balsa.raft.benchmarks.edge;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Sends numbered requests in bursts, so that the caller wakes once for many of them. */
final class Bursts {

    private static final int SIZE = 250;

    private Bursts() {}

    /** Returns when all have succeeded, and throws if one fails. */
    static void run(int count, IntFunction<CompletableFuture<?>> request) {
        for (int from = 0; from < count; from += SIZE) {
            CompletableFuture.allOf(IntStream.range(from, Math.min(count, from + SIZE))
                            .mapToObj(request)
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }
}
