package io.balsa.raft.remote.client;

import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.WatchBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Packs the watches of all groups for one endpoint into few requests (ADR 110). New watches leave in a new request, at once
 * unless many others are changing. Once several small requests are open, it also takes over the watches of those that are not much
 * larger than itself, and replaces them. Sizes thus grow geometrically, and a watch that changes often resends few others. Confined
 * to the client's thread.
 */
final class WatchRequests {

    static final int MAX_REQUESTS = WatchBatch.MAX_REPLACED;

    private static final int SMALL_REQUESTS_BEFORE_MERGING = 4;
    private static final int MERGE_RATIO = 4;

    /** While this many replaced requests are still open, new watches wait and form a larger request. */
    private static final int MAX_ENDING = 8;

    /** After this many changes since the last request, a client with many watches gathers the new ones. */
    private static final int CHANGES_BEFORE_GATHERING = 16;

    /** Less than a node takes to evaluate the watches once, given their share of its apply thread. */
    private static final long GATHER_NANOS_PER_WATCH = TimeUnit.MICROSECONDS.toNanos(10);

    private static final long MAX_GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final Deque<Operation> queue = new ArrayDeque<>();
    private final List<Request> requests = new ArrayList<>();
    /** The ids of replaced requests that no request has named yet. */
    private final List<Long> unnamed = new ArrayList<>();

    private long created;
    private long createdNanos;
    private int changes; // since the last request
    private boolean wasRefused;
    private boolean wasFull;
    private long retryNanos;

    void enqueue(Operation operation) {
        queue.add(operation);
    }

    /** Whether watches can go here now. Otherwise they must poll. */
    boolean accepts(long nowNanos) {
        return requests.size() < MAX_REQUESTS && (!wasRefused || nowNanos - retryNanos >= 0);
    }

    void refuseUntil(long nanos) {
        wasRefused = true;
        wasFull = false;
        retryNanos = nanos;
    }

    /** Like {@link #refuseUntil}, for an endpoint that has reached a limit. */
    void fullUntil(long nanos) {
        refuseUntil(nanos);
        wasFull = true;
    }

    boolean isFull(long nowNanos) {
        return wasFull && nowNanos - retryNanos < 0;
    }

    boolean hasQueued() {
        return !queue.isEmpty() || !unnamed.isEmpty();
    }

    boolean isCongested() {
        return requests.stream().filter(request -> request.isReplaced).count() - unnamed.size() >= MAX_ENDING;
    }

    void onChange() {
        changes = Math.min(changes + 1, CHANGES_BEFORE_GATHERING);
    }

    /** Whether the queue should grow first. Small requests would soon be merged, which resends their watches. */
    boolean isGathering(long nowNanos) {
        if (changes < CHANGES_BEFORE_GATHERING || queue.size() >= Batch.MAX_CLIENT_ITEMS || !unnamed.isEmpty()) {
            return false;
        }
        int waiting = 0;
        for (Request request : requests) {
            waiting += request.isWaiting() ? request.unanswered : 0;
        }
        return waiting > Batch.MAX_CLIENT_ITEMS
                && nowNanos - createdNanos < Math.min(MAX_GATHER_NANOS, waiting * GATHER_NANOS_PER_WATCH);
    }

    boolean isIdle() {
        return queue.isEmpty() && requests.isEmpty();
    }

    /** Empties the queue, for lack of a request to carry it. */
    List<Operation> removeQueued() {
        List<Operation> removed = queue.stream().filter(WatchRequests::isWanted).toList();
        queue.clear();
        unnamed.clear();
        return removed;
    }

    /** The next request. Its id differs from those of other clients with high probability; a collision costs a retry. */
    Request next(long nowNanos) {
        Request request = new Request((nowNanos + ++created) * GOLDEN_RATIO);
        createdNanos = nowNanos;
        changes = 0;
        while (!queue.isEmpty() && request.fits(1, sizeOf(queue.element()))) {
            request.add(queue.remove());
        }
        List<Request> small = requests.stream()
                .filter(other -> other.isWaiting() && other.unanswered <= Batch.MAX_CLIENT_ITEMS / 2)
                .sorted(Comparator.comparingInt(other -> other.unanswered))
                .toList();
        for (Request other : small.size() < SMALL_REQUESTS_BEFORE_MERGING ? List.<Request>of() : small) {
            if (other.unanswered <= MERGE_RATIO * request.unanswered
                    && request.fits(other.unanswered, other.sizeBytes)) {
                other.replace(nowNanos).forEach(request::add);
            }
        }
        request.replaces.addAll(unnamed);
        unnamed.clear();
        requests.add(request);
        return request;
    }

    /** Replaces the requests in which most watches have lost their callers, so that the endpoint withdraws those. */
    void dropAbandoned(long nowNanos) {
        for (Request request : requests) {
            if (request.isWaiting() && 2 * request.wanted().size() <= request.unanswered) {
                queue.addAll(request.replace(nowNanos));
            }
        }
    }

    /** Aborts the replaced requests that have not ended. Behind a load balancer, the replacement may have reached another node. */
    void abortReplaced(long nowNanos) {
        for (Request request : List.copyOf(requests)) {
            if (request.isReplaced && nowNanos - request.replacedNanos >= Link.ABORT_AFTER_NANOS) {
                Runnable abort = request.abort;
                request.abort = () -> {};
                abort.run();
            }
        }
    }

    private static boolean isWanted(Operation operation) {
        return !operation.isDone() && !operation.caller.isDone();
    }

    private static int sizeOf(Operation operation) {
        return operation.item.sizeBytes() + WatchBatch.CONDITION_BYTES;
    }

    /** A watch request in flight. */
    final class Request {
        Runnable abort = () -> {};
        /** Whether its watches have moved on, so that only a changed answer in its response still matters. */
        boolean isReplaced;

        private final long id;
        private final List<Long> replaces = new ArrayList<>();
        private final List<@Nullable Operation> slots = new ArrayList<>();
        private int unanswered;
        private long sizeBytes; // the total size of the unanswered watches
        private long replacedNanos;

        private Request(long id) {
            this.id = id;
        }

        private boolean fits(int watches, long bytes) {
            return unanswered + watches <= Batch.MAX_CLIENT_ITEMS && sizeBytes + bytes <= Link.MAX_BATCH_BYTES;
        }

        private void add(Operation operation) {
            if (isWanted(operation)) {
                operation.state = Operation.State.IN_FLIGHT;
                slots.add(operation);
                unanswered++;
                sizeBytes += sizeOf(operation);
            }
        }

        private boolean isWaiting() {
            return !isReplaced && unanswered > 0;
        }

        private List<Operation> wanted() {
            List<Operation> wanted = new ArrayList<>();
            for (Operation operation : slots) {
                if (operation != null && isWanted(operation)) {
                    wanted.add(operation);
                }
            }
            return wanted;
        }

        private List<Operation> replace(long nowNanos) {
            isReplaced = true;
            replacedNanos = nowNanos;
            unnamed.add(id);
            return wanted();
        }

        /** The body to send now. The endpoint gets one attempt timeout beyond the longest wait. */
        byte[] encode(ClientSettings settings, int directoryChecksum, long nowNanos) {
            List<Item> items = new ArrayList<>();
            List<WatchBatch.Condition> conditions = new ArrayList<>();
            int longestMillis = 0;
            for (Operation slot : slots) {
                Operation operation = Objects.requireNonNull(slot);
                Parking parking = Objects.requireNonNull(operation.parking);
                long leftNanos = parking.untilNanos - nowNanos;
                int waitMillis = leftNanos <= 0 ? 0 : (int) TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1;
                items.add(operation.item);
                conditions.add(new WatchBatch.Condition(waitMillis, parking.digest));
                longestMillis = Math.max(longestMillis, waitMillis);
            }
            int waitMillis = (int) Math.min(
                    Batch.MAX_WAIT_MILLIS, longestMillis + TimeUnit.NANOSECONDS.toMillis(settings.attemptNanos()));
            Batch batch = new Batch(settings.cluster(), waitMillis, directoryChecksum, items);
            return new WatchBatch(id, replaces, conditions, batch).encode();
        }

        /** The operation at this position; null if it was taken before. */
        @Nullable
        Operation peek(int index) {
            return index < slots.size() ? slots.get(index) : null;
        }

        /** Removes the operation at this position; null if it was taken before or is done. */
        @Nullable
        Operation take(int index) {
            Operation operation = peek(index);
            if (operation == null) {
                return null;
            }
            slots.set(index, null);
            unanswered--;
            sizeBytes -= sizeOf(operation);
            return operation.isDone() ? null : operation;
        }

        /** Returns the operations that need another attempt. */
        List<Operation> end() {
            requests.remove(this);
            unnamed.remove(Long.valueOf(id));
            return isReplaced ? List.of() : wanted();
        }
    }
}
