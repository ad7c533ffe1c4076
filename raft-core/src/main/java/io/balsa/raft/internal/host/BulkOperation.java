package io.balsa.raft.internal.host;

import io.balsa.raft.GroupResults;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs one asynchronous step for each of many groups, a few at a time. */
final class BulkOperation {

    static final int MAX_RUNNING = 32;

    private final NavigableMap<Integer, Supplier<CompletableFuture<?>>> waiting;
    private final CompletableFuture<GroupResults> results = new CompletableFuture<>();
    private final SortedSet<Integer> succeeded = new TreeSet<>();
    private final SortedMap<Integer, String> failed = new TreeMap<>();
    private final AtomicInteger lanes = new AtomicInteger(MAX_RUNNING);

    private BulkOperation(Map<Integer, Supplier<CompletableFuture<?>>> steps) {
        waiting = new ConcurrentSkipListMap<>(steps);
    }

    static CompletableFuture<GroupResults> run(Map<Integer, Supplier<CompletableFuture<?>>> steps) {
        BulkOperation operation = new BulkOperation(steps);
        for (int lane = 0; lane < MAX_RUNNING; lane++) {
            operation.advance();
        }
        return operation.results;
    }

    /** Loops over steps that complete at once, which would otherwise nest thousands deep. */
    private void advance() {
        for (var step = waiting.pollFirstEntry(); step != null && !results.isDone(); step = waiting.pollFirstEntry()) {
            int group = step.getKey();
            CompletableFuture<?> recorded = begin(step.getValue()).whenComplete((_, failure) -> record(group, failure));
            if (!recorded.isDone()) {
                var _ = recorded.whenComplete((_, _) -> advance());
                return;
            }
        }
        if (lanes.decrementAndGet() == 0) {
            results.complete(new GroupResults(succeeded, failed));
        }
    }

    /** A step throws if its group was deleted, or the host has stopped. */
    static <T> CompletableFuture<? extends T> begin(Supplier<? extends CompletableFuture<? extends T>> step) {
        try {
            return step.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized void record(int group, @Nullable Throwable failure) {
        if (failure == null) {
            succeeded.add(group);
        } else {
            failed.put(group, String.valueOf(failure.getMessage()));
        }
    }
}
