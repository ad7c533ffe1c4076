package io.balsa.raft.remote.server;

import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.remote.client.Environment;
import io.balsa.raft.remote.client.Environment.Ending;
import io.balsa.raft.remote.http.Caller;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.world.World;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Endpoints with default limits, and a reliable network to their clients, in virtual time. They admit and end batches as over HTTP. */
public final class SimulatedEndpoints {

    private static final Caller CALLER = new Caller("client", Set.of(Right.values()), (name, right, group) -> true);
    private static final long MILLI = 1_000_000;

    private record Endpoint(Dispatcher dispatcher, RouteShares shares) {}

    private final World world;
    private final Draws draws;
    private final List<Endpoint> endpoints = new ArrayList<>();
    private final List<URI> seeds;

    /** @param spare a server that the clients do not know at first */
    public SimulatedEndpoints(World world, Draws draws, List<Groups> servers, Groups spare) {
        this.world = world;
        this.draws = draws;
        servers.forEach(this::open);
        open(spare);
        seeds = IntStream.rangeClosed(1, servers.size())
                .mapToObj(SimulatedEndpoints::addressOf)
                .toList();
    }

    private void open(Groups server) {
        Limits limits = Limits.defaults();
        endpoints.add(new Endpoint(new Dispatcher(server, Optional.empty(), limits), new RouteShares(limits)));
        announce(server, addressOf(endpoints.size()));
    }

    private void announce(Groups server, URI address) {
        server.clientAddresses().announce(address.toString());
        world.in(1000 * MILLI, () -> announce(server, address));
    }

    private static URI addressOf(int number) {
        return URI.create("http://simulated.invalid:" + number);
    }

    public List<URI> seeds() {
        return seeds;
    }

    /** The clock, thread and connections of one client. */
    public Environment newClient() {
        return new Environment() {
            @Override
            public long nanoTime() {
                return world.nowNanos();
            }

            @Override
            public void schedule(long delayNanos, Runnable task) {
                world.in(delayNanos, task);
            }

            @Override
            public Runnable send(
                    URI address,
                    byte[] batch,
                    long timeoutNanos,
                    Consumer<List<Reply>> onReplies,
                    Consumer<Ending> onEnd) {
                return exchange(address, batch, Optional.empty(), onReplies, onEnd);
            }

            @Override
            public Runnable sendCommands(
                    URI address,
                    byte[] batch,
                    long timeoutNanos,
                    ClientDeadline clientDeadline,
                    Consumer<List<Reply>> onReplies,
                    Consumer<Ending> onEnd) {
                return exchange(address, batch, Optional.of(clientDeadline), onReplies, onEnd);
            }
        };
    }

    private Runnable exchange(
            URI address,
            byte[] batch,
            Optional<ClientDeadline> clientDeadline,
            Consumer<List<Reply>> onReplies,
            Consumer<Ending> onEnd) {
        Exchange exchange = new Exchange(Batch.decode(batch), onReplies, onEnd);
        world.in(
                draws.between(MILLI / 10, MILLI),
                () -> exchange.arrive(endpoints.get(address.getPort() - 1), batch.length, clientDeadline));
        return () -> exchange.end(Ending.Kind.BROKEN);
    }

    private final class Exchange {
        private final Batch batch;
        private final Consumer<List<Reply>> onReplies;
        private final Consumer<Ending> onEnd;
        private RunningBatch running;
        private boolean isWriteDue;
        private boolean ended;

        Exchange(Batch batch, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
            this.batch = batch;
            this.onReplies = onReplies;
            this.onEnd = onEnd;
        }

        void arrive(Endpoint endpoint, int bytes, Optional<ClientDeadline> clientDeadline) {
            RouteShares.Ticket ticket = endpoint.shares.open(batch.items(), bytes);
            Dispatcher.Submitter submitter = BatchRoute.within(ticket, endpoint.dispatcher);
            running =
                    endpoint.dispatcher.start(batch, CALLER, clientDeadline, (started, index, item, node, wakeups) -> {
                        started.beforeReply(index, reply -> writeSoon());
                        submitter.submit(started, index, item, node, wakeups);
                    });
            running.onClose(ticket::close);
            writeSoon();
            world.in(batch.waitMillis() * MILLI, this::expire);
        }

        /** A lone reply leaves at once, which lets its client compete for the place that it has freed. */
        private void writeSoon() {
            if (!isWriteDue) {
                isWriteDue = true;
                long lingerNanos = batch.items().size() > 1 ? ReplyStream.LINGER_MILLIS * MILLI : MILLI / 5;
                world.in(draws.between(MILLI / 10, lingerNanos), () -> write(/* last= */ false));
            }
        }

        private void expire() {
            if (ended) {
                running.close();
            } else if (running.expire()) {
                world.in(batch.waitMillis() * MILLI, this::expire);
            } else {
                write(/* last= */ true);
            }
        }

        private void write(boolean last) {
            isWriteDue = false;
            List<Reply> replies = running.take();
            if (!ended && !replies.isEmpty()) {
                onReplies.accept(replies);
            }
            if (last || ended || running.isFinished()) {
                running.close();
                end(Ending.Kind.COMPLETE);
            }
        }

        void end(Ending.Kind kind) {
            if (!ended) {
                ended = true;
                onEnd.accept(new Ending(kind, kind.name()));
            }
        }
    }
}
