package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostClients.LONG_CLIENT_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.host.HostClients.RetriedRequest;
import io.balsa.raft.testkit.oracle.Violation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * All hosts lose their disks while clients keep running. The operator restores each group from a backup as
 * {@code docs/operating/backup.md} says, or bootstraps it again. Log indexes are then reused, and so are the session ids
 * derived from them.
 */
final class RestoreEpisode {

    private static final int CLIENTS = 4;

    /** A group's exported snapshot, the minimum count that it must hold, and the host to restore it on. */
    private record Backup(SimulatedGroup group, ByteArrayOutputStream file, long minCount, SimulatedHost host) {}

    private final HostCluster cluster;
    private final HostClients clients;
    private final Draws draws;
    private final SimulatedGroup writtenGroup;

    RestoreEpisode(HostCluster cluster) {
        this.cluster = cluster;
        clients = cluster.clients;
        draws = cluster.draws;
        writtenGroup = cluster.pick(cluster.groups);
    }

    void run() {
        List<CheckedClient> oldClients = new ArrayList<>(connectAndWrite(1));
        clients.request(writtenGroup);
        List<Backup> backups =
                draws.chance(0.75) ? cluster.groups.stream().map(this::backUp).toList() : List.of();
        oldClients.addAll(connectAndWrite(CLIENTS));
        cluster.clientLinks.degrade(0.2);
        cluster.groups.forEach(clients::request);
        cluster.advance(draws.logUniform(ELECTION_TIMEOUT / 1000, ELECTION_TIMEOUT / 10));

        loseAllDisks();
        if (backups.isEmpty()) {
            bootstrap();
        } else {
            restore(backups);
        }
        cluster.clientLinks.heal();

        List<CheckedClient> newClients = connectAndWrite(CLIENTS);
        write(newClients);
        oldClients.stream().filter(client -> draws.chance(0.3)).forEach(this::readOwnWrite);
        write(oldClients);
        backups.forEach(this::addOtherHosts);
        Stream.concat(oldClients.stream(), newClients.stream()).forEach(CheckedClient::kill);
    }

    private List<CheckedClient> connectAndWrite(int count) {
        List<CheckedClient> connected = Stream.generate(() -> clients.connect(LONG_CLIENT_TIMEOUT))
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
                        .map(client ->
                                new RetriedRequest(client, writtenGroup, () -> client.writeAnonymously(writtenGroup)))
                        .toList());
    }

    private void readOwnWrite(CheckedClient client) {
        cluster.await("L2", "a read of " + client + " to end", MAX_WAIT, client.readOwnWrite(writtenGroup)::isDone);
    }

    private Backup backUp(SimulatedGroup group) {
        long minCount = group.clientHistory.now().count();
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        group.retryUntilDone(group.hosts, leader -> {
            RaftNode node = leader.node;
            file.reset();
            return node.readIndex()
                    .thenCompose(index -> node.snapshots().covering(index))
                    .thenCompose(snapshot -> node.snapshots().export(file));
        });
        return new Backup(group, file, minCount, cluster.pick(group.hosts));
    }

    /**
     * Wipes all hosts, and cuts the clients' links so that no command changes a restored count before that count is
     * checked.
     */
    private void loseAllDisks() {
        cluster.world.log("all hosts", () -> "lose their disks");
        cluster.hosts.forEach(SimulatedHost::crash);
        cluster.hosts.forEach(cluster.clientLinks::cut);
        long nanosUntilLastFrameArrives = cluster.links.heal();
        cluster.advance(nanosUntilLastFrameArrives + draws.between(ELECTION_TIMEOUT / 2, 2 * ELECTION_TIMEOUT));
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
            host.start(); // creates the log, because the offline tool would use full-size segments
            host.close();
        }
        backups.forEach(this::seed);
        cluster.hosts.forEach(SimulatedHost::start);
        for (Backup backup : backups) {
            SimulatedReplica replica = backup.group.awaitLeader(List.of(backup.host));
            long count = cluster.awaitResult(
                    "a read of the backup", replica.node.read(ReadPolicy.LINEARIZABLE, replica::count));
            if (count < backup.minCount) {
                throw new Violation("R6", "the backup of " + backup.group + " lacks an acknowledged command");
            }
            backup.group.clientHistory.onRestored(count);
        }
        cluster.coverage.count(HostCounter.RESTORES);
    }

    /** Creates a store from the backup, like {@code balsa restore}. */
    private void seed(Backup backup) {
        SimulatedHost host = backup.host;
        OfflineStore store =
                OfflineStore.on(host.disk(), backup.group.id).withClock(InstantSource.fixed(Instant.EPOCH));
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
            cluster.awaitResult("a join", host.runtime().join(group.id, List.of(backup.host.member)));
            group.addLearner(host);
            group.promote(host);
        }
    }
}
