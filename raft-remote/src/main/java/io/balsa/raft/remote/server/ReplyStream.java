package io.balsa.raft.remote.server;

import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Reply;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.List;

/**
 * The response to a request, on the request's thread. A quick request is answered in one write; a slow one streams, so no
 * item delays the rest. While reads are pending it repeats the directory as a keep-alive: the client sees that the node
 * is slow rather than silent, and a failed write reveals a client that has gone, whose reads are then withdrawn.
 */
abstract sealed class ReplyStream permits BatchStream, WatchStream {

    static final long LINGER_MILLIS = 10;
    static final long MAX_KEEP_ALIVE_MILLIS = 250;

    final RunningBatch running;
    private byte[] first = {};

    ReplyStream(RunningBatch running) {
        this.running = running;
    }

    /** Waits for the next replies, once the previous ones are written. May return none. */
    abstract List<Reply> next() throws InterruptedException;

    abstract boolean isOver();

    /** A response that starts with these replies, and closes the batch. */
    Response respond(List<Reply> replies) {
        first = Reply.encode(replies);
        return Response.stream(Batch.CONTENT_TYPE, isOver() ? first.length : -1, new Response.Body() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(first);
                first = new byte[0]; // its budget is released next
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
                out.write(Reply.encode(next()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the server is stopping");
        }
    }
}
