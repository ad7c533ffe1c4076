package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The session clients of a {@link HostRun}. A few long-lived ones add traffic to the episodes. */
final class HostClients {

    /**
     * A request timeout that outlasts a failover, and leaves time for another request within
     * {@link HostCluster#MAX_WAIT}.
     */
    static final long LONG_CLIENT_TIMEOUT = 10 * ELECTION_TIMEOUT;

    private static final int LONG_LIVED_CLIENTS = 3;

    /** One request that a client repeats until it succeeds. */
    record RetriedRequest(CheckedClient client, SimulatedGroup group, Supplier<CompletableFuture<?>> request) {

        static RetriedRequest write(CheckedClient client, SimulatedGroup group) {
            return new RetriedRequest(client, group, () -> client.write(group));
        }

        static RetriedRequest read(CheckedClient client, SimulatedGroup group) {
            return new RetriedRequest(client, group, () -> client.read(group, ReadPolicy.LINEARIZABLE));
        }
    }

    private final HostCluster cluster;
    private final HostClient.Factory factory;
    private final Draws draws;
    private final List<CheckedClient> all = new ArrayList<>();
    private final List<CheckedClient> longLivedClients = new ArrayList<>();
    private double trafficProbability;

    HostClients(HostCluster cluster, HostClient.Factory factory) {
        this.cluster = cluster;
        this.factory = factory;
        draws = Draws.stream(cluster.plan.seed(), "clients");
    }

    CheckedClient connect(long timeoutNanos) {
        CheckedClient client = new CheckedClient(cluster, factory.connect(timeoutNanos), "client " + (all.size() + 1));
        all.add(client);
        return client;
    }

    /**
     * Draws whether the long-lived clients take part in the next episode. Episodes without them show that groups
     * recover without traffic.
     */
    void beginEpisode() {
        if (draws.nextBoolean()) {
            trafficProbability = draws.logUniform(20, 100) / 100.0;
            cluster.clientLinks.degrade(draws.nextInt(3) * 0.08);
        }
    }

    void endEpisode() {
        trafficProbability = 0;
    }

    /**
     * Called when an episode sends a request to this group. Clients add requests only then, so that idle groups stay
     * idle.
     */
    void onTraffic(SimulatedGroup group) {
        if (trafficProbability > 0 && draws.chance(trafficProbability)) {
            request(group);
        }
    }

    /** Sends a request from a long-lived client, which may cancel it or die before the reply. */
    void request(SimulatedGroup group) {
        longLivedClients.removeIf(CheckedClient::isKilled);
        int number = draws.nextInt(LONG_LIVED_CLIENTS);
        while (longLivedClients.size() <= number) {
            longLivedClients.add(connect(
                    draws.nextBoolean()
                            ? LONG_CLIENT_TIMEOUT
                            : draws.logUniform(ELECTION_TIMEOUT / 5, LONG_CLIENT_TIMEOUT)));
        }
        CheckedClient client = longLivedClients.get(number);
        CompletableFuture<?> result = switch (draws.nextInt(8)) {
            case 0 -> client.read(group, draws.nextBoolean() ? ReadPolicy.LEASE : ReadPolicy.LINEARIZABLE);
            case 1 -> client.readOwnWrite(group);
            case 2, 3 -> client.writeAnonymously(group);
            default -> client.write(group);
        };
        if (draws.chance(0.03)) {
            cluster.world.in(draws.logUniform(ELECTION_TIMEOUT / 1000, ELECTION_TIMEOUT / 10), client::kill);
        } else if (draws.chance(0.03)) {
            cluster.world.in(draws.logUniform(ELECTION_TIMEOUT / 1000, ELECTION_TIMEOUT), () -> result.cancel(false));
        }
    }

    /** Checks that every request of a running client completes by its deadline (L2). */
    void awaitResults() {
        cluster.await(
                "L2",
                "the clients' requests to end",
                LONG_CLIENT_TIMEOUT + 3 * ELECTION_TIMEOUT,
                () -> all.stream().allMatch(CheckedClient::isIdle));
    }

    /**
     * Stops the random faults on the clients' links, sends all requests at once, and retries each until it succeeds.
     */
    void retryUntilDone(String invariant, String situation, List<RetriedRequest> requests) {
        cluster.clientLinks.degrade(0);
        List<CompletableFuture<?>> results = new ArrayList<>();
        requests.forEach(retried -> results.add(retried.request.get()));
        long end = cluster.world.nowNanos() + MAX_WAIT;
        while (!results.stream().allMatch(HostCluster::hasSucceeded)) {
            cluster.advance(ELECTION_TIMEOUT / 20);
            for (int i = 0; i < requests.size(); i++) {
                RetriedRequest retried = requests.get(i);
                if (!HostCluster.hasSucceeded(results.get(i)) && cluster.world.nowNanos() > end) {
                    throw new Violation(
                            invariant,
                            situation + ", " + retried.client + " is not served: " + retried.client.lastProblem() + "; "
                                    + retried.group.describe());
                }
                if (results.get(i).isCompletedExceptionally()) {
                    results.set(i, retried.request.get());
                }
            }
        }
    }

    /** A new client must be able to write to each of these groups, and then to read. */
    void requireService(String invariant, String situation, List<SimulatedGroup> groups) {
        CheckedClient client = connect(LONG_CLIENT_TIMEOUT);
        retryUntilDone(
                invariant,
                situation,
                groups.stream()
                        .map(group -> RetriedRequest.write(client, group))
                        .toList());
        retryUntilDone(
                invariant,
                situation,
                groups.stream().map(group -> RetriedRequest.read(client, group)).toList());
        client.kill();
    }
}
