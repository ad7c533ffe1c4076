package io.balsa.raft;

import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Function;

/**
 * A point-in-time view of a state machine's logical contents, which {@code balsa verify} hashes to compare replicas. It is
 * returned by {@link StateMachine#captureContents}.
 *
 * <p>One thread at a time uses it, while commands are being applied, so the view must not change. Several views may be open at
 * once. A view may outlive a restore or the state machine's close; it must then keep working or throw.
 */
@FunctionalInterface
public interface StateContents extends AutoCloseable {

    /**
     * Writes the contents. Called at most once; may be slow. Equal states must give equal bytes on every node, and in all
     * versions of the application that run together: sort what has no order, and leave out file layout and local data.
     *
     * @param parts starts the part with this name, such as a table, and returns its stream, which is valid until the next part
     *     starts and need not be buffered, flushed or closed. Differences are reported by part
     * @throws IOException if the state cannot be read, or a stream fails because the comparison was cancelled
     */
    void writeTo(Function<String, OutputStream> parts) throws IOException;

    /** Releases the view. Called once, whether or not it was written. */
    @Override
    default void close() {}
}
