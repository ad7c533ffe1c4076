package io.balsa.raft.cli.doctor;

import io.balsa.raft.Outcome;
import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.Printer;
import io.balsa.raft.cli.common.Subcommand;
import io.balsa.raft.cli.common.Survey;
import io.balsa.raft.cli.host.Hosts;
import io.balsa.raft.cli.host.Replica;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.text.Lists;
import io.balsa.raft.text.Numbers;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code balsa doctor}: collects health reports and prints a diagnosis. */
@Command(
        name = "doctor",
        description = "Checks each server's health and diagnoses the cluster.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:every voter answered and has caught up, and no server reports a problem; or --may-stop agrees",
            "1:a server refused the credentials",
            "10:no server answers",
            "11:the servers belong to different clusters",
            "12:no quorum of voters is running",
            "13:servers cannot reach each other",
            "14:a link works in one direction only",
            "15:a disk is full",
            "16:a disk is stalled",
            "17:a state machine has diverged",
            "18:a server has not caught up, or a command does not end",
            "19:a server is down or still starting, or its state machine threw",
            "20:no leader is elected",
            "21:not every voter was asked",
            "22:a server reports another problem",
            "23:a server holds data of another cluster with the same name",
            "24:a server has never been reached at its address",
            "25:--may-stop: a group would lose its quorum",
            "26:a first election waits for a member",
            "27:a self-managed cluster has fewer voters than its policy wants",
            "28:two processes use one node id",
            "29:empty servers wait for an explicit bootstrap",
            "30:every server works, but commands wait long, or commands or watches are refused; 0 with --wait",
            "31:the replicas' writes have differed, or their results with no majority",
            "32:the servers differ in their SQLite or results versions; 0 with --wait",
            "33:servers run with the setting that skips a command; 0 with --wait",
            "34:a leader has contradicted a server's committed entries",
            "35:a witness must keep a growing log, or only one voter has the state; 0 with --wait",
            "36:a codec has changed a value that it could not refuse; 0 with --wait",
            "37:the function of an index has thrown for a stored row",
            "38:a group waits for the verdict on a command that threw",
            "39:a server is stuck at a command that another has applied",
            "40:timers have stopped, because they threw; 0 with --wait",
            "41:a server rebuilds its state after a failed command; 0 with --wait",
            "42:a server has found a mistake in its state machine; 0 with --wait"
        })
public final class DoctorCommand extends Subcommand {

    /** With these findings, the reports say nothing reliable about any quorum. */
    private static final Set<Doctor.Finding> BLIND =
            Set.of(Doctor.Finding.NOBODY_ANSWERS, Doctor.Finding.WRONG_CLUSTER, Doctor.Finding.FOREIGN_HISTORY);

    /** These must not hold up a rolling restart, which may be their remedy. */
    private static final Set<Doctor.Finding> NOT_AWAITED = Set.of(
            Doctor.Finding.OVERLOADED,
            Doctor.Finding.VERSIONS_DIFFER,
            Doctor.Finding.COMMAND_SKIPPED,
            Doctor.Finding.LOSSY_VALUE,
            Doctor.Finding.TIMERS_STOPPED,
            Doctor.Finding.STATE_MACHINE_BUG,
            Doctor.Finding.REBUILDING,
            Doctor.Finding.WITNESS);

    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long LONGEST_PAUSE_MILLIS = 1000;

    private Doctor.Finding awaited = Doctor.Finding.HEALTHY;

    @Mixin
    private final ClusterOptions options = new ClusterOptions();

    @Option(names = "--json", description = "Print the finding and each server's report as JSON.")
    private boolean json;

    @Option(
            names = "--may-stop",
            paramLabel = "ID,...",
            description = "Only answer whether every group keeps a working quorum if these servers stop now.")
    private @Nullable String mayStop;

    @Option(names = "--wait", paramLabel = "DURATION", description = "Repeat the check until it passes, for this long.")
    private Duration wait = Duration.ZERO;

    @Option(
            names = "--never-applied",
            paramLabel = "HISTORY:INDEX",
            description =
                    "Confirm, from the servers' logs, that no earlier process applied the command at which they stop"
                            + " or stall. Takes a list.")
    private @Nullable String neverApplied;

    private record Examination(
            Doctor.Diagnosis diagnosis, List<String> problems, List<String> notes, Map<String, Object> answers) {}

    @Override
    public Integer call() throws InterruptedException {
        long beganNanos = System.nanoTime();
        Set<Long> stopping = new TreeSet<>();
        if (mayStop != null) {
            Lists.parse(mayStop)
                    .forEach(id -> stopping.add(NodeId.of(Numbers.parseLong(id)).value()));
            if (stopping.isEmpty()) {
                throw new IllegalArgumentException("--may-stop needs the id of a server");
            }
        }
        for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS)) {
            Examination result = examine(stopping);
            boolean passes = NOT_AWAITED.contains(result.diagnosis.finding()) && !wait.isZero();
            int exitCode = passes ? 0 : result.diagnosis.finding().exitCode();
            if (exitCode == 0
                    || Duration.ofNanos(System.nanoTime() - beganNanos).compareTo(wait) >= 0) {
                print(result.diagnosis, result.problems, result.notes, result.answers);
                return exitCode;
            }
            if (result.diagnosis.finding() != awaited) {
                awaited = result.diagnosis.finding();
                warn("waiting: " + result.diagnosis.sentence());
            }
            TimeUnit.MILLISECONDS.sleep(pause);
        }
    }

    private Examination examine(Set<Long> stopping) throws InterruptedException {
        Map<URI, ServerReport> reports = new LinkedHashMap<>();
        List<String> failures = new ArrayList<>();
        Map<String, Object> answers = new LinkedHashMap<>();
        Survey survey = options.surveyHosts(DoctorCommand::health);
        for (Survey.Response response : survey.responses()) {
            String server = response.server().toString();
            if (response.report().isPresent()) {
                reports.put(response.server(), ServerReport.of(response.report().get()));
                answers.put(server, response.report().get());
            } else {
                failures.add(response.error());
                answers.put(server, Map.of("error", response.error()));
            }
        }
        Set<Long> running =
                Set.copyOf(reports.values().stream().map(ServerReport::id).toList());
        Census census = Census.take(running, () -> replicas(reports, failures));
        Optional<PolicyFindings> policy = PolicyFindings.of(survey.reports(), census);
        List<String> notes = new ArrayList<>();
        policy.map(PolicyFindings::notes).ifPresent(notes::addAll);
        survey.reports().forEach(report -> ServerReport.delaysIn(report).ifPresent(notes::add));
        Doctor doctor = new Doctor(reports.values(), failures.size(), census, policy);
        Doctor.Diagnosis diagnosis = doctor.diagnose(
                neverApplied == null ? Set.of() : Set.copyOf(Lists.parse(neverApplied)),
                command -> spec.root().name() + " " + command + " " + options.connection());
        notes.addAll(doctor.notes());
        if (!stopping.isEmpty() && !BLIND.contains(diagnosis.finding())) {
            diagnosis = new StopCheck(stopping, reports.values(), census).diagnose();
            policy.flatMap(PolicyFindings::stopAdvice).ifPresent(notes::add);
        }
        return new Examination(
                diagnosis,
                Stream.concat(doctor.problems().stream(), failures.stream()).toList(),
                notes,
                answers);
    }

    /** A server that stops answering moves from the reports to the failures. */
    private List<Replica> replicas(Map<URI, ServerReport> reports, List<String> failures) {
        List<Replica> replicas = new ArrayList<>();
        AdminClient client = options.client();
        Map.copyOf(reports).forEach((server, report) -> {
            try {
                if (report.host().isEmpty()) {
                    replicas.add(Replica.ofNode(options.group(), client.health(server)));
                } else if (report.host().get().live()) {
                    replicas.addAll(Hosts.list(client.host(server)).toList());
                }
            } catch (HttpCallException e) {
                reports.remove(server);
                failures.add(String.valueOf(e.getMessage()));
            }
        });
        return replicas;
    }

    private static JsonNode health(AdminClient client, URI server) {
        JsonNode health = client.health(server);
        if (!health.path("id").isIntegralNumber() || !health.path("members").isArray()) {
            throw new HttpCallException(
                    Outcome.NOT_APPLIED, server + ": the answer is not the health report of a Balsa service");
        }
        return health;
    }

    private void print(
            Doctor.Diagnosis diagnosis, List<String> problems, List<String> notes, Map<String, Object> answers) {
        Printer out = out();
        if (json) {
            Map<String, Object> all = new LinkedHashMap<>();
            all.put("finding", diagnosis.finding().name());
            all.put("findings", diagnosis.finding().names());
            all.put("sentence", diagnosis.sentence());
            all.put("problems", problems);
            all.put("notes", notes);
            all.put("servers", answers);
            out.printJson(all);
        } else {
            Ansi.Style colour = diagnosis.finding().exitCode() == 0 ? Ansi.Style.fg_green : Ansi.Style.fg_red;
            out.println("", colour, diagnosis.finding().toString(), ": " + diagnosis.sentence());
            problems.stream()
                    .filter(line -> !line.equals(diagnosis.sentence()))
                    .forEach(line -> out.println("  " + line));
            notes.forEach(note -> out.println("  note: " + note));
        }
        out.flush();
    }
}
