package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.http.wire.FrameEncoder;
import io.balsa.raft.transport.http.wire.FrameType;
import io.balsa.raft.transport.http.wire.WireFrame;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The body of one endless request: whatever waits in the queue, as soon as the HTTP client asks for more.
 *
 * <p>The client asks for one buffer at a time, so a buffer is what is sent at once: it holds all that waits, up to
 * {@link SendBuffers#MAX_BYTES}.
 *
 * <p>Safe for any number of threads: whoever finds nobody at work does the work, for all that come meanwhile.
 */
final class FramePublisher implements Flow.Publisher<ByteBuffer>, Flow.Subscription {

    /** What happens to a stream. Called by any thread; must not block. */
    interface Listener {

        /** The connection is there, and frames flow from now on. */
        void onOpen();

        /** The connection has ended, or never will be. */
        void onClosed();
    }

    /** What a second subscriber gets, who is turned away at once. */
    private static final class NoSubscription implements Flow.Subscription {
        @Override
        public void request(long count) {}

        @Override
        public void cancel() {}
    }

    private static final int WITHOUT_LIMIT = Integer.MAX_VALUE;

    /** Written by the thread that flushes: to wake another one costs more than to write a second buffer. */
    private static final int FLUSHED_BUFFERS = 2;

    private final FrameQueue queue;
    private final SendBuffers buffers;
    private final LinkCounters counters;
    private final Executor executor;
    private final Listener listener;
    private final FrameEncoder encoder = new FrameEncoder();
    private final AtomicReference<@Nullable ByteBuffer> keepAlive = new AtomicReference<>();
    private final AtomicReference<Flow.@Nullable Subscriber<? super ByteBuffer>> subscriber = new AtomicReference<>();
    private final AtomicLong demand = new AtomicLong();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean finishing;
    private int framesBegun; // of the thread at work, since the last buffer

    FramePublisher(FrameQueue queue, SendBuffers buffers, LinkCounters counters, Executor executor, Listener listener) {
        this.queue = queue;
        this.buffers = buffers;
        this.counters = counters;
        this.executor = executor;
        this.listener = listener;
    }

    /**
     * Sends what waits, or sees to it that it is sent. At most two buffers are written by the calling thread, which costs system
     * calls but saves waking another thread; what is more than that is left to another.
     */
    void flush() {
        if (demand.get() == 0 || !hasPendingBytes()) {
            return; // the client's next request for more will find it
        }
        // A write by an interrupted thread would close the connection.
        if (Thread.currentThread().isInterrupted()) {
            runOnExecutor(() -> drain(WITHOUT_LIMIT));
        } else {
            drain(FLUSHED_BUFFERS);
        }
    }

    /** Sends this before anything else; if the last one still waits it is replaced. */
    void keepAlive(ByteBuffer payload) {
        keepAlive.set(payload);
        flush();
    }

    /**
     * Ends the stream after the frame that is being sent: what waits in the queue is for the next one. Returns at once.
     */
    void finish() {
        finishing = true;
        runOnExecutor(() -> drain(WITHOUT_LIMIT));
    }

    /** Sends nothing any more. */
    void close() {
        closed.set(true);
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> newSubscriber) {
        // The client may subscribe again to send the body once more, but this body exists only once.
        if (!subscriber.compareAndSet(null, newSubscriber)) {
            newSubscriber.onSubscribe(new NoSubscription());
            newSubscriber.onError(new IllegalStateException("a stream of frames cannot be sent twice"));
            return;
        }
        newSubscriber.onSubscribe(this);
        listener.onOpen();
    }

    @Override
    public void request(long count) {
        demand.addAndGet(count);
        drain(WITHOUT_LIMIT);
    }

    @Override
    public void cancel() {
        close();
        listener.onClosed();
    }

    private boolean hasPendingBytes() {
        return waitingBytes() > 0;
    }

    private void runOnExecutor(Runnable work) {
        try {
            executor.execute(work);
        } catch (RejectedExecutionException e) {
            close(); // the transport is being closed
        }
    }

    private void drain(int maxBuffers) {
        if (calls.getAndIncrement() == 0) {
            work(maxBuffers, 1);
        }
    }

    /** For the one thread that has raised {@code calls} from 0, or took over from it. */
    private void work(int maxBuffers, int callsSeen) {
        int buffersLeft = maxBuffers;
        int seen = callsSeen;
        do {
            while (demand.get() > 0 && !closed.get()) {
                if (buffersLeft <= 0 && (hasPendingBytes() || encoder.remainingBytes() > 0)) {
                    runOnExecutor(() -> work(WITHOUT_LIMIT, calls.get()));
                    return;
                }
                ByteBuffer buffer = nextBuffer();
                if (buffer == null) {
                    break;
                }
                buffersLeft--;
                demand.decrementAndGet();
                publish(buffer);
            }
            if (finishing && encoder.remainingBytes() == 0 && closed.compareAndSet(false, true)) {
                complete();
            }
            seen = calls.addAndGet(-seen);
        } while (seen != 0);
    }

    private void complete() {
        Flow.Subscriber<? super ByteBuffer> client = subscriber.get();
        if (client != null) {
            client.onComplete();
        }
    }

    private void publish(ByteBuffer buffer) {
        counters.sent(framesBegun, buffer.remaining());
        framesBegun = 0;
        // There is demand, so there is a subscriber.
        Flow.Subscriber<? super ByteBuffer> client = Objects.requireNonNull(subscriber.get(), "subscriber");
        try {
            client.onNext(buffer);
        } catch (RuntimeException e) {
            cancel(); // never reaches whoever sends: for him it is a lost connection
        }
    }

    /** What waits, as far as it fits into a buffer; null if there is nothing to send. */
    private @Nullable ByteBuffer nextBuffer() {
        synchronized (queue) {
            boolean takesNewFrames = !finishing;
            long bytes = encoder.remainingBytes() + (takesNewFrames ? waitingBytes() : 0);
            if (bytes == 0) {
                return null;
            }
            ByteBuffer out = buffers.next(bytes);
            boolean complete = encoder.remainingBytes() == 0 || encoder.writeRest(out);
            if (complete && takesNewFrames && writeKeepAlive(out)) {
                while (writeNext(out)) {}
            }
            encoder.finishRun(out);
            return out.flip();
        }
    }

    private long waitingBytes() {
        ByteBuffer pending = keepAlive.get();
        return queue.bytes() + (pending == null ? 0 : pending.remaining() + WireFrame.OVERHEAD_BYTES);
    }

    /** Returns false if it did not fit. */
    private boolean writeKeepAlive(ByteBuffer out) {
        ByteBuffer pending = keepAlive.getAndSet(null);
        return pending == null || encoder.write(FrameType.KEEP_ALIVE, 0, List.of(pending), pending.remaining(), out);
    }

    /** Returns false if there was no frame, or not all of it fitted. */
    private boolean writeNext(ByteBuffer out) {
        Frame frame = queue.poll();
        if (frame == null) {
            return false;
        }
        framesBegun++;
        return encoder.write(FrameType.of(frame.lane()), frame.group(), frame.parts(), frame.sizeBytes(), out);
    }
}
