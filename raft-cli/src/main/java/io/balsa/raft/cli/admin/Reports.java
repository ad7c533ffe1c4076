package io.balsa.raft.cli.admin;

import io.balsa.raft.cli.common.Survey;
import io.balsa.raft.cli.host.Replica;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Judges which replica's status, health or membership report describes its group. A removed replica may not know of its removal. */
final class Reports {

    private static final Comparator<JsonNode> FRESHNESS = Comparator.<JsonNode>comparingLong(
                    report -> knowsLeader(report) && isMember(report)
                            ? report.path("term").asLong(0)
                            : -1)
            .thenComparing(Reports::leads)
            .thenComparingLong(Survey::membershipIndex)
            .thenComparing(Reports::isMember);

    private Reports() {}

    /** The leader's response, or else the one with the latest membership. Empty if no server reported. */
    static Optional<Survey.Response> freshest(Survey survey) {
        return survey.responses().stream()
                .filter(response -> response.report().isPresent())
                .max(Comparator.comparing(response -> response.report().orElseThrow(), FRESHNESS));
    }

    /** Whether the freshest report of the survey lacks the server of this one. */
    static boolean isOutsider(JsonNode report, Survey survey) {
        return freshest(survey)
                .flatMap(Survey.Response::report)
                .filter(current ->
                        report.has("id") && excludes(current, report.path("id").asLong(0)))
                .isPresent();
    }

    /** Why this report may not describe the group, given what the other servers say. */
    static Optional<String> caveat(JsonNode report, Survey survey) {
        return isOutsider(report, survey)
                ? Optional.of("node " + report.path("id") + " is not a member, so its state may be outdated")
                : caveat(report);
    }

    /** Why this report may not describe the group as it is now. */
    static Optional<String> caveat(JsonNode report) {
        if (leads(report) || (isMember(report) && knowsLeader(report))) {
            return Optional.empty();
        }
        return Optional.of("node " + report.path("id")
                + (isMember(report) ? " knows no leader and may have been removed" : " is not a member")
                + ", so its state may be outdated");
    }

    /** What follows the columns in the line of a server or a member. */
    static String suffix(JsonNode reportOrMember) {
        return Replica.isWitness(reportOrMember) ? "  witness" : "";
    }

    static boolean leads(JsonNode report) {
        return report.path("role").asString("").equals("leader");
    }

    private static boolean knowsLeader(JsonNode report) {
        return report.path("leaderId").isNumber();
    }

    private static boolean isMember(JsonNode report) {
        return !excludes(report, report.path("id").asLong(0));
    }

    /** Whether the report lists the members, and this server is not one of them. */
    static boolean excludes(JsonNode report, long id) {
        return report.has("members")
                && report.path("members")
                        .valueStream()
                        .filter(member -> member.path("id").asLong(0) == id)
                        .allMatch(Reports::hasDeparted);
    }

    private static boolean hasDeparted(JsonNode member) {
        return Set.of("leaving", "left").contains(member.path("standing").asString(""))
                && !member.path("voter").asBoolean(false);
    }
}
