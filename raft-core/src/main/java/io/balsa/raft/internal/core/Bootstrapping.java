package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.NodeId;
import java.util.Collections;
import java.util.SortedMap;

/**
 * How a server takes part in the start of a log (ADR 25).
 *
 * @param marked see {@link io.balsa.raft.internal.core.identity.StoreOrigin#marked}. With an empty log, a marked server needs every voter's vote
 * @param automatic whether the server campaigns by itself while its log is empty
 * @param firstEntry what the server appends first if it leads with an empty log, until {@link Input.FirstEntryChosen}
 */
public record Bootstrapping(boolean marked, boolean automatic, FirstEntry firstEntry) {

    /** The bootstrap of the dissertation: every initial voter campaigns, and the first entry is a blank no-op. */
    public static final Bootstrapping PLAIN =
            new Bootstrapping(false, true, new FirstEntry(new byte[0], Collections.emptySortedMap()));

    Bootstrapping with(FirstEntry entry) {
        return new Bootstrapping(marked, automatic, entry);
    }

    /**
     * The no-op with which a log begins.
     *
     * @param payload opaque to the core
     * @param stores the initial stores, which the payload names: see {@link Input.InitialStores}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record FirstEntry(byte[] payload, SortedMap<NodeId, Long> stores) {}
}
