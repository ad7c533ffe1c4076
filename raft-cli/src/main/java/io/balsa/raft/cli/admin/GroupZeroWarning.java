package io.balsa.raft.cli.admin;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.Output;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HostClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Without {@code --group}, the single-group commands act on a host's group 0. An operator must not take that for the cluster. */
final class GroupZeroWarning {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private GroupZeroWarning() {}

    /** Prints a command's result. If that covers only group 0 of multi-group hosts, it names the group and warns. */
    static void print(ClusterOptions options, Output output, Object result, List<String> lines) {
        if (options.namesGroup() || !namesHosts(options)) {
            output.print(result, lines);
            return;
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("group", 0);
        StrictJson.readObject(StrictJson.write(result)).forEachEntry(json::put);
        List<String> named = new ArrayList<>(lines);
        named.set(0, "group 0: " + named.getFirst());
        output.print(json, named);
        output.warn("this covered only group 0, and none of the hosts' other groups; use --group N"
                + (output.command().findOption("--all-groups") == null ? "" : " or --all-groups"));
    }

    /** Whether the command named no group, and this server is a host that has more than group 0. */
    static boolean leavesOutGroups(ClusterOptions options, URI server) {
        return !options.namesGroup()
                && namesHosts(options)
                && !options.client()
                        .host(server)
                        .groups(HostClient.Filter.ALL, 1, 1)
                        .path("groups")
                        .isEmpty();
    }

    /** The first server that answers decides. */
    private static boolean namesHosts(ClusterOptions options) {
        AdminClient client = options.cappedClient(PROBE_TIMEOUT);
        for (URI server : options.servers()) {
            try {
                return client.host(server).group(0).has("host");
            } catch (HttpCallException e) {
                if (e.status() == 404 || e.isAccessDenied()) {
                    return false;
                }
            }
        }
        return false;
    }
}
