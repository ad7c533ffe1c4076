package io.balsa.raft.testkit;

import io.balsa.raft.typed.ServiceChannel;
import java.time.Duration;

/**
 * A simulated client process: a channel to the cluster, a clock and a scheduler. Until the faults end, the process
 * pauses at random for up to six seconds. Its clock then runs on, while its tasks and replies wait.
 *
 * <p>The channel behaves like that of a remote client. It looks for a server, and repeats a command only if it was
 * certainly not applied. Requests and replies are delayed, reordered and lost. A request fails with a
 * {@link io.balsa.raft.RaftException} after five seconds, plus the wait of a watch, and a command may still be applied after that.
 */
public interface ClientProcess extends ServiceChannel {

    /**
     * The process's monotonic clock, with an arbitrary origin. The rates of any two simulated clocks differ by less
     * than the default {@link io.balsa.raft.RaftConfig#maxClockDrift}.
     */
    long nanoTime();

    /** Runs a task after a delay on the process's clock, or when a pause ends. If it throws, the seed fails. */
    void schedule(Duration delay, Runnable task);

    /** Ends the process, so that it runs no more tasks and receives no more replies. Its requests may still arrive. */
    void kill();
}
