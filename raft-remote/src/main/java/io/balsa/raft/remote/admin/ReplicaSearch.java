package io.balsa.raft.remote.admin;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.remote.admin.json.ClusterIdentity;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** One search for the hosts of a group, from the seeds through the endpoints that each host knows. */
final class ReplicaSearch {

    private final ClusterHttpClient http;
    private final int group;
    private final List<URI> servers;
    private final Map<Long, URI> replicas = new LinkedHashMap<>();
    private final SortedSet<Long> hosts = new TreeSet<>();
    private final SortedSet<Long> deletedFrom = new TreeSet<>();
    private final List<String> silent = new ArrayList<>();
    private final Map<URI, ClusterIdentity> expected = new HashMap<>();

    ReplicaSearch(ClusterHttpClient http, int group) {
        this.http = http.withShortTimeout();
        this.group = group;
        this.servers = new ArrayList<>(http.servers());
    }

    List<URI> run() {
        for (int i = 0; i < servers.size(); i++) { // each response may name further hosts
            ask(servers.get(i));
        }
        if (hosts.isEmpty() || !replicas.isEmpty()) {
            return List.copyOf(replicas.values());
        }
        String unasked = silent.isEmpty() ? "" : "; no report from " + silent;
        throw deletedFrom.isEmpty()
                ? new HttpCallException(404, "", "group " + group + " has no replica on hosts " + hosts + unasked)
                : new HttpCallException(410, "", "group " + group + " was deleted from hosts " + deletedFrom + unasked);
    }

    private void ask(URI server) {
        JsonNode replica;
        try {
            replica = new HostClient(http, server).group(group);
        } catch (HttpCallException _) {
            silent.add(server.toString());
            return;
        }
        ClusterIdentity identity = ClusterIdentity.in(replica.path("identity"));
        Optional<String> difference = identity.differenceFrom(expected.getOrDefault(server, identity));
        if (difference.isPresent()) {
            silent.add(server + ", which " + difference.get());
            return;
        }
        long host = replica.path("host").asLong(0);
        String state = replica.path("state").asString("unknown");
        hosts.add(host);
        if (state.equals("deleted")) {
            deletedFrom.add(host);
        } else if (!state.equals("unknown")) {
            replicas.putIfAbsent(host, server);
        }
        for (JsonNode endpoint : replica.path("endpoints")) {
            ServerUrls.discovered(endpoint.asString(""), server)
                    .filter(address -> !servers.contains(address) && servers.size() < Membership.MAX_MEMBERS)
                    .ifPresent(address -> {
                        servers.add(address);
                        expected.put(address, identity);
                    });
        }
    }
}
