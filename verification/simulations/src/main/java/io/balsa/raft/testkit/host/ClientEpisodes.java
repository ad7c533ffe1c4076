package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostClients.LONG_CLIENT_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.host.HostClients.RetriedRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Episodes whose faults hit the session clients. Codes such as L2 name invariants in {@code docs/internals/invariants.md}. */
final class ClientEpisodes {

    private final HostCluster cluster;
    private final HostClients clients;
    private final Draws draws;

    private ClientEpisodes(HostCluster cluster) {
        this.cluster = cluster;
        clients = cluster.clients;
        draws = cluster.draws;
    }

    static List<Episode> all(HostCluster cluster) {
        ClientEpisodes episodes = new ClientEpisodes(cluster);
        return List.of(
                new Episode("dead clients", episodes::killClients),
                new Episode("silent host", episodes::silenceHost),
                new Episode("restore", () -> new RestoreEpisode(cluster).run()));
    }

    /**
     * Starts short-lived clients (jobs), and kills each before it acknowledges its results, until the group reaches a
     * session limit. The remaining clients must still be served (L2).
     */
    private void killClients() {
        SimulatedGroup group = cluster.pick(cluster.groups);
        SessionLimits limits = SimulatedGroup.SESSION_LIMITS;
        CheckedClient survivor = clients.connect(LONG_CLIENT_TIMEOUT);
        clients.retryUntilDone("L2", "without faults", List.of(RetriedRequest.write(survivor, group)));
        cluster.clientLinks.degrade(draws.chance(0.3) ? 0.08 : 0);
        int burst = draws.chance(0.7) ? limits.maxUnacknowledged() : 1;
        int jobs = Math.min(limits.maxSessions(), limits.maxUnacknowledgedInAll() / burst) + 2;
        int served = 0;
        for (int job = 0; job < jobs; job++) {
            var _ = survivor.write(group); // its session may be evicted before a retry
            served += runJob(group, burst);
            if (draws.chance(0.1)) {
                SimulatedHost host = cluster.pick(group.hosts);
                host.crash();
                host.start();
            }
        }
        if (burst == 1 ? served >= limits.maxSessions() : served >= limits.maxUnacknowledgedInAll()) {
            cluster.coverage.count(burst == 1 ? HostCounter.SESSION_QUOTAS : HostCounter.RESULT_QUOTAS);
        }
        clients.requireService("L2", "after " + jobs + " clients died", List.of(group));
        clients.retryUntilDone("L2", "after " + jobs + " clients died", List.of(RetriedRequest.write(survivor, group)));
        survivor.kill();
    }

    /** Returns how many of the job's commands succeeded before it died. */
    private int runJob(SimulatedGroup group, int commands) {
        CheckedClient job = clients.connect(3 * ELECTION_TIMEOUT);
        List<CompletableFuture<?>> results = new ArrayList<>();
        for (int i = 0; i < commands; i++) {
            results.add(job.write(group));
        }
        if (draws.chance(0.1)) {
            cluster.advance(draws.logUniform(ELECTION_TIMEOUT / 100, ELECTION_TIMEOUT / 5));
        } else {
            cluster.await("L2", "the requests of " + job + " to end", MAX_WAIT, job::isIdle);
        }
        job.kill();
        return (int) results.stream().filter(HostCluster::hasSucceeded).count();
    }

    /**
     * The leader's machine stops replying. Clients must find the new leader even if their request timeouts are short
     * (L2).
     */
    private void silenceHost() {
        SimulatedGroup group = cluster.groups.get(0); // the first group survives the loss of any host
        long timeoutNanos = draws.logUniform(ELECTION_TIMEOUT / 2, 2 * ELECTION_TIMEOUT);
        CheckedClient writer = clients.connect(timeoutNanos);
        CheckedClient reader = clients.connect(timeoutNanos);
        CheckedClient canceller = clients.connect(LONG_CLIENT_TIMEOUT);
        List<RetriedRequest> requests = new ArrayList<>(List.of(
                RetriedRequest.write(writer, group),
                RetriedRequest.read(reader, group),
                new RetriedRequest(canceller, group, () -> cancelAfter(timeoutNanos, canceller.write(group)))));
        clients.retryUntilDone("L2", "without faults", requests);

        SimulatedHost victim = group.awaitLeader(group.hosts).host;
        cluster.world.log(victim, () -> "is silent");
        cluster.clientLinks.cut(victim);
        if (draws.nextBoolean()) {
            victim.crash();
        }
        for (SimulatedHost peer : cluster.hosts) {
            cluster.links.cut(victim, peer);
            cluster.links.cut(peer, victim);
        }
        group.awaitLeader(group.without(victim));
        requests.add(RetriedRequest.write(clients.connect(timeoutNanos), group));
        clients.retryUntilDone(
                "L2", "with " + victim + " silent and deadlines of " + timeoutNanos / 1e9 + " s", requests);
        requests.forEach(retried -> retried.client().kill());
        cluster.coverage.count(HostCounter.SILENT_HOSTS);
    }

    private CompletableFuture<?> cancelAfter(long nanos, CompletableFuture<?> result) {
        cluster.world.in(nanos, () -> result.cancel(false));
        return result;
    }
}
