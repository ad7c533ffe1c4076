package io.balsa.raft.remote.client;

import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.FollowUpItem;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.LargeCommands;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.typed.FollowUp;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Batches the operations of all groups for one endpoint. Nothing waits for a timer: batches grow while earlier ones
 * are in flight. A flow may occupy only a few batches, so a stalled group leaves connections for the others. Reads that have been in
 * flight for a while hold back no later ones, because any of them may be a slow query (ADR 250).
 */
final class Link {

    static final int MAX_BATCHES = 16;

    /** Further batches for flows with little to send, while several stalled flows hold all the others. */
    static final int SPARE_BATCHES = 4;

    static final int MAX_BATCH_BYTES = 256 << 10;

    /** An abort costs the connection, so a batch first gets this long to end by itself. */
    static final long ABORT_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int MAX_BATCHES_PER_FLOW = 3;

    /** A group that takes this many ticks, a quarter of a second, is not slow because of its syncs. */
    private static final int MAX_HELD_TICKS = 12;

    /** Later reads stop waiting for a batch that has been in flight for this long. */
    private static final long SLOW_READ_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long SPARE_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int LIGHT_FLOW_ITEMS = 128;
    private static final int LIGHT_FLOW_BYTES = 16 << 10;

    /** A batch with follow-ups stays open while they wait, so only a few small batches may carry them. */
    private static final int MAX_FOLLOWED_BATCHES = MAX_BATCHES / 4;

    private static final int MAX_FOLLOWED_BYTES = 4 << 10;

    /** The endpoint may have fallen silent, so the client has its own limit. */
    private static final long FOLLOW_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(2L * FollowUpItem.WAIT_MILLIS);

    /** Operations that tend to stall together. */
    private record FlowKey(int group, Item.Kind kind, boolean awaitsIndex, boolean isUrgent) {
        boolean isRead() {
            return kind != Item.Kind.SESSION;
        }
    }

    private final class Flow {
        private final FlowKey key;
        private final Deque<Operation> queue = new ArrayDeque<>();
        private int batches;
        private int inFlight; // the items that the next batch should match
        private int heldTicks; // for which commands have waited since the last batch
        private int slowBatches; // of the batches, those whose reads are slow
        private int slowReads; // unanswered, and not counted as in flight

        Flow(FlowKey key) {
            this.key = key;
        }

        /**
         * Each batch costs the cluster a sync, so a small one waits for a larger one to finish, but not for long. In a slow group, waiting
         * for an earlier batch would double a command's latency, so a flow may then take up to half of the link's batches.
         */
        boolean isSendable() {
            if (queue.isEmpty()) {
                return false;
            }
            boolean isOverdue = heldTicks >= MAX_HELD_TICKS;
            boolean isDue = key.awaitsIndex || queue.size() >= inFlight || isOverdue;
            if (!isDue || batches < MAX_BATCHES_PER_FLOW) {
                return isDue;
            }
            return key.isRead() ? mayPassSlowReads() : isOverdue && countedForCommands() < MAX_BATCHES / 2;
        }

        /** Slow reads count only as the batches that their answers would fill, which keeps the bound on the answers in flight. */
        private boolean mayPassSlowReads() {
            return batches - slowBatches + slowReads / itemsPerBatch() < MAX_BATCHES_PER_FLOW
                    && Link.this.batches.size() < MAX_BATCHES / 2;
        }

        /** Reads claim further batches sooner than commands do, and would otherwise leave them none. */
        private long countedForCommands() {
            return Link.this.batches.stream()
                    .filter(flight -> !flight.passesSlowReads)
                    .count();
        }

        boolean isLight() {
            return batches == 0
                    && queue.size() <= LIGHT_FLOW_ITEMS
                    && queue.stream()
                                    .mapToLong(operation -> operation.item.sizeBytes())
                                    .sum()
                            <= LIGHT_FLOW_BYTES;
        }

        /** Reads that await an index may wait long, and must not hold back those whose index is applied. */
        int itemsPerBatch() {
            return key.isRead() && !key.awaitsIndex ? queue.element().target.readsPerBatch() : Integer.MAX_VALUE;
        }
    }

    /** A flow's part of one batch. */
    private static final class Share {
        private final Flow flow;
        private int size; // its part of the flow's items in flight
        private int unanswered;
        private boolean isSlow;

        Share(Flow flow) {
            this.flow = flow;
        }

        void discount(int items) {
            size -= items;
            flow.inFlight -= items;
        }

        void markSlow() {
            isSlow = true;
            flow.slowBatches++;
            flow.slowReads += unanswered;
            discount(size);
        }

        /** Commands count until the last one is answered, because they share a sync. A read counts only until its own answer. */
        void onAnswered() {
            unanswered--;
            if (isSlow) {
                flow.slowReads--;
            } else if (flow.key.isRead()) {
                discount(1);
            }
            if (unanswered == 0) {
                discount(size);
                flow.batches--;
                flow.slowBatches -= isSlow ? 1 : 0;
            }
        }
    }

    /** The share is null once the operation no longer counts against its flow. */
    private record Slot(Operation operation, @Nullable Share share) {}

    final URI address;
    final WatchRequests watches = new WatchRequests();
    int directoryChecksum;
    /** Whether the last exchange failed. */
    boolean isDown;
    /** When the endpoint last replied or was named by another. */
    long seenNanos;

    SilenceDetector.Suspicion suspicion = SilenceDetector.Suspicion.NONE;
    long suspectedNanos;

    private final Map<FlowKey, Flow> flows = new LinkedHashMap<>();
    private final Set<Flow> sendable = new LinkedHashSet<>();
    private final List<Flight> batches = new ArrayList<>(); // oldest first
    private boolean isProbing;
    private boolean owesReply;
    private boolean hasReplied;
    private long repliedNanos;

    Link(URI address) {
        this.address = address;
    }

    void enqueue(Operation operation) {
        Item item = operation.item;
        Flow flow = flows.computeIfAbsent(
                new FlowKey(item.group(), item.kind(), item.minIndex() > 0, operation.isUrgent), Flow::new);
        operation.queuedAt = this;
        boolean wasSendable = flow.isSendable();
        flow.queue.add(operation);
        if (!wasSendable && flow.isSendable()) {
            sendable.add(flow);
        }
    }

    boolean canSend() {
        return batches.size() < MAX_BATCHES && !sendable.isEmpty();
    }

    boolean isIdle() {
        return batches.isEmpty() && flows.isEmpty();
    }

    void onReply(long nowNanos) {
        isDown = false;
        owesReply = false;
        hasReplied = true;
        repliedNanos = nowNanos;
        seenNanos = nowNanos;
        suspicion = SilenceDetector.Suspicion.NONE;
    }

    boolean hasReplied() {
        return hasReplied;
    }

    /** Whether the endpoint has replied since it was last probed. */
    boolean isResponsive() {
        return hasReplied && !owesReply;
    }

    /** Whether the endpoint has replied after the other one last did. */
    boolean hasOutlived(Link other) {
        return other.hasReplied ? hasRepliedSince(other.repliedNanos + 1) : hasReplied;
    }

    boolean hasRepliedSince(long nanos) {
        return hasReplied && repliedNanos - nanos >= 0;
    }

    /** Since when a batch has been in flight without any reply from the endpoint; empty if none is in flight. */
    OptionalLong silentSinceNanos() {
        if (batches.isEmpty()) {
            return OptionalLong.empty();
        }
        long sentNanos = batches.getFirst().sentNanos;
        return OptionalLong.of(hasRepliedSince(sentNanos) ? repliedNanos : sentNanos);
    }

    /** The size of the largest command in flight, if that is a large one; otherwise 0. */
    long largeBytes() {
        long bytes = 0;
        for (Flight flight : batches) {
            bytes = flight.isLarge() ? Math.max(bytes, flight.sizeBytes) : bytes;
        }
        return bytes;
    }

    void abortAll() {
        List.copyOf(batches).forEach(flight -> flight.abort.run());
    }

    /**
     * Aborts the batches that have no caller left, if that makes the endpoint withdraw reads, or may end a large upload. From the other
     * batches it withdraws the reads that have no caller.
     */
    void abortAbandoned(long nowNanos) {
        for (Flight flight : List.copyOf(batches)) {
            if (flight.isAbandoned || nowNanos - flight.sentNanos < ABORT_AFTER_NANOS) {
                continue;
            }
            if (flight.isWasted()) {
                flight.isAbandoned = true;
                flight.abort.run();
            } else {
                flight.withdrawAbandonedReads(nowNanos);
            }
        }
    }

    /** Lets operations go that have waited long enough for earlier batches. Called at each tick. */
    void ageFlows(long nowNanos) {
        for (Flight flight : batches) {
            if (!flight.isSlow && nowNanos - flight.sentNanos >= SLOW_READ_NANOS) {
                flight.markSlow();
            }
        }
        for (Flow flow : flows.values()) {
            if (!flow.queue.isEmpty()) {
                flow.heldTicks += flow.key.isRead() ? 0 : 1;
                update(flow);
            }
        }
    }

    void endLateFollowUps(long nowNanos) {
        for (Flight flight : List.copyOf(batches)) {
            if (nowNanos - flight.sentNanos >= FOLLOW_UP_NANOS) {
                flight.endFollowUps();
            }
        }
    }

    void endFollowUps() {
        List.copyOf(batches).forEach(Flight::endFollowUps);
    }

    /** An empty batch, unless one is in flight. It does not count against {@link #MAX_BATCHES}. */
    Optional<Flight> nextProbe() {
        if (isProbing) {
            return Optional.empty();
        }
        isProbing = true;
        owesReply = true;
        return Optional.of(new Flight());
    }

    /** Takes flows in turn. An oversized item travels alone, so that its refusal affects no other. */
    Flight nextBatch() {
        Flight flight = new Flight();
        batches.add(flight);
        for (int turns = sendable.size(); turns > 0; turns--) {
            Flow flow = sendable.iterator().next();
            if (!flight.fits(flow.queue.element())) {
                break;
            }
            load(flight, flow);
        }
        return flight;
    }

    /** A batch of the light flows, if every ordinary batch has been in flight for a while. */
    Optional<Flight> nextSpareBatch(long nowNanos) {
        if (batches.size() < MAX_BATCHES
                || batches.size() >= MAX_BATCHES + SPARE_BATCHES
                || nowNanos - batches.getLast().sentNanos < SPARE_AFTER_NANOS) {
            return Optional.empty();
        }
        List<Flow> light = sendable.stream().filter(Flow::isLight).toList();
        if (light.isEmpty()) {
            return Optional.empty();
        }
        Flight flight = new Flight();
        batches.add(flight);
        for (Flow flow : light) {
            if (flight.fits(flow.queue.element())) {
                load(flight, flow);
            }
        }
        return Optional.of(flight);
    }

    private void load(Flight flight, Flow flow) {
        Share share = new Share(flow);
        int maxItems = flow.itemsPerBatch();
        while (!flow.queue.isEmpty() && share.unanswered < maxItems && flight.fits(flow.queue.element())) {
            flight.add(flow.queue.remove(), share);
        }
        flight.passesSlowReads |= flow.key.isRead() && flow.batches >= MAX_BATCHES_PER_FLOW;
        share.size = share.unanswered;
        flow.heldTicks = 0;
        flow.inFlight += share.size;
        flow.batches += Integer.signum(share.size);
        sendable.remove(flow);
        update(flow);
    }

    List<Operation> removeQueued(Predicate<Operation> condition) {
        List<Operation> removed = new ArrayList<>();
        for (Flow flow : List.copyOf(flows.values())) {
            flow.queue.removeIf(operation -> condition.test(operation) && removed.add(operation));
            update(flow);
        }
        return removed;
    }

    private void update(Flow flow) {
        if (flow.isSendable()) {
            sendable.add(flow);
        } else {
            sendable.remove(flow);
        }
        if (flow.queue.isEmpty() && flow.batches == 0) {
            flows.remove(flow.key);
        }
    }

    /** A batch in flight. */
    final class Flight {
        final List<Item> items = new ArrayList<>();
        long sentNanos;
        long waitNanos;
        Runnable abort = () -> {};
        final Progress progress = new Progress(address);
        Consumer<BitSet> withdraw = _ -> {};
        /** Whether the batch was aborted because no caller waits for it. Its ending then says nothing about the endpoint. */
        boolean isAbandoned;

        private final List<@Nullable Slot> slots = new ArrayList<>();
        private final List<FollowUp> followUps = new ArrayList<>(0); // their items follow those of the slots
        private long sizeBytes;
        private boolean isSlow;
        private boolean passesSlowReads; // whether it takes a flow of reads beyond its few batches
        private long withdrawnAfterNanos; // the batch's age at its last withdrawal

        private boolean fits(Operation operation) {
            return items.isEmpty()
                    || (items.size() < Batch.MAX_CLIENT_ITEMS
                            && sizeBytes + operation.item.sizeBytes() <= MAX_BATCH_BYTES);
        }

        private void add(Operation operation, Share share) {
            if (!operation.isDone() && !operation.caller.isDone()) {
                operation.state = Operation.State.IN_FLIGHT;
                operation.progress = progress;
                items.add(operation.item);
                slots.add(new Slot(operation, share));
                sizeBytes += operation.item.sizeBytes();
                share.unanswered++;
            }
        }

        /** Appends the follow-ups of the commands, or ends them if this batch may carry none. Call it once, before sending. */
        void addFollowUps() {
            for (int position = 0; position < slots.size(); position++) {
                Operation operation = Objects.requireNonNull(slots.get(position)).operation;
                FollowUp followUp = operation.followUp;
                if (followUp != null) {
                    operation.followUp = null;
                    addFollowUp(position, followUp);
                }
            }
            if (slots.size() == 1 && !followUps.isEmpty()) {
                // The endpoint holds a lone command's reply back for a moment, which must not delay the flow.
                Slot lone = Objects.requireNonNull(slots.getFirst());
                slots.set(0, new Slot(lone.operation, null));
                onAnswered(lone.share);
            }
        }

        private void addFollowUp(int position, FollowUp followUp) {
            int others = 0;
            for (Flight other : batches) {
                others += other.equals(this) || other.followUps.isEmpty() ? 0 : 1;
            }
            Item item = new FollowUpItem(position, followUp.resultPrefix(), followUp.query())
                    .encode(items.get(position).group());
            if (others < MAX_FOLLOWED_BATCHES && sizeBytes + item.sizeBytes() <= MAX_FOLLOWED_BYTES) {
                items.add(item);
                followUps.add(followUp);
                sizeBytes += item.sizeBytes();
            } else {
                followUp.end();
            }
        }

        /** Completes the follow-up that the reply belongs to, if any. */
        void onFollowUpReply(Reply reply) {
            int number = reply.item() - slots.size();
            if (number >= 0 && number < followUps.size()) {
                followUps
                        .get(number)
                        .answer()
                        .complete(reply.status() == Reply.Status.OK ? Optional.of(reply.payload()) : Optional.empty());
            }
        }

        private void endFollowUps() {
            followUps.forEach(FollowUp::end);
        }

        /** The unanswered operations, including those that have timed out. */
        List<Operation> operations() {
            List<Operation> operations = new ArrayList<>(slots.size());
            for (Slot slot : slots) {
                if (slot != null) {
                    operations.add(slot.operation);
                }
            }
            return operations;
        }

        private boolean isLarge() {
            return !items.isEmpty() && LargeCommands.isLarge(items.getFirst());
        }

        /** Repeats the withdrawal until the endpoint has replied to those reads. */
        private void withdrawAbandonedReads(long nowNanos) {
            if (nowNanos - sentNanos - withdrawnAfterNanos < ABORT_AFTER_NANOS) {
                return;
            }
            BitSet abandoned = new BitSet();
            for (int position = 0; position < slots.size(); position++) {
                Slot slot = slots.get(position);
                abandoned.set(position, slot != null && slot.operation.item.isRead() && slot.operation.isDone());
            }
            if (!abandoned.isEmpty()) {
                withdrawnAfterNanos = nowNanos - sentNanos;
                withdraw.accept(abandoned);
            }
        }

        private boolean isWasted() {
            List<Operation> operations = operations();
            return operations.stream().allMatch(Operation::isDone)
                    && operations.stream().anyMatch(operation -> operation.item.isRead() || operation.isLarge());
        }

        private void markSlow() {
            isSlow = true;
            for (Slot slot : slots) {
                Share share = slot == null ? null : slot.share;
                if (share != null && share.flow.key.isRead() && !share.isSlow) {
                    share.markSlow();
                }
            }
        }

        /** A refused command costs the cluster nothing, so the flow's next batch need not grow to match it. */
        void discount(int index) {
            Slot slot = index < slots.size() ? slots.get(index) : null;
            Share share = slot == null ? null : slot.share;
            if (share != null && !share.flow.key.isRead()) {
                share.discount(1);
                update(share.flow);
            }
        }

        /** The operation at this position; null if it was taken before or has timed out. */
        @Nullable
        Operation take(int index) {
            Slot slot = index < slots.size() ? slots.set(index, null) : null;
            if (slot == null) {
                return null;
            }
            onAnswered(slot.share);
            return slot.operation.isDone() ? null : slot.operation;
        }

        private void onAnswered(@Nullable Share share) {
            if (share != null) {
                share.onAnswered();
                if (share.unanswered == 0 || (share.flow.key.isRead() && !share.flow.queue.isEmpty())) {
                    update(share.flow);
                }
            }
        }

        /** Returns the unanswered operations. */
        List<Operation> end() {
            if (!batches.remove(this)) {
                isProbing = false;
            }
            endFollowUps();
            List<Operation> unanswered = new ArrayList<>();
            for (int i = 0; i < slots.size(); i++) {
                Optional.ofNullable(take(i)).ifPresent(unanswered::add);
            }
            return unanswered;
        }
    }
}
