package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;

import io.balsa.raft.Applied;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.remote.RequestRejectedException;
import io.balsa.raft.remote.client.ClientCore;
import io.balsa.raft.remote.client.ClientSettings;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.world.Trace;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Puts real remote clients and dispatchers into the runs of multi-group hosts. */
public final class RemoteClients implements HostClient.Factory {

    private final HostCluster cluster;
    private final Draws draws;
    private final HostEndpoints endpoints;

    private RemoteClients(HostCluster cluster) {
        this.cluster = cluster;
        draws = Draws.stream(cluster.plan.seed(), "remote clients");
        endpoints = new HostEndpoints(cluster);
    }

    public static HostRun runOf(long seed, Optional<Trace> trace) {
        return new HostRun(seed, trace, RemoteClients::new);
    }

    /** A few clients are embedded, so that both kinds share the groups' sessions. */
    @Override
    public HostClient connect(long timeoutNanos) {
        if (draws.chance(0.1)) {
            return new EmbeddedClient(cluster, timeoutNanos);
        }
        ClientProcess process = new ClientProcess(cluster, endpoints, draws.nextLong());
        ClientSettings settings = new ClientSettings(
                SimulatedHost.CLUSTER,
                cluster.hosts.stream().map(HostEndpoints::addressOf).toList(),
                timeoutNanos,
                draws.nextBoolean()
                        ? 3 * ELECTION_TIMEOUT
                        : draws.logUniform(ELECTION_TIMEOUT / 2, 3 * ELECTION_TIMEOUT),
                1000,
                1 << 20,
                draws.chance(0.1) ? 40 : 1 << 20);
        return new Client(process, new ClientCore(settings, process));
    }

    private record Client(ClientProcess process, ClientCore core) implements HostClient {

        @Override
        public CompletableFuture<Applied> propose(int group, byte[] command) {
            return translated(core.propose(group, command, Completion.ON_EXECUTOR));
        }

        @Override
        public CompletableFuture<byte[]> read(int group, ReadPolicy policy, long minIndex) {
            long history = core.origins().historyOf(group, minIndex);
            return translated(core.send(
                    new Item(Item.Kind.of(policy), group, minIndex, new byte[0], history), Completion.ON_EXECUTOR));
        }

        /** The testkit does not know rejections, which promise that a request took no effect. */
        private static <T> CompletableFuture<T> translated(CompletableFuture<T> request) {
            CompletableFuture<T> result = new CompletableFuture<>();
            var _ = request.whenComplete((value, failure) -> {
                if (failure instanceof RequestRejectedException) {
                    result.completeExceptionally(
                            new ProposalRefusedException(ProposalRefusedException.Reason.INVALID, failure.toString()));
                } else if (failure != null) {
                    result.completeExceptionally(failure);
                } else {
                    result.complete(value);
                }
            });
            var ignored = result.whenComplete((value, failure) -> request.cancel(false));
            return result;
        }

        @Override
        public boolean refusesIndexesFromBeforeRestore() {
            return true;
        }

        @Override
        public void kill() {
            process.kill();
        }
    }
}
