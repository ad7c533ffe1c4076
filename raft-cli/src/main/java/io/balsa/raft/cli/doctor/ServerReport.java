package io.balsa.raft.cli.doctor;

import io.balsa.raft.cli.common.Survey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * The fields of a {@code /health} response that the doctor uses.
 *
 * @param leader whom it follows, or itself
 * @param voters ids of those who vote, as it has them in its log
 * @param problems what it finds wrong, by kind, without what {@link PolicyFindings} reports as a note
 * @param broken why it cannot send to another server, by that one's id
 * @param lags how many entries other servers lack; only a leader knows
 * @param host present if the report covers all groups of a host
 */
record ServerReport(
        long id,
        String cluster,
        boolean leads,
        OptionalLong leader,
        Set<Long> voters,
        Map<String, String> problems,
        Map<Long, BrokenLink> broken,
        Map<Long, Long> lags,
        Optional<Host> host) {

    /** The problems that do not explain why a server is not ready, and that the doctor diagnoses last. */
    static final Set<String> WHILE_SERVING = Set.of(
            "REPLICAS_DIFFER",
            "UNREADABLE_INDEX",
            "OVERLOADED",
            "VERSIONS_DIFFER",
            "COMMAND_SKIPPED",
            "LOSSY_VALUE",
            "TIMERS_STOPPED",
            "STATE_MACHINE_BUG",
            "REBUILDING",
            "WITNESS");

    private static final double NOTABLE_SECONDS = 0.1;
    private static final Pattern NOT_STARTED = Pattern.compile("(group [^:]*: )?the (node|host) was not started");

    /** What only a multi-group host reports. */
    record Host(boolean live) {}

    /**
     * A link that is down, or will be once it has to reconnect.
     *
     * @param neverWorked whether no connection to that address has ever been opened
     * @param connected whether a connection to a former address is still open
     */
    record BrokenLink(String reason, String address, boolean neverWorked, boolean connected) {}

    static ServerReport of(JsonNode json) {
        Set<Long> voters = new HashSet<>();
        Map<Long, Long> lags = new HashMap<>();
        for (JsonNode member : json.path("members")) {
            if (member.path("voter").asBoolean(false)) {
                voters.add(member.path("id").asLong());
            }
            if (member.path("lag").isNumber()) {
                lags.put(member.path("id").asLong(), member.path("lag").asLong());
            }
        }
        Map<Long, BrokenLink> broken = new TreeMap<>();
        for (JsonNode link : json.path("links")) {
            String problem = link.path("problem").asString("");
            boolean connected = link.path("state").asString("").equals("connected");
            if (!problem.isEmpty()) {
                broken.put(
                        link.path("peer").asLong(),
                        new BrokenLink(
                                problem,
                                link.path("address").asString("its address"),
                                connected || link.path("connections").asLong(1) == 0,
                                connected));
            }
        }
        JsonNode leader = json.path("leaderId");
        return new ServerReport(
                json.path("id").asLong(),
                json.path("cluster").asString(""),
                json.path("role").asString("").equals("leader"),
                leader.isNumber() ? OptionalLong.of(leader.asLong()) : OptionalLong.empty(),
                voters,
                problemsIn(json),
                broken,
                lags,
                Optional.of(json)
                        .filter(Survey::isOfHost)
                        .map(host -> new Host(host.path("live").asBoolean(false))));
    }

    /** A note on the server's lag and queueing, unless both are negligible. */
    static Optional<String> delaysIn(JsonNode json) {
        double lag = json.path("applyLagSeconds").asDouble(0);
        double delay = json.path("queueDelaySeconds").asDouble(0);
        return Math.max(lag, delay) < NOTABLE_SECONDS
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT,
                        "node %d has an apply lag of %.1f s and a queue delay of %.1f s",
                        json.path("id").asLong(),
                        lag,
                        delay));
    }

    private static Map<String, String> problemsIn(JsonNode json) {
        Map<String, String> problems = new TreeMap<>();
        for (JsonNode problem : json.path("problems")) {
            if (!PolicyFindings.isNote(json, problem)) {
                problems.merge(
                        problem.path("kind").asString(), sentenceOf(problem), (first, next) -> first + "; " + next);
            }
        }
        if (WHILE_SERVING.containsAll(problems.keySet()) && !json.path("ready").asBoolean(false)) {
            problems.put("NOT_READY", "it is not ready to serve");
        }
        return problems;
    }

    /** An empty server suggests a bootstrap, but it does not know what the other servers have. */
    private static String sentenceOf(JsonNode problem) {
        return problem.path("kind").asString("").equals("AWAITS_BOOTSTRAP")
                ? "a replica on this server is empty, and waits for a leader"
                : problem.path("sentence").asString();
    }

    /** Whether the start of the node or host has not ended. Every release reports that as {@code STOPPED}, in these words. */
    boolean isStarting() {
        return problem("STOPPED").filter(NOT_STARTED.asMatchPredicate()).isPresent();
    }

    /** The server's description of its problem of this kind; empty if it reports none. */
    Optional<String> problem(String kind) {
        return Optional.ofNullable(problems.get(kind));
    }
}
