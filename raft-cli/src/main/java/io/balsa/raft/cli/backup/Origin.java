package io.balsa.raft.cli.backup;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Where and when a backup began: the first line of its manifest, and the marker of an incomplete one.
 *
 * @param ofHosts whether the cluster consists of hosts, and not of the nodes of a single group
 * @param local whether some group may have been exported without a quorum
 */
record Origin(String cluster, boolean ofHosts, boolean local, Instant started) {

    private static final String FORMAT = "balsa-backup";
    private static final int VERSION = 1;

    static Origin parse(String line) throws IOException {
        try {
            JsonNode json = StrictJson.readObject(line.getBytes(StandardCharsets.UTF_8));
            if (!StrictJson.text(json, "format").equals(FORMAT)) {
                throw new IOException("it does not describe a Balsa backup");
            }
            if (StrictJson.number(json, "version").orElse(0) != VERSION) {
                throw new IOException("it has version " + json.path("version") + ", which needs a later release");
            }
            return new Origin(
                    StrictJson.text(json, "cluster"),
                    StrictJson.text(json, "kind").equals("hosts"),
                    StrictJson.text(json, "consistency").equals("local"),
                    Instant.parse(StrictJson.text(json, "started")));
        } catch (IllegalArgumentException | DateTimeParseException e) {
            throw new IOException("its first line is corrupt", e);
        }
    }

    Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("format", FORMAT);
        json.put("version", VERSION);
        json.put("cluster", cluster);
        json.put("kind", ofHosts ? "hosts" : "standalone");
        json.put("consistency", local ? "local" : "linearizable");
        json.put("started", started.toString());
        return json;
    }

    /** The cluster name in a group's snapshots. */
    String nameOf(int group) {
        return ofHosts ? NodeIdentity.groupName(cluster, group) : cluster;
    }

    /** What the backup promises. */
    String guarantee() {
        return (local
                        ? "the backup began at " + started + " and may lack acknowledged writes, because of --local"
                        : "the backup holds every write acknowledged before " + started)
                + (ofHosts ? "; it is consistent within each group, but not across groups" : "");
    }
}
