package io.balsa.raft.runtime.host;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.Load;
import io.balsa.raft.runtime.agent.Clock;
import java.util.LinkedHashMap;
import java.util.Map;

/** Limits the snapshots that a host sends to one peer at once. A transfer that stops advancing loses its slot. Thread-safe. */
final class TransferSlots {

    private static final int SLOTS_PER_PEER = 8;

    /** A snapshot up to this size costs no more than a batch of entries, and needs no slot. */
    private static final int SMALL_BYTES = 32 << 10;

    private record Transfer(NodeId peer, int group) {}

    private record Position(long offset, long nanos) {}

    private final Map<Transfer, Position> slots = new LinkedHashMap<>();
    private final long patienceNanos;
    private final Clock clock;

    TransferSlots(long patienceNanos, Clock clock) {
        this.patienceNanos = patienceNanos;
        this.clock = clock;
    }

    synchronized boolean tryUse(int group, Load.Piece chunk) {
        if (chunk.snapshot().sizeBytes() <= SMALL_BYTES) {
            return true;
        }
        long nowNanos = clock.nanoTime();
        slots.values().removeIf(position -> nowNanos - position.nanos >= patienceNanos);
        Transfer transfer = new Transfer(chunk.follower(), group);
        Position last = slots.get(transfer);
        if (last == null
                && slots.keySet().stream()
                                .filter(other -> other.peer.equals(transfer.peer))
                                .count()
                        >= SLOTS_PER_PEER) {
            return false;
        }
        if (last == null || last.offset != chunk.offset()) {
            slots.put(transfer, new Position(chunk.offset(), nowNanos));
        }
        return true;
    }
}
