package io.balsa.raft.cli.doctor;

import io.balsa.raft.Outcome;
import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.Survey;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.io.PrintWriter;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code balsa doctor}: collects health reports and prints a diagnosis. */
@Command(
        name = "doctor",
        description = "Checks each server's health and diagnoses the cluster.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:every voter answered, and no server reports a problem",
            "1:a server refused the credentials",
            "10:no server answers",
            "11:the servers belong to different clusters",
            "12:no quorum of voters is running",
            "13:servers cannot reach each other",
            "14:a link works in one direction only",
            "15:a disk is full",
            "16:a disk is stalled",
            "17:a state machine has diverged",
            "18:a server lags far behind",
            "19:the cluster works, but a server is down",
            "20:no leader is elected",
            "21:not every voter was asked",
            "22:a server reports another problem",
            "23:a server holds data of another cluster with the same name"
        })
public final class DoctorCommand implements Callable<Integer> {

    @Mixin
    private final ClusterOptions options = new ClusterOptions();

    @Option(names = "--json", description = "Print the finding and each server's report as JSON.")
    private boolean json;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Override
    public Integer call() {
        List<ServerReport> reports = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        Map<String, Object> answers = new LinkedHashMap<>();
        for (Survey.Response response :
                options.surveyHosts(DoctorCommand::health).responses()) {
            String server = response.server().toString();
            if (response.report().isPresent()) {
                reports.add(ServerReport.of(response.report().get()));
                answers.put(server, response.report().get());
            } else {
                failures.add(response.error());
                answers.put(server, Map.of("error", response.error()));
            }
        }
        Doctor doctor = new Doctor(reports, failures.size());
        Doctor.Diagnosis diagnosis = doctor.diagnose();
        print(
                diagnosis,
                Stream.concat(doctor.problems().stream(), failures.stream()).toList(),
                answers);
        return diagnosis.finding().exitCode();
    }

    private static JsonNode health(AdminClient client, URI server) {
        JsonNode health = client.health(server);
        if (!health.path("id").isIntegralNumber() || !health.path("members").isArray()) {
            throw new HttpCallException(
                    Outcome.NOT_APPLIED, server + ": the answer is not the health report of a Balsa service");
        }
        return health;
    }

    private void print(Doctor.Diagnosis diagnosis, List<String> problems, Map<String, Object> answers) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            Map<String, Object> all = new LinkedHashMap<>();
            all.put("finding", diagnosis.finding().name());
            all.put("sentence", diagnosis.sentence());
            all.put("problems", problems);
            all.put("servers", answers);
            out.println(StrictJson.line(all));
        } else {
            String colour = diagnosis.finding() == Doctor.Finding.HEALTHY ? "green" : "red";
            out.println(
                    Ansi.AUTO.string("@|" + colour + " " + diagnosis.finding() + "|@") + ": " + diagnosis.sentence());
            problems.stream()
                    .filter(line -> !line.equals(diagnosis.sentence()))
                    .forEach(line -> out.println("  " + line));
        }
        out.flush();
    }
}
