package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.load.FullLinks;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs {@link FullLinks} on three nodes. */
record FullLinksScenario(ScriptedRun script) implements FullLinks.Cluster {

    void run(Coverage coverage) {
        script.bootstrap(SupportedLevels.DEFAULT);
        script.write("first", 1, 2, 3);
        advance(2 * ScriptedRun.SECOND);
        new FullLinks(this, script.run.plan(), script.world(), script.network())
                .check(script.awaitLeader(1, 2, 3).node(), coverage);
    }

    @Override
    public List<RaftNode> replicas() {
        return script.all().stream().map(ScriptedRun.Instance::node).toList();
    }

    @Override
    public List<RaftNode> leaders() {
        return List.of(script.awaitLeader(1, 2, 3).node());
    }

    /** The registers ignore the padding, so it does not enlarge their snapshots. */
    @Override
    public CompletableFuture<?> write(RaftNode leader, int bytes) {
        String put =
                "put " + RegisterWorkload.UNUSED_KEY + " at" + script.world().nowNanos() + " ";
        String padded = put + "-".repeat(bytes - put.length());
        return script.run.workload().ledger().propose(leader, padded.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void stop(int server) {
        script.kill(server);
        advance(2 * ScriptedRun.SECOND);
    }

    @Override
    public void start(int server) {
        script.restart(server);
    }

    @Override
    public boolean isQuiescent() {
        return true;
    }

    @Override
    public void advance(long nanos) {
        script.advance(nanos);
    }
}
