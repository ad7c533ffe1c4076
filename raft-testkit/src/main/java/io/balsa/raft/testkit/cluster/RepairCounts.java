package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.Recovery;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Counts the corruption that servers find at startup, and the repairs that follow. */
final class RepairCounts {

    private final Coverage coverage;
    private final Predicate<NodeId> underRepair;
    private final Map<NodeId, Counter> pendingRepairs = new HashMap<>(); // never iterated, so its order does not matter

    RepairCounts(Coverage coverage, Predicate<NodeId> underRepair) {
        this.coverage = coverage;
        this.underRepair = underRepair;
    }

    /** Called when a server has recovered its storage. */
    void onRecovered(NodeId server, Recovery recovery) {
        boolean logTruncated =
                recovery.repair().flatMap(Recovery.Mending::damage).isPresent();
        boolean corrupt = logTruncated || !recovery.snapshots().damaged().isEmpty();
        coverage.count(Counter.BIT_ROT_DETECTED, corrupt ? 1 : 0);
        coverage.count(Counter.CRC_FAILURES_REFUSED, logTruncated ? 1 : 0);
        if (!underRepair.test(server)) {
            pendingRepairs.remove(server);
        } else if (logTruncated) {
            LogPosition snapshotEnd = recovery.snapshots().newest().orElse(LogPosition.ZERO);
            boolean logIsEmpty = recovery.repair().orElseThrow().last().equals(snapshotEnd);
            pendingRepairs.put(server, logIsEmpty ? Counter.SNAPSHOTS_MENDED : Counter.LOGS_MENDED);
        } else {
            coverage.count(Counter.MENDING_INTERRUPTED);
        }
    }

    /** Called when a server has made more of its log durable. */
    void onDurable(NodeId server) {
        if (pendingRepairs.containsKey(server) && !underRepair.test(server)) {
            coverage.count(pendingRepairs.remove(server));
        }
    }
}
