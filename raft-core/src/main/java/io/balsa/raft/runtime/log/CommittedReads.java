package io.balsa.raft.runtime.log;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.async.OwnedFuture;
import io.balsa.raft.runtime.agent.AbstractAgent;
import io.balsa.raft.storage.EntryRun;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** Runs an archive's reads on the load thread, so that none overlaps the storage's close. A failed read never stops the node. */
public final class CommittedReads {

    private static final int MAX_PENDING = 8;

    private final LoadAgent load;
    private final Executor results;
    private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    public CommittedReads(LoadAgent load, Executor results) {
        this.load = load;
        this.results = results;
        AbstractAgent.afterAll(List.of(load), this::stop);
    }

    /** Called by any thread. */
    public CompletableFuture<List<EntryRun>> submit(Supplier<List<EntryRun>> read) {
        if (pending.size() >= MAX_PENDING) {
            return CompletableFuture.failedFuture(new RejectedExecutionException("too many reads of the log are waiting"));
        }
        CompletableFuture<List<EntryRun>> future = new OwnedFuture<>();
        pending.add(future);
        load.queue(() -> {
            pending.remove(future);
            try {
                List<EntryRun> runs = read.get();
                results.execute(() -> future.complete(runs));
            } catch (RuntimeException e) {
                results.execute(() -> future.completeExceptionally(e));
            }
        });
        if (stopped) {
            stop();
        }
        return future;
    }

    private void stop() {
        stopped = true;
        pending.forEach(future -> future.completeExceptionally(new NodeStoppedException("the node has stopped")));
    }
}
