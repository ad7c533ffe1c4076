package io.balsa.raft.remote.server;

import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Reply;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.List;

/**
 * The body of the HTTP response to a batch of commands, reads or watches. It is written on the request's thread. If all replies are
 * ready quickly, they go out in one write. Otherwise they are streamed as they become ready, so that a slow item does not delay the rest.
 *
 * <p>While reads are pending, the stream sends keep-alives. A keep-alive is a {@link Reply.Status#DIRECTORY} reply, the list of known
 * endpoints, which belongs to no item. It shows the client that the node is slow rather than silent. If writing it fails, the client has
 * disconnected, and its reads are withdrawn.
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
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the server is stopping");
        }
    }
}
