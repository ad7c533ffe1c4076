package io.balsa.raft.coordination;

import io.balsa.raft.Applied;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.testkit.ClientProcess;
import io.balsa.raft.typed.ServiceChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Adds two faults that matter to leases. Every reply to a command may be slow, and for a while all commands may be refused at once,
 * as by a local node that knows no leader.
 */
final class ErraticChannel implements ServiceChannel {

    private final ClientProcess process;
    private final RandomGenerator random;
    private final long timeToLiveNanos;
    private final long replyDelayNanos;
    private long refusesUntilNanos;
    private boolean isCalm;

    ErraticChannel(ClientProcess process, RandomGenerator random, Duration timeToLive) {
        this.process = process;
        this.random = random;
        timeToLiveNanos = timeToLive.toNanos();
        replyDelayNanos = random.nextInt(3) == 0 ? random.nextLong(timeToLiveNanos * 2 / 5) : 0;
        refusesUntilNanos = process.nanoTime();
    }

    void calm() {
        isCalm = true;
    }

    /** Refuses commands for up to two times to live. */
    void beginOutage() {
        refusesUntilNanos = process.nanoTime() + random.nextLong(2 * timeToLiveNanos);
    }

    @Override
    public CompletableFuture<Applied> propose(byte[] command) {
        if (isCalm) {
            return process.propose(command);
        } else if (refusesUntilNanos - process.nanoTime() > 0) {
            return CompletableFuture.failedFuture(new NotLeaderException(Optional.empty()));
        }
        return process.propose(command).thenCompose(applied -> {
            CompletableFuture<Applied> late = new CompletableFuture<>();
            process.schedule(Duration.ofNanos(replyDelayNanos), () -> late.complete(applied));
            return late;
        });
    }

    @Override
    public CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
        return process.read(policy, query);
    }

    @Override
    public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        return process.awaitChange(query, known, maxWait);
    }
}
