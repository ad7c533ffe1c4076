package io.balsa.raft.remote.admin;

import io.balsa.raft.NotLeaderException;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.remote.http.Response;
import java.util.Optional;

/** Looks up the members' client addresses, and redirects clients to the leader. Thread-safe and non-blocking. */
@FunctionalInterface
public interface AddressBook {

    /** The base URL at which a node serves clients, without a trailing slash; empty if it is not known. */
    Optional<String> clientAddress(NodeId node);

    /** 307 to the same path and query on the leader, or 503. Either way the request had no effect. */
    default Response toLeader(NodeId self, NotLeaderException notLeader, String pathAndQuery) {
        return notLeader
                .leader()
                .filter(leader -> !leader.id().equals(self))
                .flatMap(leader -> clientAddress(leader.id()))
                .map(address ->
                        Response.error(307, "this server is not the leader").with("Location", address + pathAndQuery))
                .orElseGet(() -> Response.error(
                        503, "this server is not the leader and does not know the leader's client address"));
    }
}
