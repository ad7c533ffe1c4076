package io.balsa.raft.remote.client;

import io.balsa.raft.remote.protocol.Item;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Repeats each watched query until its answer changes or its wait ends. Every attempt is a linearizable read, so answers never go
 * back, whichever node gives them. Confined to the client's thread.
 */
final class Watches {

    /** A partitioned node sees no changes, and only the next linearizable read reveals that. */
    private static final long RENEW_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long MIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Polls share their route with commands, so many watches each poll less often. */
    private static final long POLL_NANOS_PER_WATCH = TimeUnit.MICROSECONDS.toNanos(500);

    private final Environment environment;
    private final Delivery delivery;
    private final List<Waiter> betweenPolls = new ArrayList<>();
    private long quietSinceNanos; // the last change, or the start of the refusals
    private long refusalsEndNanos; // when a limit that has refused nothing more counts as lifted

    Watches(Environment environment, Delivery delivery) {
        this.environment = environment;
        this.delivery = delivery;
        refusalsEndNanos = environment.nanoTime();
    }

    /** The call's payload is the query, and its deadline is the end of the wait. */
    void start(int group, Call<byte[]> call, byte[] known, byte[] digest) {
        new Waiter(new Item(Item.Kind.LINEARIZABLE_READ, group, 0, call.payload), call, known, digest).attempt();
    }

    private final class Waiter {
        private final Item item;
        private final Call<byte[]> call;
        private Parking parking;
        private long pollNanos;

        Waiter(Item item, Call<byte[]> call, byte[] known, byte[] digest) {
            this.item = item;
            this.call = call;
            parking = new Parking(known, digest, environment.nanoTime());
        }

        void attempt() {
            long nowNanos = environment.nanoTime();
            if (nowNanos - parking.untilNanos >= 0) {
                parking = new Parking(parking.known, parking.digest, endOfPeriod(nowNanos));
            }
            delivery.submitWatch(item, parking, call.future, this::onResult, call::fail);
        }

        /** Rounded up by at most an eighth of the period, so that many watches end, and are renewed, together. */
        private long endOfPeriod(long nowNanos) {
            long periodNanos = Math.clamp(call.deadlineNanos - nowNanos, 0, RENEW_NANOS);
            long stepNanos = Math.max(1, Long.highestOneBit(periodNanos / 8));
            return (nowNanos + periodNanos + stepNanos - 1) & -stepNanos;
        }

        private void onResult(byte[] answer) {
            long nowNanos = environment.nanoTime();
            if (!Arrays.equals(answer, parking.known)) {
                quietSinceNanos = nowNanos;
                call.complete(answer);
            } else if (call.isOver(nowNanos)) {
                call.complete(answer);
            } else if (parking.isRefused) {
                pollNanos = nowNanos + nextPauseNanos(nowNanos);
                betweenPolls.add(this);
            } else {
                attempt();
            }
        }

        /** The backoff leaves time for a last poll, or the wait could end with an answer that is seconds old. */
        private long nextPauseNanos(long nowNanos) {
            long usualNanos = Math.max(MIN_POLL_NANOS, POLL_NANOS_PER_WATCH * betweenPolls.size());
            long backoffNanos = parking.isBeyondLimit ? backOff(nowNanos) : 0;
            return Math.max(usualNanos, Math.min(backoffNanos, call.deadlineNanos - nowNanos - MIN_POLL_NANOS));
        }

        void resume(long nowNanos) {
            if (call.isOver(nowNanos)) {
                call.complete(parking.known);
            } else {
                attempt();
            }
        }
    }

    /**
     * The pause after a poll beyond a limit (ADR 167). It is as long as the client has polled in vain, and so doubles. All watches
     * share it, because a caller that repeats short waits would otherwise never back off.
     */
    private long backOff(long nowNanos) {
        if (nowNanos - refusalsEndNanos >= 0) {
            quietSinceNanos = nowNanos;
        }
        refusalsEndNanos = nowNanos + 2 * RENEW_NANOS;
        return Math.min(RENEW_NANOS, nowNanos - quietSinceNanos);
    }

    /** Starts the polls that are due. */
    void tick(long nowNanos) {
        List<Waiter> due = new ArrayList<>();
        betweenPolls.removeIf(
                waiter -> (nowNanos - waiter.pollNanos >= 0 || waiter.call.isOver(nowNanos)) && due.add(waiter));
        due.forEach(waiter -> waiter.resume(nowNanos));
    }

    boolean isIdle() {
        return betweenPolls.isEmpty();
    }

    /** Fails the watches that have no attempt under way. */
    void stop() {
        betweenPolls.forEach(waiter -> waiter.call.fail(ClientCore.closedException()));
        betweenPolls.clear();
    }
}
