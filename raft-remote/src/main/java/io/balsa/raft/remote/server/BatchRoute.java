package io.balsa.raft.remote.server;

import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.http.Router;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Reply;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Serves batches over HTTP. A quick batch is answered in one write; a slow one streams, so no item delays the rest. */
public final class BatchRoute {

    private static final long LINGER_MILLIS = 10;
    private static final int WRITE_BYTES = 64 << 10;

    private BatchRoute() {}

    public static Route of(Dispatcher dispatcher, Limits limits) {
        // Hundreds of threads that decode and validate at once would starve the consensus thread.
        Semaphore cores = new Semaphore(Math.max(2, Runtime.getRuntime().availableProcessors() / 2), true);
        return new Route(
                "POST",
                Batch.PATH,
                Set.of(Right.READ, Right.WRITE),
                limits.maxRequestBytes(),
                request -> handle(dispatcher, cores, request),
                Route.Scope.ANY_GROUPS);
    }

    private static Response handle(Dispatcher dispatcher, Semaphore cores, Request request)
            throws InterruptedException {
        Batch batch;
        RunningBatch running;
        cores.acquire();
        try {
            batch = decode(request.body());
            running = dispatcher.start(batch, request.caller());
        } catch (HttpProblem problem) {
            return problem.response().with(Router.REFUSED, "true");
        } finally {
            cores.release();
        }
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(batch.waitMillis());
        try {
            byte[] first = next(running, deadlineNanos);
            return Response.stream(
                    Batch.CONTENT_TYPE, running.isFinished() ? first.length : -1, body(running, first, deadlineNanos));
        } catch (Throwable e) {
            running.close();
            throw e;
        }
    }

    private static Batch decode(byte[] body) {
        try {
            return Batch.decode(body);
        } catch (IllegalArgumentException e) {
            throw new HttpProblem(400, String.valueOf(e.getMessage()));
        }
    }

    private static byte[] next(RunningBatch running, long deadlineNanos) throws InterruptedException {
        running.await(LINGER_MILLIS, Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())));
        return Reply.encode(running.take());
    }

    private static Response.Body body(RunningBatch running, byte[] first, long deadlineNanos) {
        return new Response.Body() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                write(first, out);
                try {
                    while (!running.isFinished() && System.nanoTime() - deadlineNanos < 0) {
                        out.flush();
                        write(next(running, deadlineNanos), out);
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("the server is stopping");
                }
            }

            @Override
            public void close() {
                running.close();
            }
        };
    }

    /** The JDK keeps a direct buffer per thread that is as large as that thread's largest write. */
    private static void write(byte[] bytes, OutputStream out) throws IOException {
        for (int offset = 0; offset < bytes.length; offset += WRITE_BYTES) {
            out.write(bytes, offset, Math.min(WRITE_BYTES, bytes.length - offset));
        }
    }
}
