package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.agent.StoreMark;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.StoredState;
import java.util.HashMap;
import java.util.Map;

/** The stores that each first entry names. They apply until the log has a membership entry. */
public final class InitialStores {

    private final Map<Long, Map<NodeId, Long>> byFirstEntry = new HashMap<>(); // by the entry's hash

    /** The initial membership that a node uses, which lacks the mark that its storage keeps there. */
    public static Membership initialMembershipOf(StoredState stored) {
        return StoreMark.strip(stored.initialMembership(), stored.identity().node());
    }

    /** The stores that the first entry names, if the run begins with it. */
    public static Map<NodeId, Long> namedBy(EntryRun run) {
        boolean names = run.firstIndex() == 1
                && run.kind() == EntryKind.NO_OP
                && run.payload(1).hasRemaining();
        return names ? GroupState.decode(run.payload(1)).initialStores() : Map.of();
    }

    void onFirstEntry(long hash, EntryRun run) {
        byFirstEntry.put(hash, namedBy(run));
    }

    long storeOf(long firstEntryHash, NodeId id) {
        return byFirstEntry.getOrDefault(firstEntryHash, Map.of()).getOrDefault(id, 0L);
    }
}
