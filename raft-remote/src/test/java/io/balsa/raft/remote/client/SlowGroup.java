package io.balsa.raft.remote.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.session.SessionTable;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.ResultWithHistory;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** An endpoint on virtual time whose group applies 100 commands a second. A command is a number, and a negative one is a renewal. */
final class SlowGroup implements Environment {

    static final int PER_SECOND = 100;

    final ScriptedEndpoints time = new ScriptedEndpoints();
    final List<Integer> applied = new ArrayList<>();
    int maxQueued = 75;
    int refusals;

    private final SessionTable sessions = new SessionTable();
    private final Deque<Runnable> queue = new ArrayDeque<>();
    private long index;

    SlowGroup() {
        applyNext();
    }

    ClientCore client(int timeoutMillis) {
        List<URI> seeds = List.of(URI.create("http://endpoint.invalid:1"));
        long timeoutNanos = MILLISECONDS.toNanos(timeoutMillis);
        return new ClientCore(
                new ClientSettings("shop", seeds, timeoutNanos, MILLISECONDS.toNanos(3000), 16_384, 1 << 20, 1 << 20),
                this);
    }

    private void applyNext() {
        if (!queue.isEmpty()) {
            queue.remove().run();
        }
        time.in(1000 / PER_SECOND, this::applyNext);
    }

    @Override
    public long nanoTime() {
        return time.nanoTime();
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        time.schedule(delayNanos, task);
    }

    @Override
    public Runnable send(
            URI endpoint, byte[] bytes, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
        List<Item> items = Batch.decode(bytes).items();
        AtomicInteger unanswered = new AtomicInteger(items.size());
        for (int position = 0; position < items.size(); position++) {
            admit(
                    position,
                    items.get(position),
                    reply -> time.in(2, () -> {
                        onReplies.accept(List.of(reply));
                        if (unanswered.decrementAndGet() == 0) {
                            onEnd.accept(Ending.COMPLETE);
                        }
                    }));
        }
        if (items.isEmpty()) {
            time.in(2, () -> onEnd.accept(Ending.COMPLETE));
        }
        return () -> {};
    }

    private void admit(int position, Item item, Consumer<Reply> onReply) {
        Runnable apply = () -> onReply.accept(new Reply(position, Reply.Status.OK, apply(item)));
        if (!(SessionRequest.decode(ByteBuffer.wrap(item.payload())) instanceof SessionRequest.Command request)
                || request.command().getInt(0) < 0) {
            apply.run();
        } else if (queue.size() < maxQueued) {
            queue.add(apply);
        } else {
            refusals++;
            onReply.accept(Reply.of(position, Reply.Status.BUSY, "the group is overloaded"));
        }
    }

    private byte[] apply(Item item) {
        byte[] answer = sessions.apply(++index, 1, ByteBuffer.wrap(item.payload()), command -> {
                    applied.add(command.getInt(command.position()));
                    return new byte[0];
                })
                .encode();
        return item.history() == Item.ASK ? new ResultWithHistory(1, answer).encode() : answer;
    }
}
