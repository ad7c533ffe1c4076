package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.file.FileStorage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Makes the stores of a cluster whose log does not name a voter's store. This release cannot start such a cluster, but must run one. */
final class EmptySeat {

    private EmptySeat() {}

    /** Starts nodes 1 and 2 on the first entry that release 8 wrote if it had not heard from node 3. */
    static void startWithoutNodeThree(ScriptedRun cluster) {
        Map<NodeId, Long> stores = Map.of(NodeId.of(1), 11L, NodeId.of(2), 22L, NodeId.of(3), 0L);
        GroupState first = new GroupState(new Levels(6, 1), History.of(7), true, new TreeMap<>(stores));
        for (int id = 1; id <= 2; id++) {
            ScriptedRun.Store store = cluster.newStore(id, List.of(1, 2, 3));
            try (FileStorage storage = FileStorage.builder(store.disk()).build()) {
                storage.open(new NodeIdentity("simulated", NodeId.of(id), 11L * id), store.initial());
                storage.writeHardState(new HardState(1, Optional.empty()));
                storage.append(EntryRun.of(1, 1, EntryKind.NO_OP, List.of(first.encode())));
                storage.sync();
            }
            cluster.start(store, SupportedLevels.DEFAULT);
        }
    }
}
