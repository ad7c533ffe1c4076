package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostClients.LONG_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.PATIENCE;
import static io.balsa.raft.testkit.host.HostCluster.TIMEOUT;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.host.HostClients.Demand;
import io.balsa.raft.testkit.oracle.Violation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * All hosts lose their disks while clients keep running. The operator restores each group from a backup as
 * {@code docs/operations.md} says, or bootstraps it again. Log indexes then repeat, and with them the ids of sessions.
 */
final class RestoreEpisode {

    private static final int CLIENTS = 4;

    /** A group's exported snapshot, the count that it must have at least, and the host to restore it on. */
    private record Backup(SimulatedGroup group, ByteArrayOutputStream file, long leastCount, SimulatedHost host) {}

    private final HostCluster cluster;
    private final HostClients clients;
    private final Draws draws;
    private final SimulatedGroup busy;

    RestoreEpisode(HostCluster cluster) {
        this.cluster = cluster;
        clients = cluster.clients;
        draws = cluster.draws;
        busy = cluster.pick(cluster.groups);
    }

    void run() {
        List<CheckedClient> old = new ArrayList<>(connectAndWrite(1));
        clients.request(busy);
        List<Backup> backups =
                draws.chance(0.75) ? cluster.groups.stream().map(this::backUp).toList() : List.of();
        old.addAll(connectAndWrite(CLIENTS));
        cluster.clientLinks.degrade(0.2);
        cluster.groups.forEach(clients::request);
        cluster.pass(draws.logUniform(TIMEOUT / 1000, TIMEOUT / 10));

        loseAllDisks();
        if (backups.isEmpty()) {
            bootstrap();
        } else {
            restore(backups);
        }
        cluster.clientLinks.heal();

        List<CheckedClient> fresh = connectAndWrite(CLIENTS);
        write(fresh);
        old.stream().filter(client -> draws.chance(0.3)).forEach(this::readOwnWrite);
        write(old);
        backups.forEach(this::addOtherHosts);
        Stream.concat(old.stream(), fresh.stream()).forEach(CheckedClient::kill);
    }

    private List<CheckedClient> connectAndWrite(int count) {
        List<CheckedClient> connected = Stream.generate(() -> clients.connect(LONG_TIMEOUT))
                .limit(count)
                .toList();
        write(connected);
        return connected;
    }

    private void write(List<CheckedClient> writers) {
        clients.retryUntilDone(
                "L2",
                "around a restore",
                writers.stream()
                        .map(client -> new Demand(client, busy, () -> client.writeAnonymously(busy)))
                        .toList());
    }

    private void readOwnWrite(CheckedClient client) {
        cluster.await("L2", "a read of " + client + " to end", PATIENCE, client.readOwnWrite(busy)::isDone);
    }

    private Backup backUp(SimulatedGroup group) {
        long leastCount = group.history.now().count();
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        group.retryUntilDone(group.hosts, leader -> {
            RaftNode node = leader.node;
            file.reset();
            return node.readIndex()
                    .thenCompose(index -> node.snapshots().covering(index))
                    .thenCompose(snapshot -> node.snapshots().export(file));
        });
        return new Backup(group, file, leastCount, cluster.pick(group.hosts));
    }

    /** Until the clients' links heal, no command can change a count that is still to be read from the restored replica. */
    private void loseAllDisks() {
        cluster.world.log("all hosts", () -> "lose their disks");
        cluster.hosts.forEach(SimulatedHost::crash);
        cluster.hosts.forEach(cluster.clientLinks::cut);
        cluster.pass(cluster.links.heal() + draws.between(TIMEOUT / 2, 2 * TIMEOUT));
        cluster.hosts.forEach(SimulatedHost::replaceDisk);
    }

    private void bootstrap() {
        for (SimulatedGroup group : cluster.groups) {
            group.beginNewHistory();
        }
        cluster.bootstrap();
        cluster.coverage.count(HostCounter.NEW_BOOTSTRAPS);
    }

    private void restore(List<Backup> backups) {
        for (SimulatedHost host : cluster.hosts) {
            host.start(); // creates the log with the simulator's small segments, which the offline tool would not
            host.close();
        }
        backups.forEach(this::seed);
        cluster.hosts.forEach(SimulatedHost::start);
        for (Backup backup : backups) {
            SimulatedReplica replica = backup.group.awaitLeader(List.of(backup.host));
            long count =
                    cluster.finish("a read of the backup", replica.node.read(ReadPolicy.LINEARIZABLE, replica::count));
            if (count < backup.leastCount) {
                throw new Violation("R6", "the backup of " + backup.group + " lacks an acknowledged command");
            }
            backup.group.history.onRestored(count);
        }
        cluster.coverage.count(HostCounter.RESTORES);
    }

    /** Does what {@code balsa restore} does. */
    private void seed(Backup backup) {
        SimulatedHost host = backup.host;
        OfflineStore store = OfflineStore.on(host.disk(), backup.group.id);
        try (InputStream in = new ByteArrayInputStream(backup.file.toByteArray())) {
            SnapshotInfo snapshot = ExportedSnapshot.read(in).info();
            store.seed(new NodeIdentity(SimulatedHost.CLUSTER, host.member.id(), draws.nextLong() | 1), snapshot, in);
            store.forceMembership(Membership.ofVoters(List.of(host.member)));
            backup.group.forkHistory(snapshot.index());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void addOtherHosts(Backup backup) {
        SimulatedGroup group = backup.group;
        for (SimulatedHost host : group.without(backup.host)) {
            cluster.finish("a join", host.runtime().join(group.id, List.of(backup.host.member)));
            group.addLearner(host);
            group.promote(host);
        }
    }
}
