package io.balsa.raft.cli.verify;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.Survey;
import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Hosts;
import io.balsa.raft.cli.host.Replica;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpCallException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the replicas to compare: those of the group that {@code --group} names, or else those of every group on the servers. */
final class Discovery {

    private final List<Replica> replicas = new ArrayList<>();
    private final Map<Long, URI> addresses = new HashMap<>();
    private final List<String> errors = new ArrayList<>();
    private boolean listsHosts;

    Discovery(ClusterOptions options, AdminClient client) throws CommandFailure {
        Survey survey = options.surveyHosts((_, server) -> client.status(server));
        survey.requireOneCluster();
        for (Survey.Response response : survey.responses()) {
            if (response.report().isEmpty()) {
                errors.add(response.error());
            } else if (Survey.isOfHost(response.report().get())) {
                listsHosts = true;
                list(client, response.server());
            } else {
                add(
                        response.server(),
                        Replica.ofNode(options.group(), response.report().get()));
            }
        }
        if (replicas.isEmpty()) {
            throw new CommandFailure(errors.isEmpty() ? "the hosts have no groups" : String.join("; ", errors));
        }
    }

    private void list(AdminClient client, URI server) {
        try {
            Hosts.list(client.host(server)).forEach(replica -> add(server, replica));
        } catch (HttpCallException e) {
            if (e.isAccessDenied()) {
                throw e;
            }
            errors.add(String.valueOf(e.getMessage()));
        }
    }

    private void add(URI server, Replica replica) {
        replicas.add(replica);
        addresses.putIfAbsent(replica.host(), server);
    }

    List<Group> groups() {
        return GroupView.of(replicas).values().stream().map(this::group).toList();
    }

    private Group group(GroupView view) {
        SortedMap<Long, URI> servers = new TreeMap<>(addresses);
        servers.keySet().retainAll(view.replicas().keySet());
        SortedSet<Long> members = new TreeSet<>(view.current().memberIds());
        if (members.isEmpty()) { // no replica could be opened
            members.addAll(servers.keySet());
        }
        List<Long> witnesses = members.stream().filter(view::isWitness).toList();
        members.removeAll(witnesses);
        servers.keySet().retainAll(members);
        return new Group(view.group(), Math.max(view.current().commitIndex(), 0), members, servers, witnesses);
    }

    /** Why some servers gave no report. */
    List<String> errors() {
        return errors;
    }

    /** Whether {@link #groups} may be incomplete: all groups were requested, but a host did not list its groups. */
    boolean mayLackGroups() {
        return listsHosts && !errors.isEmpty();
    }
}
