package io.balsa.raft.remote.admin;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateDivergedException;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The digest of one replica at one index, computed on a thread of its own. It ends early if it is cancelled, its node stops or
 * its caller stops polling, because the view keeps the database from reclaiming space. Thread-safe.
 */
final class DigestJob {

    private static final Logger LOG = LoggerFactory.getLogger(AdminApi.class);

    private final RaftNode node;
    private final long index;
    private final long leaseNanos;
    private final CompletableFuture<StateContents> capture;
    private final CompletableFuture<Void> terminated;
    private final ContentsHash hash = new ContentsHash(this::isUnwanted);
    private final CompletableFuture<Map<String, Object>> outcome = new CompletableFuture<>();
    private volatile boolean hashing;
    private volatile long polledNanos = System.nanoTime();
    private volatile boolean cancelled;

    private DigestJob(RaftNode node, long index, Duration lease) {
        this.node = node;
        this.index = index;
        this.leaseNanos = lease.toNanos();
        this.capture = node.captureContents(index);
        this.terminated = node.terminated();
    }

    static DigestJob start(RaftNode node, long index, Duration lease) {
        DigestJob job = new DigestJob(node, index, lease);
        Thread thread = new Thread(job::run, "raft-" + node.identity().node().value() + "-digest");
        thread.setDaemon(true);
        thread.start();
        return job;
    }

    private void run() {
        outcome.complete(compute());
    }

    private Map<String, Object> compute() {
        try (StateContents contents = awaitContents()) {
            hashing = true;
            return Map.of("state", "done", "parts", hash.digest(contents));
        } catch (ExecutionException e) {
            return refusal(Objects.requireNonNullElse(e.getCause(), e));
        } catch (IOException
                | InterruptedException
                | RuntimeException
                | Error e) { // one huge value can exhaust the heap
            return failure(e);
        } finally {
            terminated.cancel(false);
        }
    }

    private StateContents awaitContents() throws ExecutionException, InterruptedException {
        while (true) {
            try {
                return capture.get(leaseNanos, TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                if (isUnwanted()) {
                    cancel();
                }
            }
        }
    }

    private Map<String, Object> refusal(Throwable cause) {
        if (cause instanceof UnsupportedOperationException) {
            return ended("unsupported", cause);
        }
        if (cause instanceof StateDivergedException) {
            return ended("quarantined", cause);
        }
        if (cause instanceof NodeStoppedException) {
            return ended("failed", cause);
        }
        return cause instanceof IllegalStateException ? ended("passed", cause) : failure(cause);
    }

    private Map<String, Object> failure(Throwable cause) {
        if (isUnwanted()) {
            return Map.of("state", "failed", "error", terminated.isDone() ? "the node stopped" : "it was abandoned");
        }
        LOG.warn(
                "node={} cluster={} could not compute the digest at index {}",
                node.identity().node().value(),
                node.identity().cluster(),
                index,
                cause);
        return ended("failed", cause);
    }

    private static Map<String, Object> ended(String name, Throwable cause) {
        return Map.of("state", name, "error", Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
    }

    long index() {
        return index;
    }

    /** Renews the lease, and returns the outcome if the job ends within the wait. */
    Optional<Map<String, Object>> poll(Duration wait) throws InterruptedException {
        polledNanos = System.nanoTime();
        try {
            return Optional.of(outcome.get(wait.toNanos(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException _) {
            return Optional.empty();
        }
    }

    Map<String, @Nullable Object> report(Optional<Map<String, Object>> ended) {
        Map<String, @Nullable Object> json =
                new LinkedHashMap<>(ended.orElse(Map.of("state", hashing ? "hashing" : "waiting")));
        RaftStatus status = node.status(); // read last, so that the status is no older than the job's state
        json.put("id", node.identity().node().value());
        json.put("index", index);
        json.put("commitIndex", status.commitIndex());
        json.put("appliedIndex", status.appliedIndex());
        json.put("bytes", hash.bytes());
        return json;
    }

    void cancel() {
        cancelled = true;
        capture.cancel(false);
    }

    boolean hasEnded() {
        return outcome.isDone();
    }

    boolean isExpired() {
        return System.nanoTime() - polledNanos > leaseNanos;
    }

    private boolean isUnwanted() {
        return cancelled || isExpired() || terminated.isDone();
    }
}
