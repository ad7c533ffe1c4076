package io.balsa.raft.cli.admin;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.Output;
import io.balsa.raft.cli.common.ProgressOption;
import io.balsa.raft.cli.common.Subcommand;
import io.balsa.raft.cli.common.Survey;
import io.balsa.raft.remote.admin.AdminClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code balsa members}: lists the membership, preferring the leader's view. */
@Command(
        name = "members",
        description = "Lists the members. Replication progress is shown if the leader answers. Exits"
                + " with 1 if no server answers.")
public final class MembersCommand extends Subcommand {

    private static final String FORMAT = "%4s  %-28s %-13s %-8s %8s %9s %12s";

    @Mixin
    private final ClusterOptions options = new ClusterOptions();

    @Option(names = "--json", description = "Print the server's JSON response.")
    private boolean json;

    @Override
    public Integer call() throws CommandFailure {
        Survey survey = options.survey(AdminClient::members);
        JsonNode members = Reports.freshest(survey)
                .flatMap(Survey.Response::report)
                .orElseThrow(() -> new CommandFailure("no server answers: "
                        + survey.responses().stream()
                                .map(Survey.Response::error)
                                .toList()));
        List<String> lines = new ArrayList<>();
        lines.add("membership at index " + members.path("index").asString()
                + (members.path("joint").asBoolean(false) ? ", changing" : "") + ", reported by node "
                + members.path("id").asString()
                + (Reports.leads(members) ? ", the leader" : ", not the leader, so replication progress is unknown"));
        lines.add(
                String.format(Locale.ROOT, FORMAT, "id", "address", "role", "state", "priority", "lag", "last heard"));
        for (JsonNode member : members.path("members")) {
            JsonNode own = survey.reports().stream() // only a learner itself knows whether it is a witness
                    .filter(report -> report.path("id").equals(member.path("id")))
                    .findFirst()
                    .orElse(member);
            lines.add(line(member) + Reports.suffix(own));
        }
        GroupZeroWarning.print(options, new Output(spec, json, new ProgressOption()), members, lines);
        Reports.caveat(members).ifPresent(this::warn);
        return ExitCode.OK;
    }

    private static String line(JsonNode member) {
        JsonNode heard = member.path("lastContactMillis");
        return String.format(
                Locale.ROOT,
                FORMAT,
                member.path("id").asString(),
                member.path("address").asString(),
                member.path("role").asString(),
                member.path("standing").asString(),
                member.path("priority").asString(),
                member.path("lag").isNull() ? "-" : member.path("lag").asString(),
                heard.isNull() ? "-" : heard.asString() + " ms ago");
    }
}
