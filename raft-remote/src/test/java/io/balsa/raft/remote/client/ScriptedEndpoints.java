package io.balsa.raft.remote.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.WatchBatch;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Endpoints on virtual time, each with a fixed behaviour. A result is the number of the endpoint that gave it. */
final class ScriptedEndpoints implements Environment {

    static final int SLOW_MILLIS = 5000;
    static final Item REPORT = new Item(Item.Kind.LINEARIZABLE_READ, 0, 0, new byte[] {'r'});

    enum Behaviour {
        PROMPT,
        /** Neither replies nor closes its connections. */
        SILENT,
        /** Answers probes, but has no result for any item. */
        STALLED,
        BUSY,
        LACKS_GROUP,
        DELETED_GROUP,
        /** Keeps the response open until the results are there. */
        SLOW,
        /** Runs each {@link #REPORT} for ever, with keep-alives, and answers the other items at once. */
        RUNS_REPORTS,
        /** A proxy without its server, or an endpoint of another cluster. */
        FOREIGN,
        REDIRECTS_TO_FIRST
    }

    enum WatchRoute {
        /** As in a release without watches. */
        MISSING,
        ENDPOINT_FULL,
        NODE_FULL
    }

    private record Task(long dueNanos, long number, Runnable action) {}

    final Behaviour[] behaviours;
    /** The receiver of each batch that had items. */
    final List<Integer> receivers = new ArrayList<>();

    final List<Integer> waits = new ArrayList<>();
    int aborts;
    int watchRequests;
    WatchRoute watchRoute = WatchRoute.MISSING;

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::number));
    private long nowNanos;
    private long scheduled;

    ScriptedEndpoints(Behaviour... behaviours) {
        this.behaviours = behaviours;
    }

    /** A client that has all endpoints as seeds, and the default attempt timeout. */
    ClientCore client(int timeoutMillis) {
        List<URI> seeds = IntStream.range(0, behaviours.length)
                .mapToObj(ScriptedEndpoints::address)
                .toList();
        long timeoutNanos = MILLISECONDS.toNanos(timeoutMillis);
        return new ClientCore(
                new ClientSettings("shop", seeds, timeoutNanos, MILLISECONDS.toNanos(3000), 100, 1000, 1000), this);
    }

    private static URI address(int number) {
        return URI.create("http://endpoint.invalid:" + (number + 1));
    }

    long nowMillis() {
        return nowNanos / 1_000_000;
    }

    void pass(int millis) {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        in(millis, () -> passed.complete(null));
        finish(passed);
    }

    void finish(CompletableFuture<?> request) {
        while (!request.isDone()) {
            Task task = tasks.remove();
            nowNanos = task.dueNanos;
            task.action.run();
        }
    }

    void in(long millis, Runnable task) {
        schedule(MILLISECONDS.toNanos(millis), task);
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        tasks.add(new Task(nowNanos + delayNanos, scheduled++, task));
    }

    @Override
    public Runnable send(
            URI endpoint, byte[] bytes, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
        int number = endpoint.getPort() - 1;
        Batch batch = Batch.decode(bytes);
        Exchange exchange = new Exchange(batch.items().size(), onReplies, onEnd, new AtomicBoolean());
        if (!batch.items().isEmpty()) {
            receivers.add(number);
            waits.add(batch.waitMillis());
        }
        if (behaviours[number] == Behaviour.SILENT) {
            schedule(timeoutNanos, () -> exchange.end(Ending.Kind.BROKEN));
        } else if (behaviours[number] == Behaviour.FOREIGN) {
            in(1, () -> exchange.end(Ending.Kind.WRONG_SERVER));
        } else if (batch.items().isEmpty()) {
            in(1, () -> exchange.end(Ending.Kind.COMPLETE));
        } else if (behaviours[number] == Behaviour.RUNS_REPORTS) {
            in(1, () -> runReports(number, batch, exchange));
        } else {
            serve(number, batch.waitMillis(), exchange);
        }
        return () -> {
            aborts++;
            exchange.end(Ending.Kind.BROKEN);
        };
    }

    @Override
    public Runnable sendWatches(
            URI endpoint, byte[] watches, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
        watchRequests++;
        if (watchRoute == WatchRoute.MISSING) {
            return Environment.super.sendWatches(endpoint, watches, timeoutNanos, onReplies, onEnd);
        }
        Exchange exchange =
                new Exchange(WatchBatch.decode(watches).conditions().size(), onReplies, onEnd, new AtomicBoolean());
        if (watchRoute == WatchRoute.ENDPOINT_FULL) {
            in(1, () -> exchange.end(Ending.Kind.BUSY));
        } else {
            in(1, () -> exchange.reply(Reply.Status.BUSY, WatchBatch.NODE_IS_FULL + "too many watches"));
        }
        return () -> exchange.end(Ending.Kind.BROKEN);
    }

    private void serve(int number, int waitMillis, Exchange exchange) {
        Runnable succeed = () -> exchange.reply(Reply.Status.OK, String.valueOf(number));
        Runnable expire = () -> exchange.end(Ending.Kind.COMPLETE);
        switch (behaviours[number]) {
            case PROMPT -> in(1, succeed);
            case STALLED -> in(waitMillis, expire);
            case BUSY -> in(1, () -> exchange.end(Ending.Kind.BUSY));
            case LACKS_GROUP -> in(1, () -> exchange.reply(Reply.Status.UNKNOWN_GROUP, "no replica"));
            case DELETED_GROUP -> in(1, () -> exchange.reply(Reply.Status.DELETED_GROUP, "deleted"));
            case SLOW -> in(SLOW_MILLIS, succeed);
            default ->
                in(1, () -> exchange.reply(Reply.Status.REDIRECT, address(0).toString()));
        }
    }

    private void runReports(int number, Batch batch, Exchange exchange) {
        if (exchange.ended.get()) {
            return;
        }
        List<Reply> replies = IntStream.range(0, exchange.items)
                .filter(item -> !Arrays.equals(batch.items().get(item).payload(), REPORT.payload()))
                .mapToObj(item -> Reply.of(item, Reply.Status.OK, String.valueOf(number)))
                .toList();
        exchange.onReplies.accept(replies);
        if (replies.size() == exchange.items) {
            exchange.end(Ending.Kind.COMPLETE);
        } else {
            keepAlive(number, exchange);
        }
    }

    private void keepAlive(int number, Exchange exchange) {
        in(250, () -> {
            if (!exchange.ended.get() && behaviours[number] == Behaviour.RUNS_REPORTS) {
                exchange.onReplies.accept(List.of());
                keepAlive(number, exchange);
            }
        });
    }

    private record Exchange(int items, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd, AtomicBoolean ended) {

        void reply(Reply.Status status, String text) {
            if (!ended.get()) {
                onReplies.accept(IntStream.range(0, items)
                        .mapToObj(item -> Reply.of(item, status, text))
                        .toList());
                end(Ending.Kind.COMPLETE);
            }
        }

        void end(Ending.Kind kind) {
            if (!ended.getAndSet(true)) {
                onEnd.accept(new Ending(kind, kind.name()));
            }
        }
    }
}
