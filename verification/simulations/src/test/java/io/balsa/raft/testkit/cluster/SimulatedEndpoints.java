package io.balsa.raft.testkit.cluster;

import static io.balsa.raft.testkit.cluster.ScriptedRun.MILLISECOND;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.remote.GroupQueries;
import io.balsa.raft.remote.client.Environment;
import io.balsa.raft.remote.http.Caller;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.ReplyDecoder;
import io.balsa.raft.remote.protocol.WatchBatch;
import io.balsa.raft.remote.server.Dispatcher;
import io.balsa.raft.remote.server.Groups;
import io.balsa.raft.remote.server.RunningBatch;
import io.balsa.raft.remote.server.WatchDispatcher;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/** The client's environment on virtual time. Batches reach the real dispatcher, perhaps late; responses may be lost. */
final class SimulatedEndpoints implements Environment {

    private static final Caller CALLER = new Caller("client", Set.of(Right.values()), (name, right, group) -> true);

    private final ScriptedRun cluster;
    private final Random random;
    private final Consumer<String> seen;
    private final IdentityHashMap<ScriptedRun.Instance, WatchDispatcher> watchDispatchers = new IdentityHashMap<>();
    double faultRate = 0;

    SimulatedEndpoints(ScriptedRun cluster, Random random, Consumer<String> seen) {
        this.cluster = cluster;
        this.random = random;
        this.seen = seen;
        announce();
    }

    static URI address(int id) {
        return URI.create("http://simulated.invalid:" + id);
    }

    private void announce() {
        cluster.all()
                .forEach(each -> each.node()
                        .clientAddresses()
                        .announce(address(each.store().id()).toString()));
        schedule(500 * MILLISECOND, this::announce);
    }

    @Override
    public long nanoTime() {
        return cluster.world().nowNanos() + Long.MAX_VALUE - 8000 * MILLISECOND; // overflows during the run
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        cluster.world().in(delayNanos, task);
    }

    @Override
    public Runnable send(
            URI endpoint, byte[] batch, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
        Connection connection = new Connection(onReplies, onEnd);
        schedule(fails() ? random.nextLong(50 * MILLISECOND) : timeoutNanos, () -> connection.end(Ending.Kind.BROKEN));
        return connect(endpoint, timeoutNanos, connection, server -> connection.serve(server, Batch.decode(batch)));
    }

    @Override
    public Runnable sendWatches(
            URI endpoint, byte[] watches, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
        Connection connection = new Connection(onReplies, onEnd);
        if (fails()) {
            schedule(random.nextLong(timeoutNanos), () -> connection.end(Ending.Kind.BROKEN));
        }
        schedule(timeoutNanos, connection::endIfSilent);
        return connect(
                endpoint, timeoutNanos, connection, server -> connection.serve(server, WatchBatch.decode(watches)));
    }

    private Runnable connect(
            URI endpoint, long timeoutNanos, Connection connection, Consumer<ScriptedRun.Instance> serve) {
        schedule(
                random.nextLong(fails() ? 3 * timeoutNanos : 5 * MILLISECOND),
                () -> cluster.all().stream()
                        .filter(each -> address(each.store().id()).equals(endpoint))
                        .findAny()
                        .ifPresentOrElse(serve, () -> connection.end(Ending.Kind.NOT_SENT)));
        return () -> connection.end(Ending.Kind.BROKEN);
    }

    /** An empty query returns the journal's last line. Any other returns nothing, so its answer never changes. */
    private static Optional<GroupQueries> lastLine(ScriptedRun.Instance server) {
        List<String> journal = server.journal();
        return Optional.of((group, query) ->
                (journal.isEmpty() || query.length > 0 ? "" : journal.get(journal.size() - 1)).getBytes(UTF_8));
    }

    private boolean fails() {
        return random.nextDouble() < faultRate;
    }

    private final class Connection {
        private final Consumer<List<Reply>> onReplies;
        private final Consumer<Ending> onEnd;
        private final boolean losesResponse = fails();
        private boolean keepsAlive;
        private boolean ended;

        Connection(Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
            this.onReplies = onReplies;
            this.onEnd = onEnd;
        }

        void serve(ScriptedRun.Instance server, Batch batch) {
            if (fails()) {
                end(Ending.Kind.BUSY);
                return;
            }
            poll(
                    server,
                    new Dispatcher(Groups.of(server.node()), lastLine(server), Limits.defaults()).start(batch, CALLER),
                    batch.waitMillis());
        }

        void serve(ScriptedRun.Instance server, WatchBatch watches) {
            if (fails()) {
                seen.accept("refused watches");
                end(random.nextInt(4) == 0 ? Ending.Kind.WRONG_SERVER : Ending.Kind.BUSY);
                return;
            }
            if (!watches.replaces().isEmpty()) {
                seen.accept("replaced watches");
            }
            keepsAlive = !losesResponse;
            WatchDispatcher dispatcher = watchDispatchers.computeIfAbsent(
                    server, each -> new WatchDispatcher(Groups.of(each.node()), lastLine(each), Limits.defaults()));
            poll(server, dispatcher.start(watches, CALLER), watches.batch().waitMillis());
        }

        void endIfSilent() {
            if (!keepsAlive) {
                end(Ending.Kind.BROKEN);
            }
        }

        private void poll(ScriptedRun.Instance server, RunningBatch running, int millisLeft) {
            if (!cluster.all().contains(server)) {
                end(Ending.Kind.BROKEN);
                return;
            }
            List<Reply> replies = new ReplyDecoder().accept(ByteBuffer.wrap(Reply.encode(running.take())));
            boolean lost = ended || losesResponse;
            replies.forEach(reply -> seen.accept((lost ? "lost " : "") + reply.status()));
            if (!lost && !replies.isEmpty()) {
                onReplies.accept(replies);
            }
            if (running.isFinished() || millisLeft <= 0) {
                running.close();
                if (!lost) {
                    end(Ending.Kind.COMPLETE);
                }
            } else {
                schedule(10 * MILLISECOND, () -> poll(server, running, millisLeft - 10));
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
