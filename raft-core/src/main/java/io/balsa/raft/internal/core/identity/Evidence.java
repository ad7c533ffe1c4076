package io.balsa.raft.internal.core.identity;

import io.balsa.raft.cluster.NodeId;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What an empty node knows of an existing cluster: the id of a committed history (ADR 25). An initial voter or a joining node
 * hears the id from a node that holds the history, or from another empty node. A learner or a joining node takes the id from the
 * leader whose log it begins to copy, in place of any other.
 *
 * <p>Evidence prevents a second history (H3). Nodes 2 and 3 are wiped, and would elect each other as a new cluster beside node 1. Once either
 * has heard from node 1, it supports no empty candidate. The evidence is stored, because the recovery requires stopping node 1.
 */
public final class Evidence {

    private final Consumer<StoreOrigin> store;
    private long historyId; // the id of the history that this node has heard of; 0 if none
    private long storedId;
    private long dismissedId; // the id of a history that an operator has given up
    // A node that holds the history. Null after a restart, or if the id came from a node that had only heard of the
    // history.
    private @Nullable NodeId survivor;

    /** @param store queues the write of a changed origin. The write precedes this node's later votes */
    public Evidence(StoreOrigin stored, Consumer<StoreOrigin> store) {
        this.store = store;
        storedId = stored.heardOf();
        historyId = storedId;
    }

    public long historyId() {
        return historyId;
    }

    public boolean exists() {
        return historyId != 0;
    }

    void observe(NodeId from, PeerFacts peer) {
        if (peer.established()) {
            onCommitted(from, peer.history());
        } else if (!exists() && peer.heardOf() != dismissedId) {
            historyId = peer.heardOf();
            survivor = null;
        }
    }

    /**
     * Records a committed history. The first history that this node hears of is kept, and only a fork of that history
     * replaces it.
     */
    void onCommitted(NodeId holder, History history) {
        if (history.exists() && history.id() != dismissedId && permits(history)) {
            historyId = history.id();
            survivor = holder;
        }
    }

    /** Records the history of the leader that sends this node its first entries, in place of any other history. */
    void onCopying(History history) {
        historyId = history.id();
    }

    /**
     * Whether this node may copy the other history. A history without an id is permitted, because below library level 2
     * a node of the right cluster may have no id.
     */
    boolean permits(History other) {
        return !exists()
                || !other.exists()
                || other.id() == historyId
                || other.forkFrom(History.of(historyId)).isPresent();
    }

    /** Forgets the history with this id, and ignores that history until the node restarts. */
    void dismiss(long id) {
        if (id != 0) {
            dismissedId = id;
            historyId = historyId == id ? 0 : historyId;
            save();
        }
    }

    void save() {
        if (storedId != historyId) {
            storedId = historyId;
            store.accept(new StoreOrigin(true, historyId));
        }
    }

    /** A node that holds the history, if this process has heard from such a node. */
    public Optional<NodeId> survivor() {
        return Optional.ofNullable(survivor);
    }
}
