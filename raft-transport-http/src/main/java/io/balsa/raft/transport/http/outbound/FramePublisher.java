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
 * The body of a stream's long-lived request: publishes queued frames whenever the HTTP client requests more. The client
 * requests one buffer at a time, so each buffer takes all queued frames, up to {@link SendBuffers#MAX_BYTES}.
 *
 * <p>Thread-safe. Only one thread at a time drains the queue. If other threads call meanwhile, that thread does their
 * work too.
 */
final class FramePublisher implements Flow.Publisher<ByteBuffer>, Flow.Subscription {

    /** Observes the stream. Called by any thread; must not block. */
    interface Listener {

        /** The connection is open, and frames can be sent. */
        void onOpen();

        /** The connection has ended or could not be opened. */
        void onClosed();
    }

    /** The subscription of a second subscriber, which is rejected at once. */
    private static final class NoSubscription implements Flow.Subscription {
        @Override
        public void request(long count) {}

        @Override
        public void cancel() {}
    }

    private static final int UNLIMITED = Integer.MAX_VALUE;

    /** How many buffers the flushing thread writes itself: waking another thread costs more than a second write. */
    private static final int MAX_BUFFERS_PER_FLUSH = 2;

    private final FrameQueue queue;
    private final SendBuffers buffers;
    private final LinkCounters counters;
    private final Executor executor;
    private final Listener listener;
    private final FrameEncoder encoder = new FrameEncoder();
    private final AtomicReference<@Nullable ByteBuffer> keepAlive = new AtomicReference<>();
    private final AtomicReference<Flow.@Nullable Subscriber<? super ByteBuffer>> subscriber = new AtomicReference<>();
    private final AtomicLong demand = new AtomicLong();
    private final AtomicInteger drainRequests = new AtomicInteger();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean ending;
    private int framesInBuffer; // in the buffer being filled; used only by the draining thread

    FramePublisher(FrameQueue queue, SendBuffers buffers, LinkCounters counters, Executor executor, Listener listener) {
        this.queue = queue;
        this.buffers = buffers;
        this.counters = counters;
        this.executor = executor;
        this.listener = listener;
    }

    /** Sends the queued frames. The calling thread writes up to two buffers, and the executor writes the rest. */
    void flush() {
        if (demand.get() == 0 || !hasPendingBytes()) {
            return; // the client's next request drains the queue
        }
        // A write by an interrupted thread would close the connection.
        if (Thread.currentThread().isInterrupted()) {
            runOnExecutor(() -> drain(UNLIMITED));
        } else {
            drain(MAX_BUFFERS_PER_FLUSH);
        }
    }

    /** Sends a keep-alive ahead of all queued frames, replacing one that is still unsent. */
    void keepAlive(ByteBuffer payload) {
        keepAlive.set(payload);
        flush();
    }

    /** Ends the stream after the current frame, and leaves the queue for the next stream. Does not wait. */
    void endAfterCurrentFrame() {
        ending = true;
        runOnExecutor(() -> drain(UNLIMITED));
    }

    /** Stops sending at once. */
    void close() {
        closed.set(true);
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> newSubscriber) {
        // The client may subscribe again to retry the request, but a stream cannot be replayed.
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
        drain(UNLIMITED);
    }

    @Override
    public void cancel() {
        close();
        listener.onClosed();
    }

    private boolean hasPendingBytes() {
        return pendingBytes() > 0;
    }

    private void runOnExecutor(Runnable work) {
        try {
            executor.execute(work);
        } catch (RejectedExecutionException _) {
            close(); // the transport is being closed
        }
    }

    private void drain(int maxBuffers) {
        if (drainRequests.getAndIncrement() == 0) {
            drainLoop(maxBuffers, 1);
        }
    }

    /**
     * The drain loop. Runs only on the thread that raised {@code drainRequests} from 0, or on the executor thread that
     * continues for it.
     */
    private void drainLoop(int maxBuffers, int requestsSeen) {
        int buffersLeft = maxBuffers;
        int seen = requestsSeen;
        do {
            while (demand.get() > 0 && !closed.get()) {
                if (buffersLeft <= 0 && (hasPendingBytes() || encoder.remainingBytes() > 0)) {
                    runOnExecutor(() -> drainLoop(UNLIMITED, drainRequests.get()));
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
            if (ending && encoder.remainingBytes() == 0 && closed.compareAndSet(false, true)) {
                signalEndOfBody();
            }
            seen = drainRequests.addAndGet(-seen);
        } while (seen != 0);
    }

    private void signalEndOfBody() {
        Flow.Subscriber<? super ByteBuffer> client = subscriber.get();
        if (client != null) {
            client.onComplete();
        }
    }

    private void publish(ByteBuffer buffer) {
        counters.onSent(framesInBuffer, buffer.remaining());
        framesInBuffer = 0;
        // There is demand, so there is a subscriber.
        Flow.Subscriber<? super ByteBuffer> client = Objects.requireNonNull(subscriber.get(), "subscriber");
        try {
            client.onNext(buffer);
        } catch (RuntimeException _) {
            cancel(); // the sender sees a lost connection, never an exception
        }
    }

    /** Fills a buffer with as much pending data as fits; returns null if there is none. */
    private @Nullable ByteBuffer nextBuffer() {
        synchronized (queue) {
            boolean takesNewFrames = !ending;
            long bytes = encoder.remainingBytes() + (takesNewFrames ? pendingBytes() : 0);
            if (bytes == 0) {
                return null;
            }
            ByteBuffer view = buffers.prefersViews() ? encoder.takeView(SendBuffers.MAX_ENCRYPTED_BYTES) : null;
            if (view != null) {
                return view;
            }
            ByteBuffer out = buffers.next(bytes);
            boolean frameComplete = encoder.remainingBytes() == 0 || encoder.writeRest(out);
            if (frameComplete && takesNewFrames && writeKeepAlive(out)) {
                while (writeNext(out)) {}
            }
            encoder.finishRunOfFrames(out);
            return out.flip();
        }
    }

    private long pendingBytes() {
        ByteBuffer pending = keepAlive.get();
        return queue.bytes() + (pending == null ? 0 : pending.remaining() + WireFrame.OVERHEAD_BYTES);
    }

    /** Returns false if the keep-alive did not fit. */
    private boolean writeKeepAlive(ByteBuffer out) {
        ByteBuffer pending = keepAlive.getAndSet(null);
        return pending == null || encoder.write(FrameType.KEEP_ALIVE, 0, List.of(pending), pending.remaining(), out);
    }

    /** Returns false if the queue is empty or the frame did not fit. */
    private boolean writeNext(ByteBuffer out) {
        Frame frame = queue.poll();
        if (frame == null) {
            return false;
        }
        framesInBuffer++;
        return encoder.write(FrameType.of(frame.lane()), frame.group(), frame.parts(), frame.sizeBytes(), out);
    }
}
