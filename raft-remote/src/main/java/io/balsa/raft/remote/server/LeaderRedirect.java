package io.balsa.raft.remote.server;

import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.admin.AddressBook;
import io.balsa.raft.remote.admin.json.ClusterIdentity;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Route;
import java.util.Optional;

/**
 * Redirects a request to the same path on the leader. A witness does not know the application's routes, and their clients would take a 404
 * as the final answer. Works only on the endpoint's own listener, which keeps the undecoded path.
 */
public record LeaderRedirect(RaftNode node) implements Route.Handler {

    @Override
    public Response handle(Request request) {
        if ((request.path() + "/").startsWith("/host/")) { // by this 404, the tools tell a node from a host
            return Response.error(404, "no such route: " + request.path());
        }
        AddressBook addresses =
                id -> Optional.ofNullable(node.clientAddresses().known().get(id));
        String target =
                ((JettyExchange) request.exchange()).request().getHttpURI().getPathQuery();
        NotLeaderException notLeader = new NotLeaderException(node.status().leader());
        return ClusterIdentity.mark(addresses.toLeader(node.identity().node(), notLeader, target), node);
    }
}
