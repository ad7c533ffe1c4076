package io.balsa.raft.cli.admin;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.LevelText;
import io.balsa.raft.cli.common.Output;
import io.balsa.raft.remote.admin.json.AdminJson;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** How many groups run at which levels, and what their members support. */
final class LevelCensus {

    private record Count(int groups, int example) {}

    private final SortedMap<Levels, Count> active =
            new TreeMap<>(Comparator.comparingInt(Levels::library).thenComparingInt(Levels::application));
    // A host can declare different application levels for different groups.
    private final SortedMap<Long, Set<SupportedLevels>> supported = new TreeMap<>();
    private final SortedSet<Long> silent = new TreeSet<>();

    static SupportedLevels supportedIn(JsonNode member) {
        return new SupportedLevels(
                member.path("maxLibrary").asInt(),
                member.path("minApplication").asInt(),
                member.path("maxApplication").asInt());
    }

    /** Adds a response of {@code GET /admin/features}. */
    void add(int group, JsonNode features) {
        addGroup(group, LevelText.read(features.path("active")));
        for (JsonNode member : features.path("supported")) {
            supported
                    .computeIfAbsent(member.path("id").asLong(), _ -> new LinkedHashSet<>())
                    .add(supportedIn(member));
        }
        features.path("silent").forEach(id -> silent.add(id.asLong()));
    }

    void addGroup(int group, Levels levels) {
        active.merge(levels, new Count(1, group), (before, _) -> new Count(before.groups + 1, before.example));
    }

    void forgetGroups() {
        active.clear();
    }

    int highestLibrary() {
        return supported.values().stream()
                .flatMap(Set::stream)
                .mapToInt(SupportedLevels::maxLibrary)
                .max()
                .orElse(1);
    }

    /** The check of an early group cannot know that the hosts of a later one run a newer release. */
    void requireSupportOf(int library) throws CommandFailure {
        for (Map.Entry<Long, Set<SupportedLevels>> server : supported.entrySet()) {
            if (server.getValue().stream().anyMatch(range -> range.maxLibrary() < library)) {
                throw new CommandFailure("node " + server.getKey() + " does not support library level " + library
                        + ", so no group was changed");
            }
        }
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        active.forEach((levels, count) -> lines.add(Output.groups(count.groups) + " at " + levels
                + (active.size() > 1 ? ", such as group " + count.example : "")));
        supported.forEach((id, ranges) -> ranges.forEach(range -> lines.add("node " + id + " supports " + range)));
        silent.forEach(id -> lines.add("node " + id + " did not report for some groups: it is unreachable"));
        return lines;
    }

    Map<String, Object> json() {
        List<Map<String, Object>> counts = new ArrayList<>();
        active.forEach((levels, count) -> {
            Map<String, Object> one = AdminJson.levels(levels);
            one.put("groups", count.groups);
            one.put("example", count.example);
            counts.add(one);
        });
        List<Map<String, Object>> servers = new ArrayList<>();
        supported.forEach((id, ranges) -> ranges.forEach(range -> servers.add(AdminJson.supported(id, range))));
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("levels", counts);
        json.put("supported", servers);
        json.put("silent", silent);
        return json;
    }
}
