package io.balsa.raft.remote.server;

import io.balsa.raft.ClientAddresses;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.remote.http.HttpProblem;
import java.util.List;
import java.util.Optional;

/** The Raft groups behind an endpoint. Thread-safe and non-blocking. */
public interface Groups {

    String cluster();

    NodeId self();

    Optional<RaftNode> find(int group);

    /** In ascending order. */
    List<Integer> ids();

    /** Shared by all groups. */
    ClientAddresses clientAddresses();

    /** Like {@link #find}, but throws an {@link HttpProblem} with status 404 (unknown), 410 (deleted) or 503 (not running). */
    default RaftNode node(int group) {
        return find(group).orElseThrow(() -> new HttpProblem(404, "node " + self().value() + " has no group " + group));
    }

    /** A single node, as group 0. */
    static Groups of(RaftNode node) {
        return new Groups() {
            @Override
            public String cluster() {
                return node.identity().cluster();
            }

            @Override
            public NodeId self() {
                return node.identity().node();
            }

            @Override
            public Optional<RaftNode> find(int group) {
                return group == 0 ? Optional.of(node) : Optional.empty();
            }

            @Override
            public List<Integer> ids() {
                return List.of(0);
            }

            @Override
            public ClientAddresses clientAddresses() {
                return node.clientAddresses();
            }
        };
    }
}
