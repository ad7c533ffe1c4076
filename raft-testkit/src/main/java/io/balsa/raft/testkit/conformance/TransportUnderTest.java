package io.balsa.raft.testkit.conformance;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.Transport;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Connects {@link TransportConformance} to a transport implementation on a fault-free network. Used by one thread. */
public interface TransportUnderTest {

    /** Creates a transport, neither bound nor started, for node 1, 2 or 3. The suite closes it. */
    Transport create(NodeId node);

    /** The address of a started transport. It may differ from that of an earlier transport of the same node. */
    String addressOf(NodeId node, Transport transport);

    /** Lets a little time pass while the suite waits for a condition. A simulated network runs its events here. */
    default void idle() {
        LockSupport.parkNanos(1_000_000);
    }

    /** How long the suite waits for a condition before it fails. */
    default Duration timeout() {
        return Duration.ofSeconds(20);
    }

    /**
     * Whether the frames of one lane arrive in order. A transport should keep the order; returning false skips that
     * check.
     */
    default boolean keepsOrder() {
        return true;
    }
}
