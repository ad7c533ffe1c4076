package io.balsa.raft.remote.server;

import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Reply;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The response to a batch. It gathers replies for a moment, so that most batches need one write. */
final class BatchStream extends ReplyStream {

    private enum Phase {
        WAITING,
        /** The wait is over, but a query is running. */
        OVERTIME,
        EXPIRED
    }

    private final long deadlineNanos;
    private final long keepAliveMillis;
    private Phase phase = Phase.WAITING;

    /** Clients of an earlier release accept one reply more than a full batch has items. */
    private int spareReplies;

    BatchStream(Batch batch, RunningBatch running, long arrivalNanos) {
        super(running);
        deadlineNanos = arrivalNanos + TimeUnit.MILLISECONDS.toNanos(batch.waitMillis());
        keepAliveMillis = Math.max(1, Math.min(MAX_KEEP_ALIVE_MILLIS, batch.waitMillis() / 2));
        spareReplies = Batch.MAX_ITEMS - batch.items().size();
    }

    @Override
    List<Reply> next() throws InterruptedException {
        long leftMillis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
        boolean keepsAlive = phase == Phase.OVERTIME || (spareReplies > 0 && running.hasPendingReads());
        long pauseMillis = keepsAlive ? Math.min(keepAliveMillis, leftMillis) : leftMillis;
        running.await(LINGER_MILLIS, phase == Phase.OVERTIME ? keepAliveMillis : pauseMillis);
        if (phase == Phase.WAITING && System.nanoTime() - deadlineNanos >= 0) {
            phase = running.expire() ? Phase.OVERTIME : Phase.EXPIRED;
        }
        List<Reply> replies = running.take();
        if (replies.isEmpty() && keepsAlive && !isOver()) {
            spareReplies--;
            return List.of(running.directory());
        }
        return replies;
    }

    @Override
    boolean isOver() {
        return phase == Phase.EXPIRED || running.isFinished();
    }
}
