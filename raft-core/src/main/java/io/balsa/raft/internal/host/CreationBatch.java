package io.balsa.raft.internal.host;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.shared.io.StagedCreation;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * New replicas that are built but not started. Their stores are {@linkplain StagedCreation staged}, so the first replica to start makes
 * all of them durable. No caller or peer can reach a replica before its start. Runs on the registry's thread.
 */
final class CreationBatch {

    private static final int MAX_GROUPS = 256;
    private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    record Creation(HostedGroup group, Levels levels, CompletableFuture<RaftNode> future) {}

    private final Clock clock;
    private final Queue<Creation> creations = new LinkedBlockingQueue<>(MAX_GROUPS);
    private volatile long beganNanos;
    private boolean lastIsStaged;

    CreationBatch(Clock clock) {
        this.clock = clock;
    }

    /** Adds a replica that later ones may follow, provided that its store can be staged. */
    void add(Creation creation) {
        addLast(creation);
        lastIsStaged = creation.group.stageStore(creation.levels);
    }

    /** Adds a replica that must start before another is built. */
    void addLast(Creation creation) {
        if (creations.isEmpty()) {
            beganNanos = clock.nanoTime();
        }
        creations.add(creation);
        lastIsStaged = false;
    }

    /** Whether the replicas in the batch may wait for one more. */
    boolean hasRoom() {
        return lastIsStaged
                && !creations.isEmpty()
                && creations.size() < MAX_GROUPS
                && clock.nanoTime() - beganNanos < MAX_NANOS;
    }

    /** Whether a replica has waited too long. Called by any thread. */
    boolean isOverdue() {
        return !creations.isEmpty() && clock.nanoTime() - beganNanos >= MAX_NANOS;
    }

    @Nullable
    Creation poll() {
        return creations.poll();
    }

    /** Fails the futures of the waiting replicas. Called by any thread. */
    void fail(Throwable reason) {
        creations.forEach(creation -> creation.future.completeExceptionally(reason));
    }
}
