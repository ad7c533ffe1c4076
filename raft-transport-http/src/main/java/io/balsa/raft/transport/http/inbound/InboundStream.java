package io.balsa.raft.transport.http.inbound;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Transport.Receiver;
import io.balsa.raft.transport.http.wire.FrameException;
import io.balsa.raft.transport.http.wire.FrameReader;
import io.balsa.raft.transport.http.wire.FrameType;
import io.balsa.raft.transport.http.wire.Hello;
import io.balsa.raft.transport.http.wire.KeepAlive;
import io.balsa.raft.transport.http.wire.StreamKind;
import io.balsa.raft.transport.http.wire.StreamListener;
import io.balsa.raft.transport.http.wire.WireFrame;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * A stream that a peer has opened to this node, and the thread that reads it.
 *
 * <p>Any thread may call {@link #end}. Afterwards the stream delivers no more frames, so they cannot interleave with
 * those of the peer's next stream.
 */
final class InboundStream {

    /** The last keep-alive's send time on the peer's clock, and its arrival time on this node's clock. */
    private record LastKeepAlive(long sentNanos, long receivedNanos) {}

    /**
     * How long {@link #end} waits for a delivery. Only a receiver that blocks, in violation of its contract, takes
     * longer.
     */
    private static final long MAX_DELIVERY_MILLIS = 200;

    private final Hello hello;
    private final long session;
    private final BooleanSupplier authorized;
    private final Thread reader = Thread.currentThread();
    private final ReentrantLock deliveryLock = new ReentrantLock();
    private boolean readReturned;
    private long unreportedBytes; // used only by the reader thread
    private volatile boolean ended;
    private volatile long lastActivityNanos = System.nanoTime();
    private volatile LastKeepAlive lastKeepAlive = new LastKeepAlive(0, 0);

    /**
     * Creates a stream that the calling thread must {@link #read}. {@code authorized} rechecks the peer's credentials.
     */
    InboundStream(Hello hello, long session, BooleanSupplier authorized) {
        this.hello = hello;
        this.session = session;
        this.authorized = authorized;
    }

    Hello hello() {
        return hello;
    }

    NodeId peer() {
        return hello.sender().node();
    }

    long session() {
        return session;
    }

    boolean isAuthorized() {
        return authorized.getAsBoolean();
    }

    /** The acknowledgement of this stream, for the next keep-alive to the peer. */
    KeepAlive.Ack ack() {
        LastKeepAlive last = lastKeepAlive;
        return new KeepAlive.Ack(session, last.sentNanos, System.nanoTime() - last.receivedNanos);
    }

    /** When bytes last arrived. Partial frames count, because a large frame may take long to arrive. */
    long lastActivityNanos() {
        return lastActivityNanos;
    }

    void restartSilenceTimer() {
        lastActivityNanos = System.nanoTime();
    }

    /**
     * Delivers frames until either side ends the stream.
     *
     * @throws IOException if the stream ends in any other way than by the peer closing it between two
     *     {@linkplain WireFrame runs of frames}
     */
    void read(InputStream body, int maxFrameBytes, StreamListener listener, Receiver receiver) throws IOException {
        int limit = hello.kind() == StreamKind.MAIN ? maxFrameBytes : Math.min(maxFrameBytes, Frame.MAX_BYTES);
        FrameReader frames = new FrameReader(new CountingInputStream(body), limit);
        try {
            for (WireFrame next = frames.next(); next != null; next = frames.next()) {
                deliver(next, frames, listener, receiver);
            }
        } finally {
            onReadReturned();
        }
    }

    /** Delivers this frame and all buffered ones under one lock; locking for each would double the cost. */
    private void deliver(WireFrame first, FrameReader frames, StreamListener listener, Receiver receiver)
            throws IOException {
        int count = 0;
        deliveryLock.lock();
        try {
            for (WireFrame next = first; next != null; next = frames.nextBuffered()) {
                if (ended) {
                    throw new IOException("the stream was ended by this server");
                }
                deliver(next, listener, receiver);
                count += next.type() == FrameType.KEEP_ALIVE ? 0 : 1;
            }
        } finally {
            deliveryLock.unlock();
            listener.onFrames(peer(), count, unreportedBytes);
            unreportedBytes = 0;
        }
    }

    private void deliver(WireFrame frame, StreamListener listener, Receiver receiver) throws FrameException {
        if (!frame.type().isAllowedOn(hello.kind())) {
            throw new FrameException("a " + frame.type() + " frame came on the " + hello.kind() + " stream");
        }
        if (frame.type() == FrameType.KEEP_ALIVE) {
            KeepAlive keepAlive = KeepAlive.decode(ByteBuffer.wrap(frame.payload()));
            lastKeepAlive = new LastKeepAlive(keepAlive.sentNanos(), System.nanoTime());
            listener.onKeepAlive(peer(), keepAlive);
        } else {
            receiver.onFrame(peer(), frame.group(), ByteBuffer.wrap(frame.payload()));
        }
    }

    private void onReadReturned() {
        deliveryLock.lock();
        try {
            readReturned = true;
            // Clear an interrupt from end(), so that it does not hit this thread's next request.
            Thread.interrupted();
        } finally {
            deliveryLock.unlock();
        }
    }

    /** Whether this node, rather than the peer, ended the stream. */
    boolean wasEndedLocally() {
        return ended;
    }

    /** Stops delivery after the current frame, without waiting for it. */
    void stopDelivery() {
        ended = true;
    }

    /** Waits for the current delivery, then interrupts the reader thread, which closes the connection. */
    void end() {
        ended = true;
        boolean locked = false;
        try {
            locked = deliveryLock.tryLock(MAX_DELIVERY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        try {
            if (!readReturned) {
                reader.interrupt();
            }
        } finally {
            if (locked) {
                deliveryLock.unlock();
            }
        }
    }

    /** Records when bytes arrive, and how many. */
    private final class CountingInputStream extends FilterInputStream {

        CountingInputStream(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = super.read(bytes, offset, length);
            lastActivityNanos = System.nanoTime();
            unreportedBytes += Math.max(count, 0);
            return count;
        }
    }
}
