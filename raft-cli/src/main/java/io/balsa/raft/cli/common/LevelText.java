package io.balsa.raft.cli.common;

import io.balsa.raft.Levels;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Feature levels in the servers' reports and in tables. */
public final class LevelText {

    private LevelText() {}

    /** Reads an object with the fields {@code library} and {@code application}. */
    public static Levels read(JsonNode json) {
        return new Levels(json.path("library").asInt(), json.path("application").asInt());
    }

    /** A report's {@code levels} as {@code LIBRARY/APPLICATION}: one pair for a replica, or a list for a host. */
    public static String cell(JsonNode report) {
        JsonNode levels = report.path("levels");
        if (levels.isEmpty()) {
            return "-";
        }
        return levels.isArray()
                ? levels.valueStream().map(LevelText::pair).collect(Collectors.joining(","))
                : pair(levels);
    }

    private static String pair(JsonNode levels) {
        return levels.path("library") + "/" + levels.path("application");
    }
}
