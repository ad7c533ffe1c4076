package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.PATIENCE;
import static io.balsa.raft.testkit.host.HostCluster.TIMEOUT;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The session clients of a {@link HostRun}. A few regular ones outlive the episodes and take part in their traffic. */
final class HostClients {

    /** Outlasts a failover, and leaves time for another request within {@link HostCluster#PATIENCE}. */
    static final long LONG_TIMEOUT = 10 * TIMEOUT;

    private static final int LONG_LIVED_CLIENTS = 3;

    /** One request that a client repeats until it succeeds. */
    record Demand(CheckedClient client, SimulatedGroup group, Supplier<CompletableFuture<?>> request) {

        static Demand write(CheckedClient client, SimulatedGroup group) {
            return new Demand(client, group, () -> client.write(group));
        }

        static Demand read(CheckedClient client, SimulatedGroup group) {
            return new Demand(client, group, () -> client.read(group, ReadPolicy.LINEARIZABLE));
        }
    }

    private final HostCluster cluster;
    private final HostClient.Factory factory;
    private final Draws draws;
    private final List<CheckedClient> all = new ArrayList<>();
    private final List<CheckedClient> longLivedClients = new ArrayList<>();
    private double share;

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

    /** Draws whether the regulars take part in the next episode. Without them, it shows that groups recover unaided. */
    void beginEpisode() {
        if (draws.nextBoolean()) {
            share = draws.logUniform(20, 100) / 100.0;
            cluster.clientLinks.degrade(draws.nextInt(3) * 0.08);
        }
    }

    void endEpisode() {
        share = 0;
    }

    /** An episode has sent a request to this group. Only then may a regular add one, so that idle groups stay idle. */
    void onTraffic(SimulatedGroup group) {
        if (share > 0 && draws.chance(share)) {
            request(group);
        }
    }

    /** A regular sends a request. It may cancel it, or die before the reply. */
    void request(SimulatedGroup group) {
        longLivedClients.removeIf(CheckedClient::isKilled);
        int number = draws.nextInt(LONG_LIVED_CLIENTS);
        while (longLivedClients.size() <= number) {
            longLivedClients.add(
                    connect(draws.nextBoolean() ? LONG_TIMEOUT : draws.logUniform(TIMEOUT / 5, LONG_TIMEOUT)));
        }
        CheckedClient client = longLivedClients.get(number);
        CompletableFuture<?> result = switch (draws.nextInt(8)) {
            case 0 -> client.read(group, draws.nextBoolean() ? ReadPolicy.LEASE : ReadPolicy.LINEARIZABLE);
            case 1 -> client.readOwnWrite(group);
            case 2, 3 -> client.writeAnonymously(group);
            default -> client.write(group);
        };
        if (draws.chance(0.03)) {
            cluster.world.in(draws.logUniform(TIMEOUT / 1000, TIMEOUT / 10), client::kill);
        } else if (draws.chance(0.03)) {
            cluster.world.in(draws.logUniform(TIMEOUT / 1000, TIMEOUT), () -> result.cancel(false));
        }
    }

    /** Every request of a living client must end, by its deadline at the latest (L2). */
    void awaitResults() {
        cluster.await(
                "L2",
                "the clients' requests to end",
                LONG_TIMEOUT + 3 * TIMEOUT,
                () -> all.stream().allMatch(CheckedClient::isIdle));
    }

    /** Makes all requests at once, and repeats each until it succeeds. That is certain only once the links stop losing them. */
    void retryUntilDone(String invariant, String situation, List<Demand> demands) {
        cluster.clientLinks.degrade(0);
        List<CompletableFuture<?>> results = new ArrayList<>();
        demands.forEach(demand -> results.add(demand.request.get()));
        long end = cluster.world.nowNanos() + PATIENCE;
        while (!results.stream().allMatch(HostCluster::hasSucceeded)) {
            cluster.pass(TIMEOUT / 20);
            for (int i = 0; i < demands.size(); i++) {
                Demand demand = demands.get(i);
                if (!HostCluster.hasSucceeded(results.get(i)) && cluster.world.nowNanos() > end) {
                    throw new Violation(
                            invariant,
                            situation + ", " + demand.client + " is not served: " + demand.client.lastProblem() + "; "
                                    + demand.group.describe());
                }
                if (results.get(i).isCompletedExceptionally()) {
                    results.set(i, demand.request.get());
                }
            }
        }
    }

    /** A new client must be able to write to each of these groups, and then to read. */
    void requireService(String invariant, String situation, List<SimulatedGroup> groups) {
        CheckedClient client = connect(LONG_TIMEOUT);
        retryUntilDone(
                invariant,
                situation,
                groups.stream().map(group -> Demand.write(client, group)).toList());
        retryUntilDone(
                invariant,
                situation,
                groups.stream().map(group -> Demand.read(client, group)).toList());
        client.kill();
    }
}
