package io.balsa.raft.examples.cluster;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.examples.cluster.Cluster.Server;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/** Checks replication, failover and snapshots, and prints the results. */
final class SelfTest {

    private static final int WRITES = 100;

    private final Cluster<Texts> cluster;
    private final SortedMap<String, String> acknowledged = new TreeMap<>();
    private long lastIndex;
    private boolean passed = true;

    SelfTest(Cluster<Texts> cluster) {
        this.cluster = cluster;
    }

    /** Runs the checks, and returns whether all of them passed. */
    boolean run() throws InterruptedException, ExecutionException {
        write("before");
        compare();
        snapshot();
        Server<Texts> leader = cluster.leader();
        cluster.stop(leader);
        System.out.println(leader + ", the leader, is stopped");
        write("after");
        compare();
        System.out.println(passed ? "All checks passed." : "A check FAILED.");
        return passed;
    }

    private void write(String prefix) throws InterruptedException, ExecutionException {
        for (int i = 0; i < WRITES; i++) {
            String name = prefix + "-" + i;
            lastIndex = ThreeNodeCluster.write(cluster, name, "text " + i).index();
            acknowledged.put(name, "text " + i);
        }
        System.out.println(WRITES + " writes are acknowledged, the last at index " + lastIndex);
    }

    /** Checks each server's own copy, after that server has applied the last write. */
    private void compare() throws InterruptedException, ExecutionException {
        for (Server<Texts> server : cluster.running()) {
            SortedMap<String, String> copy = server.node()
                    .read(ReadPolicy.LOCAL, lastIndex, server.state()::copy)
                    .get();
            check(copy.equals(acknowledged), server + " has exactly the " + acknowledged.size() + " texts");
        }
    }

    private void snapshot() throws InterruptedException, ExecutionException {
        for (Server<Texts> server : cluster.running()) {
            SnapshotInfo snapshot = server.node().snapshots().trigger().get();
            check(snapshot.index() >= lastIndex, server + " has a " + snapshot);
        }
    }

    private void check(boolean holds, String sentence) {
        System.out.println((holds ? "ok      " : "FAILED  ") + sentence);
        passed &= holds;
    }
}
