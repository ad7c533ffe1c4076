package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.EntryRun;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Limits the {@linkplain Oversize oversized} entries that a node, or all groups of a host together, hold after reading them from the
 * log: one for the state machines, and one each for two peers. The two kinds never wait for each other. Thread-safe.
 */
public final class LoadPermits {

    /** With two, a peer that stores nothing does not delay the others. */
    private static final int MAX_PEERS = 2;

    /**
     * The recipient of a loaded entry.
     *
     * @param replica identifies the replica that loads it
     * @param follower empty for that replica's state machine
     */
    public record Claim(Object replica, Optional<NodeId> follower) {}

    private final int thresholdBytes;
    private final List<Permit> held = new ArrayList<>();
    private final Map<Claim, Consumer<Permit>> waiting = new LinkedHashMap<>(); // oldest first

    /** The right to hold one oversized entry. */
    public final class Permit {

        private final Claim claim;

        private Permit(Claim claim) {
            this.claim = claim;
        }

        /** Passes the right on. Further calls do nothing. */
        public void release() {
            onReleased(this);
        }
    }

    public LoadPermits(int thresholdBytes) {
        this.thresholdBytes = thresholdBytes;
    }

    public boolean isNeededFor(EntryRun run) {
        return run.sizeBytes() > thresholdBytes;
    }

    /**
     * Returns a permit if one is free. Otherwise the claim waits, once however often it is repeated.
     *
     * @param later receives the permit on the thread that frees it, under this object's lock, so it must only queue work
     */
    public synchronized Optional<Permit> acquire(Claim claim, Consumer<Permit> later) {
        if (isFreeFor(claim)) {
            return Optional.of(grant(claim));
        }
        waiting.put(claim, later);
        return Optional.empty();
    }

    /** Releases the permits of a replica that has stopped, and forgets its claims. */
    public synchronized void releaseAll(Object replica) {
        waiting.keySet().removeIf(claim -> claim.replica.equals(replica));
        List.copyOf(held).stream()
                .filter(permit -> permit.claim.replica.equals(replica))
                .forEach(Permit::release);
    }

    /** Other peers come first, because a slow peer of a host may have a waiting claim in each of many groups. */
    private synchronized void onReleased(Permit permit) {
        if (held.remove(permit)) {
            List<Claim> ready =
                    waiting.keySet().stream().filter(this::isFreeFor).toList();
            ready.stream()
                    .filter(claim -> !claim.follower.equals(permit.claim.follower))
                    .findFirst()
                    .or(() -> ready.stream().findFirst())
                    .ifPresent(
                            next -> Objects.requireNonNull(waiting.remove(next)).accept(grant(next)));
        }
    }

    private boolean isFreeFor(Claim claim) {
        long peers = held.stream()
                .filter(permit -> permit.claim.follower.isPresent())
                .count();
        return (claim.follower.isEmpty() || peers < MAX_PEERS)
                && held.stream().noneMatch(permit -> permit.claim.follower.equals(claim.follower));
    }

    private Permit grant(Claim claim) {
        Permit permit = new Permit(claim);
        held.add(permit);
        return permit;
    }
}
