package io.balsa.raft.testkit.conformance;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A mutable copy of a {@link StoredState}. A faulty storage uses it to return one wrong component. */
final class AlteredState {

    NodeIdentity identity;
    Membership initialMembership;
    HardState hardState;
    LogPosition base;
    LogPosition last;
    List<LogPosition> termStarts;
    List<LogEntry> memberships;
    Optional<SnapshotInfo> snapshot;
    Optional<LogPosition> promised = Optional.empty(); // the log's end before corruption; by default, last

    private AlteredState(StoredState state) {
        identity = state.identity();
        initialMembership = state.initialMembership();
        hardState = state.hardState();
        base = state.base();
        last = state.last();
        termStarts = state.termStarts();
        memberships = state.memberships();
        snapshot = state.snapshot();
    }

    static StoredState of(StoredState state, Consumer<AlteredState> change) {
        AlteredState it = new AlteredState(state);
        change.accept(it);
        return new StoredState(
                it.identity,
                it.initialMembership,
                it.hardState,
                it.base,
                it.last,
                it.termStarts,
                it.memberships,
                it.snapshot,
                it.promised.orElse(it.last));
    }
}
