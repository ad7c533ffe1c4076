package io.balsa.raft.remote.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * A socket that reads and writes through a few direct buffers, which all endpoints and clients share (ADR 188). Given a heap buffer, the JDK
 * would copy all of it into a direct one, which the calling thread then keeps.
 *
 * <p>A thread holds a shared buffer for one system call on a non-blocking channel, so no slow peer can keep it. It must not call Jetty
 * meanwhile, whose callbacks could wait for a second buffer.
 */
public class StagingEndPoint extends SocketChannelEndPoint {

    private static final int BUFFER_BYTES = 64 << 10;
    private static final int MAX_BUFFERS = 32;

    private static final OutOfMemoryLog OUT_OF_MEMORY = new OutOfMemoryLog();
    private static final Semaphore PERMITS = new Semaphore(MAX_BUFFERS);

    /** Allocated on demand, so the permits bound them. The one that was used last comes first, because the CPU still caches it. */
    private static final Deque<ByteBuffer> IDLE = new ConcurrentLinkedDeque<>();

    public StagingEndPoint(SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
        super(channel, selector, key, scheduler);
    }

    @Override
    public int fill(ByteBuffer buffer) throws IOException {
        if (isInputShutdown()) {
            return -1;
        }
        int count = readInto(buffer);
        if (count > 0) {
            notIdle();
        } else if (count < 0) {
            shutdownInput();
        }
        return count;
    }

    private int readInto(ByteBuffer buffer) {
        ByteBuffer staging = borrow();
        int start = BufferUtil.flipToFill(buffer);
        try {
            int count = getChannel().read(staging.limit(Math.min(BUFFER_BYTES, buffer.remaining())));
            buffer.put(staging.flip());
            return count;
        } catch (IOException _) {
            return -1; // as in Jetty, a reset ends the input
        } finally {
            BufferUtil.flipToFlush(buffer, start);
            giveBack(staging);
        }
    }

    @Override
    public boolean flush(ByteBuffer... buffers) throws IOException {
        for (long left = BufferUtil.remaining(buffers); left > 0; ) {
            int count = writeFrom(buffers);
            if (count > 0) {
                notIdle();
            }
            if (count < Math.min(left, BUFFER_BYTES)) {
                return false; // the socket is full
            }
            left -= count;
        }
        return true;
    }

    private int writeFrom(ByteBuffer[] buffers) throws EofException {
        ByteBuffer staging = borrow();
        try {
            for (ByteBuffer buffer : buffers) {
                int length = Math.min(buffer.remaining(), staging.remaining());
                staging.put(staging.position(), buffer, buffer.position(), length);
                staging.position(staging.position() + length);
            }
            int count = getChannel().write(staging.flip());
            for (int i = 0, left = count; left > 0; i++) {
                int length = Math.min(buffers[i].remaining(), left);
                buffers[i].position(buffers[i].position() + length);
                left -= length;
            }
            return count;
        } catch (IOException e) {
            throw new EofException(e);
        } finally {
            giveBack(staging);
        }
    }

    private static ByteBuffer borrow() {
        PERMITS.acquireUninterruptibly();
        try {
            ByteBuffer idle = IDLE.pollFirst();
            return idle == null ? ByteBuffer.allocateDirect(BUFFER_BYTES) : idle.clear();
        } catch (OutOfMemoryError e) {
            PERMITS.release();
            OUT_OF_MEMORY.report(e); // Jetty takes any failure of a socket for a lost connection
            throw e;
        }
    }

    private static void giveBack(ByteBuffer staging) {
        try {
            IDLE.addFirst(staging);
        } finally {
            PERMITS.release(); // also on a full heap
        }
    }
}
