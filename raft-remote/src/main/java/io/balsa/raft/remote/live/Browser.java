package io.balsa.raft.remote.live;

import io.balsa.raft.remote.http.Response;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** A connected browser. If it falls behind, events are dropped and it receives their count. */
final class Browser implements Response.Body {

    private static final int ROOM = 1000;
    private static final Duration SIGN_OF_LIFE_EVERY = Duration.ofSeconds(1); // stream.js times out without it
    private static final byte[] SIGN_OF_LIFE = ":\n\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] DATA = "data: ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END = "\n\n".getBytes(StandardCharsets.US_ASCII);

    private final Consumer<Browser> leaves;
    private final BlockingQueue<byte[]> waiting = new ArrayBlockingQueue<>(ROOM);
    private final AtomicLong dropped = new AtomicLong();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean ended;

    Browser(Consumer<Browser> leaves) {
        this.leaves = leaves;
    }

    /** Queues this JSON for the browser, or drops it if the queue is full. */
    void enqueue(byte[] json) {
        if (!waiting.offer(json)) {
            dropped.incrementAndGet();
        }
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        // The headers wait for the first flush, and the browser for the headers.
        out.write(SIGN_OF_LIFE);
        out.flush();
        try {
            while (!ended) {
                writeNext(out);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        leaves.accept(this);
        closed.countDown();
    }

    /** A browser that went without a word is only noticed when something is sent to it. */
    private void writeNext(OutputStream out) throws IOException, InterruptedException {
        byte[] json = waiting.poll(SIGN_OF_LIFE_EVERY.toMillis(), TimeUnit.MILLISECONDS);
        if (json == null || ended) {
            out.write(SIGN_OF_LIFE);
        } else {
            writeEvent(out, json);
        }
        long lost = dropped.getAndSet(0);
        if (lost > 0) {
            writeEvent(out, ("{\"type\":\"dropped\",\"count\":" + lost + "}").getBytes(StandardCharsets.US_ASCII));
        }
        if (waiting.isEmpty()) {
            out.flush();
        }
    }

    private static void writeEvent(OutputStream out, byte[] json) throws IOException {
        out.write(DATA);
        out.write(json); // has no line ends
        out.write(END);
    }

    void end() {
        ended = true;
        waiting.offer(SIGN_OF_LIFE); // wakes the writer, whose thread is the server's
    }

    /** One that takes nothing is let go with its connection, when the server closes that. */
    void awaitEnd(long deadlineNanos) {
        try {
            closed.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
