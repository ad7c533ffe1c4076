package io.balsa.raft;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import java.util.List;
import java.util.Map;

/**
 * The addresses at which nodes serve clients. Nodes exchange them over the transport; they are neither replicated nor
 * stored. An endpoint of {@code raft-remote} announces its address by itself. Thread-safe and non-blocking.
 */
public interface ClientAddresses {

    /**
     * Sends this node's client address to the current members, if the node is running. Delivery is best effort, so
     * repeat the call about once a second. A learner sends its address only to the voters. With each call, it also asks them
     * for the addresses of a few other learners.
     *
     * @throws IllegalArgumentException if the address is blank or exceeds {@link Member#MAX_ADDRESS_LENGTH} bytes
     */
    void announce(String address);

    /**
     * Reports the background tasks that keep failing in the server at this client address, such as the renewal of its certificate.
     * The health of this node or host shows each sentence as {@link RaftHealth.Kind#TASK_FAILING}, until the next call for the
     * address. Nothing is sent to other nodes. The default ignores the report.
     */
    default void reportFailingTasks(String address, List<String> sentences) {}

    /**
     * Like {@link #reportFailingTasks}, for the limits that the server at this client address has reached. Health shows each
     * sentence as {@link RaftHealth.Kind#OVERLOADED}.
     */
    default void reportOverload(String address, List<String> sentences) {}

    /** The last announced address of each node, including this one, ordered by id. Former members drop out. */
    Map<NodeId, String> known();
}
