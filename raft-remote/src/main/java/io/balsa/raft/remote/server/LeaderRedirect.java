package io.balsa.raft.remote.server;

import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.admin.AddressBook;
import io.balsa.raft.remote.admin.json.ClusterIdentity;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Route;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpURI;

/**
 * Redirects a request to the same path on the leader. A witness does not know the application's routes, and their clients would take a 404
 * as the final answer. Works only on the endpoint's own listener, which keeps the undecoded path. A request that would not
 * arrive unchanged is refused.
 */
public record LeaderRedirect(RaftNode node) implements Route.Handler {

    @Override
    public Response handle(Request request) {
        if ((request.path() + "/").startsWith("/host/")) { // by this 404, the tools tell a node from a host
            return Response.error(404, "no such route: " + request.path());
        }
        HttpURI uri = ((JettyExchange) request.exchange()).request().getHttpURI();
        String target = uri.getPathQuery();
        // A header cannot carry other characters, and a client that follows it would drop a fragment and resolve dot
        // segments.
        if (uri.getFragment() != null || !target.chars().allMatch(character -> character > ' ' && character <= '~')) {
            return Response.error(400, "the URL is malformed: percent-encode '#' and all but printable ASCII");
        }
        if (Stream.of(uri.getPath().split("/", -1)).anyMatch(segment -> segment.equals(".") || segment.equals(".."))) {
            return Response.error(400, "the URL is malformed: percent-encode a segment that is '.' or '..'");
        }
        AddressBook addresses =
                id -> Optional.ofNullable(node.clientAddresses().known().get(id));
        NotLeaderException notLeader = new NotLeaderException(node.status().leader());
        return ClusterIdentity.mark(addresses.toLeader(node.identity().node(), notLeader, target), node);
    }
}
