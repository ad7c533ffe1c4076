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

    Watches(Environment environment, Delivery delivery) {
        this.environment = environment;
        this.delivery = delivery;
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
            long periodNanos = Math.max(0, Math.min(RENEW_NANOS, call.deadlineNanos - nowNanos));
            long stepNanos = Math.max(1, Long.highestOneBit(periodNanos / 8));
            return (nowNanos + periodNanos + stepNanos - 1) & -stepNanos;
        }

        private void onResult(byte[] answer) {
            long nowNanos = environment.nanoTime();
            if (!Arrays.equals(answer, parking.known) || call.isOver(nowNanos)) {
                call.complete(answer);
            } else if (parking.isRefused) {
                pollNanos = nowNanos + Math.max(MIN_POLL_NANOS, POLL_NANOS_PER_WATCH * betweenPolls.size());
                betweenPolls.add(this);
            } else {
                attempt();
            }
        }

        void resume(long nowNanos) {
            if (call.isOver(nowNanos)) {
                call.complete(parking.known);
            } else {
                attempt();
            }
        }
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
