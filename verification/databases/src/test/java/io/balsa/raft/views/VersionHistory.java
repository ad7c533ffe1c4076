package io.balsa.raft.views;

import io.balsa.raft.RaftException;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.typed.TypedClient;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Sends requests to {@link Versions}, and checks each result as it arrives. For such a counter, a history is linearizable if no request
 * returns less than a request that had ended before it began, and each write returns a version of its own above that. A local read owes the
 * same to the requests of its own node. Thread-safe.
 */
final class VersionHistory {

    /** One incarnation of a node, with the highest version that it has returned. */
    record Server(TypedClient<Long, Long, Long, Long> client, AtomicLong floor) {}

    private final AtomicLong floor = new AtomicLong();
    private final Set<Long> written = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> counts = new ConcurrentSkipListMap<>();
    private final Map<String, Long> violations = new ConcurrentSkipListMap<>();

    void count(String event) {
        counts.merge(event, 1L, Long::sum);
    }

    void report(String violation) {
        violations.merge(violation, 1L, Long::sum);
    }

    Map<String, Long> counts() {
        return counts;
    }

    Map<String, Long> violations() {
        return violations;
    }

    CompletableFuture<?> write(Server server) {
        long least = floor.get() + 1;
        return check("write", least, server, () -> server.client().propose(0L), version -> {
            floor.accumulateAndGet(version, Math::max);
            if (!written.add(version)) {
                report("repeated write");
            }
            Versions.pause(20, 2); // a slow callback, during which other callers know of this write
        });
    }

    CompletableFuture<?> read(Server server, ReadPolicy policy) {
        AtomicLong owed = policy == ReadPolicy.LOCAL ? server.floor() : floor;
        return check(
                policy + " read",
                owed.get(),
                server,
                () -> server.client().read(policy, 0L),
                // A follower shows only committed versions, so a local read binds the whole cluster too.
                version -> floor.accumulateAndGet(version, Math::max));
    }

    private CompletableFuture<?> check(
            String kind, long least, Server server, Supplier<CompletableFuture<Long>> request, LongConsumer onVersion) {
        return CompletableFuture.completedFuture(request)
                .thenCompose(Supplier::get)
                .handle((version, failure) -> {
                    if (failure != null) {
                        onFailure(failure instanceof CompletionException ? failure.getCause() : failure);
                    } else if (version == Versions.MIXED) {
                        report("mixed " + kind);
                    } else if (version < least) {
                        report("stale " + kind);
                    } else {
                        count(kind);
                        server.floor().accumulateAndGet(version, Math::max);
                        onVersion.accept(version);
                    }
                    return kind;
                });
    }

    private void onFailure(Throwable failure) {
        if (failure instanceof RaftException) {
            count("refusal");
        } else {
            report(String.valueOf(failure));
        }
    }
}
