package io.balsa.raft.internal.host;

import static io.balsa.raft.internal.host.Hosts.THREE;
import static io.balsa.raft.internal.host.Hosts.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.fixtures.Threads;
import io.balsa.raft.internal.node.GatedDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** {@link Hosts} whose groups are {@link GatedDatabase}s behind one gate. */
final class GatedHosts implements AutoCloseable {

    final Hosts hosts = new Hosts();
    final CompletableFuture<Void> gate = new CompletableFuture<>();
    Consumer<RaftHost.Builder> settings = builder -> {};
    private final Map<Integer, GatedDatabase> databases = new ConcurrentHashMap<>();

    GatedHosts() {
        hosts.config.snapshots(
                SnapshotConfig.builder().trailingEntries(0).compress(false).build());
    }

    RaftHost start(long id, IntFunction<GatedDatabase> factory) {
        hosts.settings = settings.andThen(builder ->
                builder.stateMachines(group -> databases.compute(group, (key, old) -> factory.apply(group))));
        return hosts.start(id);
    }

    /** Leaves host 1 closed, as the only member of groups that have snapshots of these sizes. */
    void store(int... snapshotBytes) {
        try (RaftHost host = start(1, group -> new GatedDatabase(snapshotBytes[group]))) {
            for (int group = 0; group < snapshotBytes.length; group++) {
                host.create(group, THREE.subList(0, 1)).join();
                snapshot(group).join();
            }
        }
    }

    /** Commits a command, and requests a snapshot on the leader. */
    CompletableFuture<?> snapshot(int group) {
        RaftNode leader = hosts.leader(group);
        leader.propose(new byte[1]).join();
        return leader.snapshots().trigger();
    }

    GatedDatabase gated(String call) {
        return new GatedDatabase(1, call, gate);
    }

    /** The calls to the group's most recently opened database. */
    List<String> calls(int group) {
        return databases.get(group).calls;
    }

    void awaitCall(int group, String call) {
        eventually(() -> assertThat(calls(group)).contains(call));
    }

    static List<String> threads(String part) {
        return Threads.named("raft-").stream()
                .filter(name -> name.contains(part))
                .toList();
    }

    @Override
    public void close() {
        gate.complete(null);
        hosts.close();
    }
}
