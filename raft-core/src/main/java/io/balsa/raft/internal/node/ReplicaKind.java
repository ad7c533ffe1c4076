package io.balsa.raft.internal.node;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.feature.witness.MarkerSink;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.machine.NoApplication;
import io.balsa.raft.internal.shared.support.WitnessStores;
import io.balsa.raft.storage.Storage;

/**
 * Whether a node is a full replica or a witness, and the parts in which they differ. It is decided once, when the node is built. The id of a
 * new store records it, and {@link ReplicaAssembly} refuses a store of the other kind.
 */
enum ReplicaKind {
    FULL,
    WITNESS;

    static ReplicaKind of(Application application) {
        return application.isWitness() ? WITNESS : FULL;
    }

    SupportedLevels levels(SupportedLevels declared) {
        return this == WITNESS ? NoApplication.levels(declared) : declared;
    }

    long storeId(long random) {
        return this == WITNESS ? WitnessStores.ofWitness(random) : WitnessStores.ofFullReplica(random);
    }

    /** A witness has no results to compare. */
    int divergenceInterval(RaftConfig config) {
        return this == WITNESS ? 0 : config.divergenceInterval();
    }

    /**
     * The default until the first snapshot. A full replica keeps the entries that its last snapshot has left for absent members. A
     * witness's floor keeps those, and the witness must drop the others even if no command comes to cause another marker.
     */
    long trailingEntriesAtStart() {
        return this == WITNESS ? 0 : Long.MAX_VALUE;
    }

    /** Where a received snapshot goes. A witness keeps only a marker of it. */
    Storage snapshotTarget(Storage storage) {
        return this == WITNESS ? MarkerSink.before(storage) : storage;
    }
}
