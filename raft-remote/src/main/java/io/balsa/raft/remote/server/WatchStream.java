package io.balsa.raft.remote.server;

import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Reply;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The response to a watch request. A change is sent at once unless it closely follows another, and the other watches keep waiting. */
final class WatchStream extends ReplyStream {

    /** The node ends many waits gradually. Their replies are gathered, or the client would renew them in many small requests. */
    private static final int WATCHES_PER_LINGER_MILLI = 10;

    /** While changes keep coming, a large request gathers them. Each write would otherwise cost a new request for a few watches. */
    private static final int WATCHES_PER_GATHER_MILLI = 50;

    private static final long MAX_ROUND_MILLIS = 3000;

    private final WatchOvertime overtime;
    private final long roundNanos;
    private final long lingerMillis;
    private final long gatherMillis;
    private long deadlineNanos;
    private List<Reply> written = List.of();
    private boolean isExpired;

    WatchStream(Groups groups, Batch batch, RunningBatch running, long arrivalNanos) {
        super(running);
        overtime = new WatchOvertime(groups, batch, running);
        roundNanos = TimeUnit.MILLISECONDS.toNanos(Math.min(MAX_ROUND_MILLIS, batch.waitMillis()));
        deadlineNanos = arrivalNanos + TimeUnit.MILLISECONDS.toNanos(batch.waitMillis());
        lingerMillis = Math.max(LINGER_MILLIS, batch.items().size() / WATCHES_PER_LINGER_MILLI);
        gatherMillis = batch.items().size() / WATCHES_PER_GATHER_MILLI;
    }

    @Override
    List<Reply> next() throws InterruptedException {
        running.release(written); // the response may last long, and carry more answers than fit the budget at once
        boolean gathers = gatherMillis > 0 && written.stream().anyMatch(reply -> reply.status() == Reply.Status.OK);
        written = List.of();
        if (gathers) {
            running.awaitAll(gatherMillis);
        }
        long leftMillis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
        running.awaitResult(lingerMillis, Math.min(MAX_KEEP_ALIVE_MILLIS, leftMillis));
        if (System.nanoTime() - deadlineNanos >= 0) {
            isExpired = !overtime.extend();
            deadlineNanos = System.nanoTime() + roundNanos;
        }
        written = running.take();
        return written.isEmpty() && !isOver() ? List.of(running.directory()) : written;
    }

    @Override
    boolean isOver() {
        return isExpired || running.isFinished();
    }
}
