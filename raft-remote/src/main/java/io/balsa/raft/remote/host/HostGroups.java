package io.balsa.raft.remote.host;

import io.balsa.raft.ClientAddresses;
import io.balsa.raft.GroupException;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.server.Groups;
import java.util.List;
import java.util.Optional;

/** The groups of a host, as an endpoint serves them. */
public record HostGroups(RaftHost host) implements Groups {

    @Override
    public String cluster() {
        return host.identity().cluster();
    }

    @Override
    public NodeId self() {
        return host.identity().node();
    }

    @Override
    public Optional<RaftNode> find(int group) {
        try {
            return Optional.of(host.group(group));
        } catch (GroupException | NodeStoppedException _) {
            return Optional.empty();
        }
    }

    @Override
    public RaftNode node(int group) {
        try {
            return host.group(group);
        } catch (GroupException e) {
            throw new HttpProblem(statusOf(e), String.valueOf(e.getMessage()));
        } catch (NodeStoppedException e) {
            throw new HttpProblem(503, String.valueOf(e.getMessage()));
        }
    }

    /** A host that is still opening its groups would list only some of them. No group has the id -1. */
    void requireStarted() {
        try {
            var _ = host.group(-1);
        } catch (GroupException _) {
            return;
        } catch (NodeStoppedException e) {
            boolean hasNotEnded = host.terminated().cancel(false); // cancels only this caller's future
            if (hasNotEnded) {
                throw new HttpProblem(503, String.valueOf(e.getMessage()));
            }
        }
    }

    static int statusOf(GroupException refusal) {
        return switch (refusal.reason()) {
            case UNKNOWN -> 404;
            case DELETED -> 410;
            case EXISTS, STILL_MEMBER -> 409;
            case FAILED, BUSY -> 503;
        };
    }

    @Override
    public List<Integer> ids() {
        requireStarted();
        return List.copyOf(host.groups());
    }

    @Override
    public ClientAddresses clientAddresses() {
        return host.clientAddresses();
    }
}
