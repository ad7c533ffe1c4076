package io.balsa.raft.cli.admin;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.Hints;
import io.balsa.raft.cli.common.LevelText;
import io.balsa.raft.cli.common.PolicyReport;
import io.balsa.raft.cli.common.Printer;
import io.balsa.raft.cli.common.Subcommand;
import io.balsa.raft.cli.common.Survey;
import io.balsa.raft.remote.admin.AdminClient;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code balsa status}: prints each server's status. */
@Command(name = "status", description = "Shows each server's status. Exits with 1 if one does not answer.")
public final class StatusCommand extends Subcommand {

    private static final String FORMAT = "%-28s %4s  %-13s %6s %7s %9s %9s %9s %9s  %s";
    private static final String HOST_FORMAT = "%-28s %4s  %-9s %7s %8s %10s %11s %8s  %s";

    @Mixin
    private final ClusterOptions options = new ClusterOptions();

    @Option(names = "--json", description = "Print each server's status in a JSON array.")
    private boolean json;

    @Override
    public Integer call() {
        Survey survey = options.surveyHosts(AdminClient::status);
        List<Survey.Response> responses = survey.responses();
        Printer out = out();
        if (json) {
            out.printJson(responses.stream().map(StatusCommand::json).toList());
        } else if (responses.stream()
                .flatMap(response -> response.report().stream())
                .anyMatch(Survey::isOfHost)) {
            out.println(String.format(
                    Locale.ROOT,
                    HOST_FORMAT,
                    "host",
                    "id",
                    "state",
                    "groups",
                    "leaders",
                    "quiescent",
                    "leaderless",
                    "stopped",
                    "levels"));
            responses.forEach(this::print);
        } else {
            out.println(String.format(
                    Locale.ROOT,
                    FORMAT,
                    "server",
                    "id",
                    "role",
                    "term",
                    "leader",
                    "committed",
                    "applied",
                    "last",
                    "snapshot",
                    "levels"));
            responses.forEach(this::print);
            noteOutsiders(survey);
            PolicyReport.inForce(survey.reports()).ifPresent(policy -> {
                out.println(policy.summary());
                policy.pendingLines().forEach(line -> out.println("  " + line));
            });
        }
        if (!survey.reports().isEmpty() && survey.reports().stream().allMatch(StatusCommand::isUnstarted)) {
            warn("the servers that answered are empty and know no leader; " + Hints.NO_LEADER);
        }
        return responses.stream().allMatch(response -> response.report().isPresent()) ? ExitCode.OK : ExitCode.FAILED;
    }

    private static boolean isUnstarted(JsonNode stats) {
        return stats.path("leaderId").isNull() && stats.path("lastIndex").asLong(-1) == 0;
    }

    private void noteOutsiders(Survey survey) {
        for (JsonNode report : survey.reports()) {
            if (Reports.isOutsider(report, survey)) {
                out().println("node " + report.path("id")
                        + " is not a member, so its line does not describe the group");
            }
        }
    }

    private static Map<String, Object> json(Survey.Response response) {
        String server = response.server().toString();
        return response.report().isPresent()
                ? Map.of("server", server, "stats", response.report().get())
                : Map.of("server", server, "error", response.error());
    }

    private void print(Survey.Response response) {
        URI server = response.server();
        if (response.report().isEmpty()) {
            String reason = response.error().replace(server + " does not answer: ", "");
            out().println(
                            String.format(Locale.ROOT, "%-28s  ", server),
                            Ansi.Style.fg_red,
                            "does not answer",
                            ": " + reason);
            return;
        }
        JsonNode stats = response.report().get();
        if (Survey.isOfHost(stats)) {
            out().println(hostLine(server, stats));
            return;
        }
        String line = String.format(
                Locale.ROOT,
                FORMAT,
                server,
                stats.path("id").asString(),
                stats.path("role").asString(),
                stats.path("term").asString(),
                stats.path("leaderId").isNull() ? "-" : stats.path("leaderId").asString(),
                stats.path("commitIndex").asString(),
                stats.path("appliedIndex").asString(),
                stats.path("lastIndex").asString(),
                stats.path("snapshotIndex").asString(),
                LevelText.cell(stats) + Reports.suffix(stats));
        if (stats.path("role").asString().equals("leader")) {
            out().println("", Ansi.Style.fg_green, line, "");
        } else {
            out().println(line);
        }
    }

    private static String hostLine(URI server, JsonNode host) {
        JsonNode totals = host.path("totals");
        String running = totals.path("draining").asBoolean(false) ? "draining" : "running";
        return String.format(
                Locale.ROOT,
                HOST_FORMAT,
                server,
                host.path("id"),
                host.path("live").asBoolean(false) ? running : "stopped",
                totals.path("groups"),
                totals.path("leaders"),
                totals.path("quiescent"),
                totals.path("leaderless"),
                totals.path("stopped"),
                LevelText.cell(host));
    }
}
