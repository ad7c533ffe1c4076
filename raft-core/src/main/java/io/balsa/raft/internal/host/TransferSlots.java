package io.balsa.raft.internal.host;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Load;
import io.balsa.raft.internal.runtime.agent.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Limits the snapshot chunks that a host has in flight to each peer (ADR 86). Thread-safe.
 *
 * <p>A chunk holds its slot until its transfer gives it back, or it times out. Half of the slots go to the oldest transfers and
 * half to those with the fewest bytes left, so neither large nor small snapshots starve. A group may hold several slots of a peer,
 * but has at most one chunk waiting. A chunk below the full size takes only a part of a slot.
 */
final class TransferSlots {

    /** A snapshot up to this size costs no more than a batch of entries, and needs no slot. */
    private static final int SMALL_BYTES = 32 << 10;

    /** How many times its usual patience a host waits for a link that delivers nothing, because the link may only be slow. */
    private static final int SLOW_LINK_FACTOR = 8;

    private static final int PARTS_PER_SLOT = 16;

    /** @param ticket the transfer's place in the order of arrival */
    private record Chunk(int group, long ticket, long bytesLeft, int parts, Runnable send) {}

    private record Slot(int group, int parts, Queue queue, long number, long grantedNanos) {}

    private final SortedMap<NodeId, Peer> peers = new TreeMap<>();
    private final int slotsPerPeer;
    private final int chunkBytes;
    private final long patienceNanos;
    private final Clock clock;
    private long tickets;

    TransferSlots(int slotsPerPeer, int chunkBytes, long patienceNanos, Clock clock) {
        this.slotsPerPeer = slotsPerPeer;
        this.chunkBytes = chunkBytes;
        this.patienceNanos = patienceNanos;
        this.clock = clock;
    }

    /** Runs {@code send}, which must not block, once the chunk has a slot. It replaces the group's waiting chunk for that peer. */
    synchronized void request(int group, Load.Chunk chunk, Runnable send) {
        long sizeBytes = chunk.snapshot().sizeBytes();
        if (sizeBytes <= SMALL_BYTES) {
            retain(group, chunk.follower(), 0);
            send.run();
            return;
        }
        Peer peer = peers.computeIfAbsent(chunk.follower(), _ -> new Peer());
        Chunk previous = peer.chunks.get(group);
        int parts = Math.min(PARTS_PER_SLOT, (chunk.length() * PARTS_PER_SLOT - 1) / chunkBytes + 1);
        peer.add(new Chunk(
                group, previous == null ? tickets++ : previous.ticket, sizeBytes - chunk.offset(), parts, send));
        peer.grant();
    }

    /** Frees all but the group's newest {@code count} chunks for this peer, of which one may be waiting. 0 ends the transfer. */
    synchronized void retain(int group, NodeId follower, int count) {
        Peer peer = peers.get(follower);
        if (peer != null) {
            peer.retain(group, count);
            peer.grant();
        }
    }

    /** Ends all transfers of a group. */
    synchronized void release(int group) {
        peers.keySet().forEach(follower -> retain(group, follower, 0));
    }

    /** Frees the slots of overdue chunks. A transfer that is left without a chunk counts as new when it continues. */
    synchronized void tick() {
        peers.values().forEach(Peer::expire);
        peers.values().removeIf(peer -> peer.chunks.isEmpty());
    }

    private final class Peer {

        private final Map<Integer, Chunk> chunks = new HashMap<>(); // each transfer's newest
        private final List<Slot> slots = new ArrayList<>(); // the oldest first
        private final List<Queue> queues = List.of(
                new Queue(slotsPerPeer - slotsPerPeer / 2, Comparator.comparingLong(Chunk::ticket)),
                new Queue(
                        slotsPerPeer / 2,
                        Comparator.comparingLong(Chunk::bytesLeft).thenComparingLong(Chunk::ticket)));
        private long progressNanos = clock.nanoTime(); // when a slot was last given back
        private long granted; // the number of the newest slot
        private long delivered; // the highest number that was given back

        void add(Chunk chunk) {
            Chunk previous = chunks.put(chunk.group, chunk);
            if (previous != null) {
                stopWaiting(previous);
            }
            queues.forEach(queue -> queue.waiting.add(chunk));
        }

        void retain(int group, int count) {
            List<Slot> held = slotsOf(group);
            int surplus = Math.min(held.size(), held.size() + (isWaiting(group) ? 1 : 0) - count);
            for (int i = 0; i < surplus; i++) {
                slots.remove(held.get(i));
                progressNanos = clock.nanoTime();
                delivered = Math.max(delivered, held.get(i).number);
            }
            Chunk last = count == 0 ? chunks.remove(group) : null;
            if (last != null) {
                stopWaiting(last);
            }
        }

        void grant() {
            for (Queue queue : queues) {
                int free = queue.limit * PARTS_PER_SLOT;
                for (Slot slot : slots) {
                    free -= slot.queue == queue ? slot.parts : 0;
                }
                while (!queue.waiting.isEmpty() && queue.waiting.first().parts <= free) {
                    Chunk next = queue.waiting.first();
                    free -= next.parts;
                    stopWaiting(next);
                    slots.add(new Slot(next.group, next.parts, queue, ++granted, clock.nanoTime()));
                    next.send.run();
                }
            }
        }

        void expire() {
            while (!slots.isEmpty() && isOverdue(slots.getFirst())) {
                int group = slots.removeFirst().group;
                if (!isWaiting(group) && slotsOf(group).isEmpty()) {
                    chunks.remove(group);
                }
            }
            grant();
        }

        /** A chunk that no later one has overtaken may still be on the link. To reuse its slot would only lengthen the queue. */
        private boolean isOverdue(Slot slot) {
            long ageNanos = clock.nanoTime() - slot.grantedNanos;
            return slot.number < delivered
                    ? ageNanos >= patienceNanos
                    : Math.min(ageNanos, clock.nanoTime() - progressNanos) >= SLOW_LINK_FACTOR * patienceNanos;
        }

        private List<Slot> slotsOf(int group) {
            return slots.stream().filter(slot -> slot.group == group).toList();
        }

        private boolean isWaiting(int group) {
            Chunk newest = chunks.get(group);
            return newest != null && queues.getFirst().waiting.contains(newest);
        }

        private void stopWaiting(Chunk chunk) {
            queues.forEach(queue -> queue.waiting.remove(chunk));
        }
    }

    /** All waiting chunks of a peer in one order, and the number of slots that are granted in that order. */
    private static final class Queue {

        final int limit;
        final NavigableSet<Chunk> waiting;

        Queue(int limit, Comparator<Chunk> order) {
            this.limit = limit;
            this.waiting = new TreeSet<>(order);
        }
    }
}
