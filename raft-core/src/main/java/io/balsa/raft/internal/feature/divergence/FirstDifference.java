package io.balsa.raft.internal.feature.divergence;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.state.IndexRange;

/**
 * Where a server's results began to differ from the majority's.
 *
 * @param server the diverged server
 * @param indexes a range that contains the first entry with a different result. It is a single index if both servers
 *     still have their hashes since the last checkpoint at which they agreed
 */
public record FirstDifference(NodeId server, IndexRange indexes) {}
