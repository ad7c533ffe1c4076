package io.balsa.raft.internal.node;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.log.LoadAgent;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.shared.support.OwnedFuture;
import io.balsa.raft.storage.EntryRun;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** Runs an archive's reads on the load thread, so that none overlaps the storage's close. A failed read never stops the node. */
final class CommittedReads {

    private static final int MAX_PENDING = 8;

    private final LoadAgent load;
    private final Executor results;
    private final Completer completer;
    private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    CommittedReads(LoadAgent load, Executor results, Completer completer) {
        this.load = load;
        this.results = results;
        this.completer = completer;
        AbstractAgent.afterAll(List.of(load), this::stop);
    }

    /** Called by any thread. */
    CompletableFuture<List<EntryRun>> submit(Supplier<List<EntryRun>> read) {
        if (pending.size() >= MAX_PENDING) {
            return CompletableFuture.failedFuture(
                    new RejectedExecutionException("too many reads of the log are waiting"));
        }
        CompletableFuture<List<EntryRun>> future = new OwnedFuture<>();
        pending.add(future);
        load.queue(() -> {
            try {
                List<EntryRun> runs = read.get();
                finish(future, () -> completer.complete(future, runs));
            } catch (RuntimeException e) {
                finish(future, () -> completer.fail(future, e));
            }
        });
        if (stopped) {
            stop();
        }
        return future;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // a future equals only itself
    private void finish(CompletableFuture<?> future, Runnable completion) {
        results.execute(() -> {
            pending.remove(future);
            completion.run();
        });
    }

    /** Fails the pending reads, once the load agent has ended or hangs. */
    void stop() {
        stopped = true;
        pending.forEach(future -> completer.fail(future, new NodeStoppedException("the node has stopped")));
    }
}
