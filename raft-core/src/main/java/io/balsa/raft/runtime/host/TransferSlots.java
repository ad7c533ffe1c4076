package io.balsa.raft.runtime.host;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.Load;
import io.balsa.raft.runtime.agent.Clock;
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
 * <p>A chunk holds its slot until its transfer asks for the next one, ends or times out. Half of the slots go to the oldest
 * transfers and half to those with the fewest bytes left, so neither large nor small snapshots starve. Each group has at most one
 * chunk per peer here.
 */
final class TransferSlots {

    /** A snapshot up to this size costs no more than a batch of entries, and needs no slot. */
    private static final int SMALL_BYTES = 32 << 10;

    /** @param ticket the transfer's place in the order of arrival */
    private record Chunk(int group, long ticket, long bytesLeft, Runnable send) {}

    private record Slot(Chunk chunk, long grantedNanos) {}

    private final SortedMap<NodeId, Peer> peers = new TreeMap<>();
    private final int slotsPerPeer;
    private final long patienceNanos;
    private final Clock clock;
    private long tickets;

    TransferSlots(int slotsPerPeer, long patienceNanos, Clock clock) {
        this.slotsPerPeer = slotsPerPeer;
        this.patienceNanos = patienceNanos;
        this.clock = clock;
    }

    /** Runs {@code send}, which must not block, once the chunk has a slot. It replaces the group's earlier chunk for that peer. */
    synchronized void request(int group, Load.Chunk chunk, Runnable send) {
        long sizeBytes = chunk.snapshot().sizeBytes();
        if (sizeBytes <= SMALL_BYTES) {
            release(group, chunk.follower());
            send.run();
            return;
        }
        Peer peer = peers.computeIfAbsent(chunk.follower(), id -> new Peer());
        Chunk previous = peer.chunks.get(group);
        peer.remove(group);
        peer.add(new Chunk(group, previous == null ? tickets++ : previous.ticket, sizeBytes - chunk.offset(), send));
        peer.grant();
    }

    /** The group's transfer to this peer has ended. A waiting chunk is dropped. */
    synchronized void release(int group, NodeId follower) {
        Peer peer = peers.get(follower);
        if (peer != null) {
            peer.remove(group);
            peer.grant();
        }
    }

    /** Ends all transfers of a group. */
    synchronized void release(int group) {
        peers.keySet().forEach(follower -> release(group, follower));
    }

    /** Frees the slots of unacknowledged chunks. When their transfers retry, they count as new. */
    synchronized void tick() {
        peers.values().forEach(Peer::expire);
        peers.values().removeIf(peer -> peer.chunks.isEmpty());
    }

    private final class Peer {

        private final Map<Integer, Chunk> chunks = new HashMap<>(); // waiting or in a slot
        private final List<Queue> queues = List.of(
                new Queue(slotsPerPeer - slotsPerPeer / 2, Comparator.comparingLong(Chunk::ticket)),
                new Queue(
                        slotsPerPeer / 2,
                        Comparator.comparingLong(Chunk::bytesLeft).thenComparingLong(Chunk::ticket)));

        void add(Chunk chunk) {
            chunks.put(chunk.group, chunk);
            queues.forEach(queue -> queue.waiting.add(chunk));
        }

        void remove(int group) {
            Chunk chunk = chunks.remove(group);
            if (chunk != null) {
                for (Queue queue : queues) {
                    queue.waiting.remove(chunk);
                    queue.slots.removeIf(slot -> slot.chunk.group == group);
                }
            }
        }

        void grant() {
            for (Queue queue : queues) {
                while (queue.slots.size() < queue.limit && !queue.waiting.isEmpty()) {
                    Chunk next = queue.waiting.first();
                    queues.forEach(each -> each.waiting.remove(next));
                    queue.slots.add(new Slot(next, clock.nanoTime()));
                    next.send.run();
                }
            }
        }

        void expire() {
            long nowNanos = clock.nanoTime();
            queues.stream()
                    .flatMap(queue -> queue.slots.stream())
                    .filter(slot -> nowNanos - slot.grantedNanos >= patienceNanos)
                    .toList()
                    .forEach(slot -> remove(slot.chunk.group));
            grant();
        }
    }

    /** All waiting chunks of a peer in one order, and the slots that were granted in that order. */
    private record Queue(int limit, NavigableSet<Chunk> waiting, List<Slot> slots) {

        Queue(int limit, Comparator<Chunk> order) {
            this(limit, new TreeSet<>(order), new ArrayList<>());
        }
    }
}
