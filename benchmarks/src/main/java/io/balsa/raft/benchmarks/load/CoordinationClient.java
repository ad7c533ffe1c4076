package io.balsa.raft.benchmarks.load;

import java.util.function.Consumer;

/** One client of a coordination service, with its own session. Its methods block, and throw {@link IllegalStateException} if they fail. */
public interface CoordinationClient extends AutoCloseable {

    /**
     * A lock that is held.
     *
     * @param token grows from one holder to the next
     * @param release the action to run on the thread that acquired the lock
     */
    record Held(long token, Runnable release) {}

    /** Waits for the one lock that all clients contend for. */
    Held lock();

    /** Writes the one key that clients watch, and waits for the acknowledgement. */
    void write(String value);

    /** Reports the key's current and later values. Returns the action that ends the watch. */
    Runnable watch(Consumer<String> onValue);

    @Override
    void close();
}
