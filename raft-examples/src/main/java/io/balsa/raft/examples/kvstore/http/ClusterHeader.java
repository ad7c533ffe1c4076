package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.remote.http.Exchange;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Response;

/**
 * The header {@code Balsa-Cluster: NAME/HISTORY}, which names the cluster that a request is meant for. A client copies the
 * header from a redirect, because an outdated leader address may lead to another cluster. An empty part matches any cluster.
 */
final class ClusterHeader {

    private static final String NAME = "Balsa-Cluster";

    private ClusterHeader() {}

    static Response addTo(Response redirect, RaftNode node) {
        return redirect.with(
                NAME, node.identity().cluster() + "/" + node.historyId().orElse(""));
    }

    /** Refuses the request with status 421 if its header names another cluster. */
    static void check(Exchange exchange, RaftNode node) {
        String[] parts = exchange.header(NAME).orElse("").split("/", 2);
        String name = parts[0];
        String ownName = node.identity().cluster();
        if (!name.isEmpty() && !ownName.equals(name) && !ownName.equals(NodeIdentity.groupName(name, 0))) {
            throw new HttpProblem(421, "this server belongs to cluster '" + ownName + "', not '" + name + "'");
        }
        if (parts.length < 2 || parts[1].isEmpty()) {
            return;
        }
        String ownHistory = node.historyId().orElse(parts[1]); // a joining node does not know its history yet
        if (!ownHistory.equals(parts[1])) {
            throw new HttpProblem(
                    421, "this server belongs to another cluster: its history is " + ownHistory + ", not " + parts[1]);
        }
    }
}
