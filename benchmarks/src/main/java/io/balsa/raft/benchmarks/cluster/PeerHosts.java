package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Subject;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Three SOFAJRaft processes that replicate the same groups. Not thread-safe. */
final class PeerHosts {

    /** Each replica has its own RocksDB instance and threads. */
    static final int MAX_GROUPS = 100;

    private static final int MAX_CAMPAIGNS = 10;

    private final ProcessGroup hosts;

    PeerHosts(Workplace workplace) throws IOException {
        hosts = workplace.open(Subject.SOFA_JRAFT, Set.of(NodeOption.MANY_GROUPS));
    }

    /** Creates groups up to this count, and elects their leaders. */
    void grow(int groups) throws IOException, InterruptedException {
        long start = System.nanoTime();
        ChildProcess.askAll(hosts.processes(), "grow " + groups);
        elect();
        System.out.printf(
                Locale.ROOT,
                "%s: %d created and led after %d ms%n",
                hosts.label(),
                groups,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
    }

    private void elect() throws IOException, InterruptedException {
        for (int tries = 1; ChildProcess.askAll(hosts.processes(), "campaign").contains("false"); tries++) {
            if (tries == MAX_CAMPAIGNS) {
                throw new IllegalStateException("not all groups of " + hosts.label() + " have a leader");
            }
            TimeUnit.SECONDS.sleep(tries);
        }
    }

    /** Loads every group at its leader. */
    Map<String, Double> measure(GroupLoad load, double warmupSeconds, double seconds)
            throws IOException, InterruptedException {
        elect();
        Map<String, Double> values = hosts.measure(hosts.processes(), load.order(), warmupSeconds, seconds);
        hosts.awaitIdle();
        return values;
    }
}
