package io.balsa.raft.runtime.feature.history;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.runtime.consensus.Stamp;
import io.balsa.raft.runtime.state.History;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What an empty initial voter knows of an existing cluster: the id of a committed history, heard from a node that holds it or from
 * another empty node (ADR 25). Runs on the consensus thread.
 */
public final class Evidence {

    private final LongConsumer store;
    private long historyId; // 0 if there is none
    private long storedId;
    private long dismissedId; // an operator has given this history up
    private @Nullable NodeId survivor; // holds that history; unknown after a restart, or if the id was passed on

    /** @param store queues the write of a history id, or of 0 to erase it, ahead of this node's later votes */
    public Evidence(long storedId, LongConsumer store) {
        this.store = store;
        this.storedId = storedId;
        historyId = storedId;
    }

    long historyId() {
        return historyId;
    }

    boolean exists() {
        return historyId != 0;
    }

    void observe(NodeId from, Stamp peer) {
        if (peer.established()) {
            onCommitted(from, peer.history());
        } else if (!exists() && peer.heardOf() != dismissedId) {
            historyId = peer.heardOf();
            survivor = null;
        }
    }

    /** Keeps the first history that it hears of, and then moves on only to a fork of that history. */
    void onCommitted(NodeId holder, History history) {
        if (history.exists() && history.id() != dismissedId && permits(history)) {
            historyId = history.id();
            survivor = holder;
        }
    }

    /** Whether this node may copy that history. Before library level 2, a node of the right cluster may have no id. */
    boolean permits(History other) {
        return !exists()
                || !other.exists()
                || other.id() == historyId
                || other.forkFrom(History.of(historyId)).isPresent();
    }

    /** Forgets this history, and ignores it until the next start. */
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
            store.accept(historyId);
        }
    }

    String describe() {
        return survivor == null
                ? "it has heard that the group exists, with history " + History.of(historyId)
                : "node " + survivor.value() + " has the group's data, with history " + History.of(historyId);
    }
}
