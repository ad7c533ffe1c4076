package io.balsa.raft.testkit.host;

import io.balsa.raft.Applied;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.oracle.Violation;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Sends requests through one {@link HostClient}, and has each group's {@link CounterHistory} check the outcomes. */
final class CheckedClient {

    /** The index of an acknowledged command, and the state that a later read must include. */
    private record Written(long index, CounterHistory.Start state) {}

    private final HostCluster cluster;
    private final HostClient client;
    private final String name;
    private final Map<Integer, Written> lastWritten = new HashMap<>(); // by group
    private int pending;
    private boolean killed;
    private String lastProblem = "no reply";

    CheckedClient(HostCluster cluster, HostClient client, String name) {
        this.cluster = cluster;
        this.client = client;
        this.name = name;
    }

    /** Proposes a unique command. */
    CompletableFuture<?> write(SimulatedGroup group) {
        return propose(group, group.clientHistory.newCommand());
    }

    /**
     * Proposes a command whose bytes are not unique, so that only the session can distinguish it from other clients'
     * commands.
     */
    CompletableFuture<?> writeAnonymously(SimulatedGroup group) {
        return propose(group, group.clientHistory.newAnonymousCommand());
    }

    private CompletableFuture<?> propose(SimulatedGroup group, long command) {
        cluster.world.log(this, () -> "proposes command " + command + " to " + group);
        CompletableFuture<Applied> result = client.propose(
                group.id,
                cluster.commandSizes.sometimesPadded(
                        ByteBuffer.allocate(Long.BYTES).putLong(command).array()));
        group.checkWrite(command, result);
        var _ = result.thenAccept(applied -> {
            cluster.coverage.count(HostCounter.SESSION_COMMANDS);
            int restores = group.clientHistory.now().restores();
            lastWritten.put(
                    group.id,
                    new Written(applied.index(), new CounterHistory.Start(countOf(applied.result()), restores)));
        });
        return track("command " + command, result);
    }

    CompletableFuture<?> read(SimulatedGroup group, ReadPolicy policy) {
        CompletableFuture<byte[]> result = client.read(group.id, policy, 0);
        group.checkRead(result, CheckedClient::countOf);
        return track("a read of " + group, result);
    }

    /**
     * Reads locally at the index of this client's last command. The read must include that command, or fail if a
     * restore has undone it (R5).
     */
    CompletableFuture<?> readOwnWrite(SimulatedGroup group) {
        Written written = lastWritten.getOrDefault(group.id, new Written(0, new CounterHistory.Start(0, 0)));
        CompletableFuture<byte[]> result = client.read(group.id, ReadPolicy.LOCAL, written.index);
        var _ = result.thenApply(CheckedClient::countOf).thenAccept(count -> {
            long survivingCount = group.clientHistory.survivingCount(written.state);
            boolean isUndone = survivingCount < written.state.count();
            if (isUndone ? client.refusesIndexesFromBeforeRestore() : count < survivingCount) {
                cluster.fail(group, new Violation("R5", this + " read " + count + ", which misses its " + written));
            }
        });
        return track("a read of " + group + " at " + written.index, result);
    }

    private CompletableFuture<?> track(String request, CompletableFuture<?> result) {
        pending++;
        var _ = result.whenComplete((value, failure) -> {
            pending--;
            lastProblem = failure == null ? lastProblem : failure.toString();
            cluster.world.log(this, () -> request + (failure == null ? " succeeded" : " failed: " + failure));
        });
        return result;
    }

    private static long countOf(byte[] result) {
        return ByteBuffer.wrap(result).getLong();
    }

    void kill() {
        cluster.world.log(this, () -> "is killed");
        if (pending > 0) {
            cluster.coverage.count(HostCounter.CLIENTS_KILLED_IN_FLIGHT);
        }
        killed = true;
        client.kill();
    }

    boolean isKilled() {
        return killed;
    }

    boolean isIdle() {
        return killed || pending == 0;
    }

    String lastProblem() {
        return lastProblem;
    }

    @Override
    public String toString() {
        return name;
    }
}
