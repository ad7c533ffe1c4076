package io.balsa.raft.transport.http.inbound;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.Transport.Receiver;
import io.balsa.raft.transport.http.wire.FrameException;
import io.balsa.raft.transport.http.wire.FrameReader;
import io.balsa.raft.transport.http.wire.FrameType;
import io.balsa.raft.transport.http.wire.Hello;
import io.balsa.raft.transport.http.wire.KeepAlive;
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
 * A stream that a peer has opened to us, and the thread that reads it.
 *
 * <p>Any thread may {@link #end} it. Whoever does knows afterwards that nothing of this stream is delivered any more, so
 * that the next stream of the same peer cannot be mixed with it.
 */
final class InboundStream {

    

    /** When the last keep-alive was sent, by the peer's clock, and when it came, by ours. */
    private record Echo(long sentNanos, long receivedNanos) {}

    /** Longer than a receiver that keeps its word ever needs for a frame. */
    private static final long MAX_DELIVERY_MILLIS = 200;

    private final Hello hello;
    private final long session;
    private final BooleanSupplier authorized;
    private final Thread reader = Thread.currentThread();
    private final ReentrantLock delivering = new ReentrantLock();
    private boolean finished;
    private long unreportedBytes; // of the reader, since it last told
    private volatile boolean ended;
    private volatile long lastActivityNanos = System.nanoTime();
    private volatile Echo echo = new Echo(0, 0);

    /**
     * For the calling thread to {@link #read}.
     *
     * @param authorized whether whoever has opened it may still do so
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

    /** What to tell the peer of this stream. */
    KeepAlive.Ack ack() {
        Echo last = echo;
        return new KeepAlive.Ack(session, last.sentNanos, System.nanoTime() - last.receivedNanos);
    }

    /** When the last bytes came, whatever they were: a large frame may take long to be complete. */
    long lastActivityNanos() {
        return lastActivityNanos;
    }

    void resetSilence() {
        lastActivityNanos = System.nanoTime();
    }

    /**
     * Reads until the stream ends, or is ended, or something comes that is no frame.
     *
     * @throws IOException unless the stream ended between two runs of frames
     */
    void read(InputStream body, int maxFrameBytes, StreamListener listener, Receiver receiver) throws IOException {
        FrameReader frames = new FrameReader(new CountingInputStream(body), maxFrameBytes);
        try {
            for (WireFrame next = frames.next(); next != null; next = frames.next()) {
                deliver(next, frames, listener, receiver);
            }
        } finally {
            finish();
        }
    }

    /** This frame, and those behind it that are here already: a lock for each would cost as much as all the rest. */
    private void deliver(WireFrame first, FrameReader frames, StreamListener listener, Receiver receiver) throws IOException {
        int count = 0;
        delivering.lock();
        try {
            for (WireFrame next = first; next != null; next = frames.nextBuffered()) {
                if (ended) {
                    throw new IOException("the stream was ended by this server");
                }
                deliver(next, listener, receiver);
                count += next.type() == FrameType.KEEP_ALIVE ? 0 : 1;
            }
        } finally {
            delivering.unlock();
            listener.onFrames(peer(), count, unreportedBytes);
            unreportedBytes = 0;
        }
    }

    private void deliver(WireFrame frame, StreamListener listener, Receiver receiver) throws FrameException {
        if (!frame.type().fits(hello.kind())) {
            throw new FrameException("a " + frame.type() + " frame came on the " + hello.kind() + " stream");
        }
        if (frame.type() == FrameType.KEEP_ALIVE) {
            KeepAlive keepAlive = KeepAlive.decode(ByteBuffer.wrap(frame.payload()));
            echo = new Echo(keepAlive.sentNanos(), System.nanoTime());
            listener.onKeepAlive(peer(), keepAlive);
        } else {
            receiver.onFrame(peer(), frame.group(), ByteBuffer.wrap(frame.payload()));
        }
    }

    private void finish() {
        delivering.lock();
        try {
            finished = true;
            // Whoever wanted to interrupt this stream has done so by now; the next request of this thread is not meant.
            Thread.interrupted();
        } finally {
            delivering.unlock();
        }
    }

    /** Whether we have ended it, and not the peer. */
    boolean isEnded() {
        return ended;
    }

    /** Lets nothing more be delivered, but for what is being delivered just now. */
    void stopDelivery() {
        ended = true;
    }

    /** Ends the stream. The reader is interrupted, which closes the connection, but never while the receiver is at work. */
    void end() {
        ended = true;
        boolean locked = false;
        try {
            locked = delivering.tryLock(MAX_DELIVERY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        try {
            if (!finished) {
                reader.interrupt();
            }
        } finally {
            if (locked) {
                delivering.unlock();
            }
        }
    }

    /** Notes when bytes come, and how many. */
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
