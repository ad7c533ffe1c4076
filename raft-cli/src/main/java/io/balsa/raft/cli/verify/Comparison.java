package io.balsa.raft.cli.verify;

import io.balsa.raft.remote.admin.AdminClient;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Collects the digests of one group's replicas at one index, without writing to the log.
 *
 * <p>It first tries the commit index. If a replica is already past it, writes are arriving, so it aims further ahead; if the
 * group does not get there, they have slowed down, so it aims nearer. Each server waits a moment before it reports that its job
 * is unfinished, which paces the loops here.
 */
final class Comparison {

    private static final Duration REACH_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);

    private final Group group;
    private final Executor threads;
    private final long deadlineNanos;
    private final List<ReplicaDigest> replicas;
    private long index;
    private long commitIndex;

    Comparison(Group group, AdminClient client, Executor threads, long deadlineNanos) {
        this.group = group;
        this.threads = threads;
        this.deadlineNanos = deadlineNanos;
        String job = UUID.randomUUID().toString();
        replicas = group.servers().entrySet().stream()
                .map(server -> new ReplicaDigest(client.group(group.id()), server.getKey(), server.getValue(), job))
                .toList();
        commitIndex = group.commitIndex();
        index = commitIndex;
    }

    GroupReport run() {
        long margin = 0;
        while (!isLate()) {
            long start = commitIndex;
            index = start + margin;
            awaitDigests();
            if (any(replica -> replica.is(ReplicaDigest.PASSED))) {
                margin = Math.max(1, 2 * Math.max(margin, commitIndex - start));
            } else if (commitIndex < index && any(ReplicaDigest::isBusy)) {
                margin = (commitIndex - start) / 4;
            } else {
                break;
            }
        }
        giveUp();
        return GroupReport.of(group, index, replicas);
    }

    /** Polls until all have finished, or this index turns out to be unsuitable. */
    private void awaitDigests() {
        poll(ReplicaDigest::isUsable);
        long armedNanos = System.nanoTime();
        while (any(this::isWorthWaitingFor) && !any(replica -> replica.is(ReplicaDigest.PASSED)) && !isLate()) {
            if (commitIndex < index && System.nanoTime() - armedNanos > REACH_TIMEOUT.toNanos()) {
                return;
            }
            poll(ReplicaDigest::isBusy);
        }
    }

    private boolean isWorthWaitingFor(ReplicaDigest replica) {
        return replica.is(ReplicaDigest.HASHING)
                || (replica.isBusy() && (commitIndex < index || replica.stalledNanos() < STALL_TIMEOUT.toNanos()));
    }

    private void poll(Predicate<ReplicaDigest> which) {
        inParallel(replicas.stream().filter(which).toList(), replica -> replica.poll(index));
        replicas.forEach(replica -> commitIndex = Math.max(commitIndex, replica.commitIndex()));
    }

    private void giveUp() {
        List<ReplicaDigest> running = replicas.stream()
                .filter(replica -> replica.isBusy() && replica.wasAsked())
                .toList();
        for (ReplicaDigest replica : replicas) {
            if (replica.is(ReplicaDigest.HASHING)) {
                replica.end("timeout", "it had hashed " + replica.bytes() + " bytes at the deadline; raise --timeout");
            } else if (replica.isBusy() && replica.wasAsked() && commitIndex >= index) {
                replica.end("lagging", "it has applied only index " + replica.appliedIndex() + " of " + index);
            } else if (replica.isBusy() || replica.is(ReplicaDigest.PASSED)) {
                replica.end("timeout", "the replicas had met at no index by the deadline; raise --timeout");
            }
        }
        inParallel(running, ReplicaDigest::cancel);
    }

    private void inParallel(List<ReplicaDigest> targets, Consumer<ReplicaDigest> request) {
        try {
            CompletableFuture.allOf(targets.stream()
                            .map(replica -> CompletableFuture.runAsync(() -> request.accept(replica), threads))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private boolean any(Predicate<ReplicaDigest> condition) {
        return replicas.stream().anyMatch(condition);
    }

    private boolean isLate() {
        return System.nanoTime() - deadlineNanos >= 0;
    }
}
