package io.balsa.raft.remote.server;

import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Reply;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The response to a batch, on the request's thread. A quick batch is answered in one write; a slow one streams, so no
 * item delays the rest. While reads are pending it repeats the directory as a keep-alive: the client sees that the node
 * is slow rather than silent, and a failed write reveals a client that has gone, whose reads are then withdrawn.
 */
final class ReplyStream {

    private static final long LINGER_MILLIS = 10;
    private static final long MAX_KEEP_ALIVE_MILLIS = 250;
    private static final int WRITE_BYTES = 64 << 10;

    private enum Phase {
        WAITING,
        /** The wait is over, but a query is running. */
        OVERTIME,
        EXPIRED
    }

    private final RunningBatch running;
    private final long deadlineNanos;
    private final long keepAliveMillis;
    private Phase phase = Phase.WAITING;

    /** Clients of an earlier release accept one reply more than a full batch has items. */
    private int spareReplies;

    ReplyStream(Batch batch, RunningBatch running, long arrivalNanos) {
        this.running = running;
        deadlineNanos = arrivalNanos + TimeUnit.MILLISECONDS.toNanos(batch.waitMillis());
        keepAliveMillis = Math.max(1, Math.min(MAX_KEEP_ALIVE_MILLIS, batch.waitMillis() / 2));
        spareReplies = Batch.MAX_ITEMS - batch.items().size();
    }

    /** Waits for the next replies. May return none. */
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

    private boolean isOver() {
        return phase == Phase.EXPIRED || running.isFinished();
    }

    /** A response that starts with these replies, and closes the batch. */
    Response respond(List<Reply> replies) {
        byte[] first = Reply.encode(replies);
        return Response.stream(Batch.CONTENT_TYPE, isOver() ? first.length : -1, new Response.Body() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                write(first, out);
                writeRest(out);
            }

            @Override
            public void close() {
                running.close();
            }
        });
    }

    private void writeRest(OutputStream out) throws IOException {
        try {
            while (!isOver()) {
                out.flush();
                write(Reply.encode(next()), out);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the server is stopping");
        }
    }

    /** The JDK keeps a direct buffer per thread that is as large as that thread's largest write. */
    private static void write(byte[] bytes, OutputStream out) throws IOException {
        for (int offset = 0; offset < bytes.length; offset += WRITE_BYTES) {
            out.write(bytes, offset, Math.min(WRITE_BYTES, bytes.length - offset));
        }
    }
}
