package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;

import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.remote.GroupQueries;
import io.balsa.raft.remote.client.Environment.Ending;
import io.balsa.raft.remote.host.HostGroups;
import io.balsa.raft.remote.http.Caller;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.ReplyDecoder;
import io.balsa.raft.remote.server.Dispatcher;
import io.balsa.raft.remote.server.RunningBatch;
import io.balsa.raft.testkit.world.World;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A real dispatcher for each incarnation of a simulated host, and the HTTP exchanges that reach it over the {@link ClientLinks}. */
final class HostEndpoints {

    private static final Caller CALLER = new Caller("client", Set.of(Right.values()), (name, right, group) -> true);
    private static final long FIRST_POLL_NANOS = ELECTION_TIMEOUT / 200;
    private static final long LONGEST_POLL_NANOS = ELECTION_TIMEOUT / 20;

    private record Endpoint(int incarnation, Dispatcher dispatcher) {}

    private final HostCluster cluster;
    private final World world;
    private final ClientLinks links;
    private final Map<Integer, Endpoint> byHost = new HashMap<>();

    HostEndpoints(HostCluster cluster) {
        this.cluster = cluster;
        world = cluster.world;
        links = cluster.clientLinks;
        announce();
    }

    static URI addressOf(SimulatedHost host) {
        return URI.create("http://simulated.invalid:" + host.number);
    }

    private void announce() {
        for (SimulatedHost host : cluster.hosts) {
            if (host.isUp() && !host.isPaused()) {
                announce(host);
            }
        }
        world.in(ELECTION_TIMEOUT, this::announce);
    }

    private static void announce(SimulatedHost host) {
        host.runtime().clientAddresses().announce(addressOf(host).toString());
    }

    private Endpoint endpointOf(SimulatedHost host) {
        return byHost.compute(
                host.number, (number, old) -> old != null && old.incarnation == host.crashes() ? old : start(host));
    }

    private Endpoint start(SimulatedHost host) {
        GroupQueries count = (group, query) -> ByteBuffer.allocate(Long.BYTES)
                .putLong(host.replica(cluster.groups.get(group - 1))
                        .orElseThrow()
                        .count())
                .array();
        announce(host);
        return new Endpoint(
                host.crashes(), new Dispatcher(new HostGroups(host.runtime()), Optional.of(count), Limits.defaults()));
    }

    /** Sends a batch as the client's environment does. Returns an action that aborts the exchange. */
    Runnable exchange(
            URI address,
            byte[] batch,
            long timeoutNanos,
            Optional<ClientDeadline> clientDeadline,
            Consumer<List<Reply>> onReplies,
            Consumer<Ending> onEnd) {
        Exchange exchange = new Exchange(cluster.hosts.get(address.getPort() - 1), onReplies, onEnd);
        Runnable abort = () -> exchange.end(Ending.Kind.BROKEN);
        world.in(links.fails() ? Math.min(links.delayNanos(), timeoutNanos) : timeoutNanos, abort);
        world.in(links.delayNanos(), () -> exchange.arrive(Batch.decode(batch), clientDeadline));
        return abort;
    }

    private final class Exchange {
        private final SimulatedHost host;
        private final Consumer<List<Reply>> onReplies;
        private final Consumer<Ending> onEnd;
        private final boolean losesResponse = links.fails();
        private boolean ended;

        Exchange(SimulatedHost host, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
            this.host = host;
            this.onReplies = onReplies;
            this.onEnd = onEnd;
        }

        /** The batch is executed even if its sender has given up. */
        void arrive(Batch batch, Optional<ClientDeadline> clientDeadline) {
            if (links.isSilent(host)) {
                return;
            }
            if (!host.isUp()) {
                end(Ending.Kind.NOT_SENT);
            } else if (host.isPaused()) {
                world.in(host.pausedUntilNanos() - world.nowNanos(), () -> arrive(batch, clientDeadline));
            } else if (links.fails()) {
                end(Ending.Kind.BUSY);
            } else {
                Endpoint endpoint = endpointOf(host);
                long endNanos = world.nowNanos() + batch.waitMillis() * 1_000_000L;
                poll(endpoint, endpoint.dispatcher.start(batch, CALLER, clientDeadline), endNanos, FIRST_POLL_NANOS);
            }
        }

        private void poll(Endpoint endpoint, RunningBatch running, long endNanos, long pollNanos) {
            if (host.crashes() != endpoint.incarnation) {
                if (!links.isSilent(host)) {
                    end(Ending.Kind.BROKEN);
                }
            } else if (host.isPaused() || !respond(running, endNanos)) {
                world.in(
                        pollNanos,
                        () -> poll(endpoint, running, endNanos, Math.min(pollNanos * 3 / 2, LONGEST_POLL_NANOS)));
            }
        }

        /** Sends the replies that are ready, and returns whether the response has ended. */
        private boolean respond(RunningBatch running, long endNanos) {
            List<Reply> replies = running.take();
            if (losesResponse || links.isSilent(host) || ended) {
                running.close();
                return true;
            }
            if (!replies.isEmpty()) {
                onReplies.accept(new ReplyDecoder().accept(ByteBuffer.wrap(Reply.encode(replies))));
            }
            if (!running.isFinished() && world.nowNanos() < endNanos) {
                return false;
            }
            running.close();
            end(Ending.Kind.COMPLETE);
            return true;
        }

        void end(Ending.Kind kind) {
            if (!ended) {
                ended = true;
                onEnd.accept(new Ending(kind, kind.name()));
            }
        }
    }
}
