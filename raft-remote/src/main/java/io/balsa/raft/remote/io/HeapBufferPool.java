package io.balsa.raft.remote.io;

import org.eclipse.jetty.io.ArrayByteBufferPool;
import org.eclipse.jetty.io.RetainableByteBuffer;

/**
 * A pool that gives Jetty heap buffers even where it asks for direct ones. A connection holds its buffers while it waits for the other
 * side, and Jetty limits only the idle ones. Use it with {@link StagingEndPoint}. Thread-safe.
 */
public final class HeapBufferPool extends ArrayByteBufferPool {

    private static final int MAX_IDLE_BYTES = 4 << 20;

    public HeapBufferPool() {
        super(0, -1, -1, -1, MAX_IDLE_BYTES, MAX_IDLE_BYTES);
    }

    @Override
    public RetainableByteBuffer.Mutable acquire(int size, boolean direct) {
        return super.acquire(size, /* direct= */ false);
    }
}
