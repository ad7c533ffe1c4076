package io.balsa.raft.benchmarks.transport;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A streaming request body that publishes all queued messages as one buffer. The flushing thread writes. */
final class MessagePublisher implements Flow.Publisher<ByteBuffer>, Flow.Subscription {

    /** The number of bytes that the library's transport sends at once. */
    static final int BUFFER_BYTES = 64 << 10;

    private final Queue<ByteBuffer> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong demand = new AtomicLong();
    private final AtomicInteger calls = new AtomicInteger();
    private volatile Flow.@Nullable Subscriber<? super ByteBuffer> client;

    // The client asks for a buffer when it begins to write the one before: then the one before that is free.
    private ByteBuffer next = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private ByteBuffer last = ByteBuffer.allocateDirect(BUFFER_BYTES);

    void send(ByteBuffer message) {
        waiting.add(message);
    }

    /** Writes what waits, unless the client is busy: then it will ask. */
    void flush() {
        if (demand.get() > 0 && !waiting.isEmpty()) {
            publish();
        }
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
        client = subscriber;
        subscriber.onSubscribe(this);
    }

    @Override
    public void request(long count) {
        demand.addAndGet(count);
        publish();
    }

    @Override
    public void cancel() {
        demand.set(0);
    }

    /** One thread at a time does the work, also for the threads that call meanwhile. */
    private void publish() {
        if (calls.getAndIncrement() > 0) {
            return;
        }
        Flow.Subscriber<? super ByteBuffer> asking =
                Objects.requireNonNull(client, "there is no demand without a client");
        int seen = 1;
        do {
            while (demand.get() > 0 && !waiting.isEmpty()) {
                demand.decrementAndGet();
                asking.onNext(nextBuffer());
            }
            seen = calls.addAndGet(-seen);
        } while (seen > 0);
    }

    private ByteBuffer nextBuffer() {
        ByteBuffer buffer = next;
        next = last;
        last = buffer;
        PlainWire.write(waiting, buffer.clear());
        return buffer.flip();
    }
}
