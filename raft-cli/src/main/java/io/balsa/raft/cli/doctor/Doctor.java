package io.balsa.raft.cli.doctor;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Diagnoses a cluster from its health reports. The first matching finding wins; causes precede symptoms. */
public final class Doctor {

    /** The possible diagnoses, each with the exit code of {@code balsa doctor}. */
    public enum Finding {
        HEALTHY(0),
        /** No server answers. */
        NOBODY_ANSWERS(10),
        /** Servers of different clusters were started together. */
        WRONG_CLUSTER(11),
        /** There is no leader, for fewer than a majority of the voters run. */
        NO_QUORUM(12),
        /** Servers run that cannot reach one another. */
        PARTITION(13),
        /** One server reaches another, which does not reach it. */
        ONE_WAY_LINK(14),
        /** A disk is full. */
        DISK_FULL(15),
        /** A disk has stalled. */
        DISK_STALLED(16),
        /** The state machine of a server has diverged from those of the other servers. */
        DIVERGED(17),
        /** A server lacks many entries. */
        LAGGING(18),
        /** The cluster works, but not all of its servers do. */
        SERVER_DOWN(19),
        /** There is no leader yet, and no reason why there should be none soon. */
        ELECTION(20),
        /** Nothing was found, but some voters were not asked. */
        INCOMPLETE(21),
        /** A server reports a problem that has no finding of its own. */
        UNHEALTHY(22),
        /** A server holds the data of another cluster with the same name. */
        FOREIGN_HISTORY(23),
        /** A server runs, but no other has ever reached it at its address. */
        WRONG_ADDRESS(24),
        /** The first election of a new cluster, or after a forced membership, waits for a member. */
        AWAITS_MEMBERS(26),
        /** A self-managed cluster has fewer voters than its policy wants. */
        TOO_FEW_VOTERS(27),
        /** Two processes use one node id. */
        DUPLICATE_ID(28),
        /** The answers to {@code --may-stop}. */
        SAFE_TO_STOP(0),
        UNSAFE_TO_STOP(25),
        /** Empty servers wait for an explicit bootstrap, and none knows of any data. */
        AWAITS_BOOTSTRAP(29),
        /** Every server works, but commands wait long, or commands or watches are refused. */
        OVERLOADED(30),
        /** Servers are down because their state machines threw. */
        APPLY_FAILED(19),
        /** Every server works, but their writes have differed, or their results with no majority. */
        REPLICAS_DIFFER(31),
        /** Every server works, but they differ in their database engines or in the declared versions of their results. */
        VERSIONS_DIFFER(32),
        /** Every server works, and some run with the setting that skips a command. */
        COMMAND_SKIPPED(33),
        /** A leader has contradicted a server's committed entries, so an operator must choose a side. */
        CONTRADICTED(34),
        /** Servers have been inside one command for a minute, and none has applied it. */
        APPLY_STUCK(18),
        /** Every server works, but a witness must keep a growing log, or only one voter beside it has the state. */
        WITNESS(35),
        /** Every server works, but a codec has changed a value that it could not refuse. */
        LOSSY_VALUE(36),
        /** Every server works, but the function of an index has thrown for a stored row. */
        UNREADABLE_INDEX(37),
        /** A group applies nothing until it is decided whether an entry that threw fails. */
        AWAITS_VERDICT(38),
        /** Servers have thrown at an entry that another has applied. */
        STUCK(39),
        /** Every server works, but a state machine's timers have thrown. */
        TIMERS_STOPPED(40),
        /** Every server works, but one rebuilds its state after a failed command. */
        REBUILDING(41),
        /** Every server works, but one has found a mistake in its state machine or a wrapper. */
        STATE_MACHINE_BUG(42);

        private final int exitCode;

        Finding(int exitCode) {
            this.exitCode = exitCode;
        }

        public int exitCode() {
            return exitCode;
        }

        /** This finding's name, and then its more general name if it has one. */
        List<String> names() {
            return switch (this) {
                case APPLY_FAILED -> List.of(name(), SERVER_DOWN.name());
                case APPLY_STUCK -> List.of(name(), LAGGING.name());
                default -> List.of(name());
            };
        }
    }

    /**
     * A finding and its explanation for the operator.
     *
     * @param sentence what is wrong, and what to do about it
     */
    record Diagnosis(Finding finding, String sentence) {}

    private static final long MANY_ENTRIES = 10_000;
    private static final String STARTING_ADVICE =
            "its process is still starting, which takes long with a large log or state, so wait for it and watch its log";

    private final Collection<ServerReport> reports;
    private final List<ServerReport.Host> hosts;
    private final int silent;
    private final Set<Long> voters;
    private final Set<Long> answering;
    private final GroupFindings groups;
    private final ApplyFindings apply;
    private final GroupNotes groupNotes;
    private final Optional<PolicyFindings> policy;
    private final BootstrapFindings bootstrap;
    private final WitnessFindings witness;

    /** Takes the reports of the servers that replied. {@code silent} is the number of servers that did not reply. */
    Doctor(Collection<ServerReport> reports, int silent, Census census, Optional<PolicyFindings> policy) {
        this.policy = policy;
        this.reports = reports;
        this.hosts = reports.stream().flatMap(report -> report.host().stream()).toList();
        this.silent = silent;
        this.voters = census.groups().isEmpty()
                ? reports.stream()
                        .flatMap(report -> report.voters().stream())
                        .collect(Collectors.toCollection(TreeSet::new))
                : census.voters();
        this.answering = reports.stream().map(ServerReport::id).collect(Collectors.toCollection(TreeSet::new));
        this.groups = new GroupFindings(census, answering, !hosts.isEmpty());
        this.apply = new ApplyFindings(census, !hosts.isEmpty());
        this.groupNotes = new GroupNotes(census.groups(), !hosts.isEmpty());
        this.bootstrap = new BootstrapFindings(groups, silent, policy.isPresent());
        this.witness = new WitnessFindings(groups);
    }

    Diagnosis diagnose() {
        return diagnose(Set.of(), command -> "balsa " + command);
    }

    /**
     * Returns the first finding.
     *
     * @param neverApplied the entries that, by the operator's word, no earlier process has applied
     * @param commandLine see {@link VerdictFindings}
     */
    Diagnosis diagnose(Set<String> neverApplied, UnaryOperator<String> commandLine) {
        if (reports.isEmpty()) {
            return new Diagnosis(
                    Finding.NOBODY_ANSWERS,
                    "no server answers: start them, wait if they are starting, or check the addresses");
        }
        return firstFinding(neverApplied, new VerdictFindings(groups, commandLine))
                .map(witness::withRecovery)
                .orElseGet(() -> new Diagnosis(Finding.HEALTHY, healthy()));
    }

    private Optional<Diagnosis> firstFinding(Set<String> neverApplied, VerdictFindings verdicts) {
        return wrongCluster()
                .or(groups::contradiction)
                .or(() -> ownProblem("CONTRADICTED", Finding.CONTRADICTED, GroupFindings.RUNBOOK))
                .or(() -> ownProblem(
                        "DUPLICATE_ID",
                        Finding.DUPLICATE_ID,
                        "if the refused process is the real member, stop the other one and restart the refused one"))
                .or(groups::split)
                .or(() -> ownProblem("FOREIGN_HISTORY", Finding.FOREIGN_HISTORY, "the foreign data is untouched"))
                .or(() -> apply.failure(stopped(), neverApplied))
                .or(this::notRunning)
                .or(bootstrap::lostVoters)
                .or(() -> policy.flatMap(PolicyFindings::lostQuorum))
                .or(groups::lostQuorum)
                .or(() -> policy.flatMap(findings -> findings.awaitedServers(unasked())))
                .or(hosts.isEmpty() ? this::tooFewVoters : () -> groups.withoutQuorum(unasked()))
                .or(witness::blocked)
                .or(() ->
                        ownProblem("DISK_FULL", Finding.DISK_FULL, "free disk space; the server resumes automatically"))
                .or(() -> ownProblem(
                        "DISK_STALLED", Finding.DISK_STALLED, "check the disk; another server leads meanwhile"))
                .or(this::quarantine)
                .or(groups::missingReplica)
                .or(this::wrongAddress)
                .or(this::brokenLinks)
                .or(() -> apply.stuck(neverApplied))
                .or(verdicts::diagnose)
                .or(() -> ownProblem("LEVEL_NOT_SUPPORTED", Finding.UNHEALTHY, "see docs/operating/upgrades.md"))
                .or(groups::repair)
                .or(this::behind)
                .or(hosts.isEmpty() ? this::lag : () -> ownProblem("PEER_LAGS", Finding.LAGGING, "check that host"))
                .or(() -> ownProblem("STALLED", Finding.UNHEALTHY, "see the log of that server"))
                .or(groups::lag)
                .or(bootstrap::newGroup)
                .or(() -> policy.flatMap(PolicyFindings::unansweredGreetings))
                .or(() -> ownProblem("AWAITS_MEMBERS", Finding.AWAITS_MEMBERS, "see docs/operating/bootstrap.md"))
                .or(hosts.isEmpty() ? this::noLeader : groups::withoutLeader)
                .or(this::missingServers)
                .or(() -> policy.flatMap(PolicyFindings::outsider))
                .or(groups::outsider)
                .or(() -> ownProblem(
                        "BOOTSTRAP_INCOMPLETE",
                        Finding.UNHEALTHY,
                        "'remove' a voter that has never run and never will"))
                .or(this::anyProblem)
                .or(() -> policy.flatMap(PolicyFindings::belowTarget))
                .or(this::unaskedVoters)
                .or(this::whileServing);
    }

    List<String> notes() {
        return Stream.concat(groupNotes.notes().stream(), apply.notes().stream())
                .toList();
    }

    private Set<Long> stopped() {
        return reports.stream()
                .filter(report -> report.problem("STOPPED").isPresent())
                .map(ServerReport::id)
                .collect(Collectors.toSet());
    }

    private String healthy() {
        return policy.isPresent() && silent > 0
                ? "all " + voters.size() + " voters are healthy"
                : "all " + answering.size() + " servers are healthy";
    }

    /** Every problem that any server reports, including kinds that this version does not know. */
    List<String> problems() {
        return problems(_ -> true);
    }

    private List<String> problems(Predicate<String> kinds) {
        List<String> lines = new ArrayList<>();
        for (ServerReport report : reports) {
            report.problems().forEach((kind, text) -> {
                if (kinds.test(kind)) {
                    lines.add("node " + report.id() + ": " + kind + ": " + text);
                }
            });
        }
        return lines;
    }

    private Optional<Diagnosis> anyProblem() {
        return problems(kind -> !ServerReport.WHILE_SERVING.contains(kind)).stream()
                .findFirst()
                .map(line -> new Diagnosis(Finding.UNHEALTHY, line));
    }

    /** Only a voter's own report counts: its peers do not see a stuck apply thread, and notice a crash late. */
    private Optional<Diagnosis> unaskedVoters() {
        return missing().isEmpty()
                ? Optional.empty()
                : found(Finding.INCOMPLETE, "nodes " + answering + " report no problem" + unasked());
    }

    private Optional<Diagnosis> wrongCluster() {
        Map<String, List<Long>> clusters = reports.stream()
                .collect(Collectors.groupingBy(
                        ServerReport::cluster,
                        java.util.TreeMap::new,
                        Collectors.mapping(ServerReport::id, Collectors.toList())));
        if (clusters.size() < 2) {
            return Optional.empty();
        }
        return found(
                Finding.WRONG_CLUSTER,
                "these servers belong to different clusters, " + clusters + ": start them with the same cluster name");
    }

    private Optional<Diagnosis> ownProblem(String kind, Finding finding, String advice) {
        return reports.stream()
                .filter(report -> report.problem(kind).isPresent())
                .findFirst()
                .flatMap(report -> found(
                        finding,
                        "node " + report.id() + ": " + report.problem(kind).orElse("") + "; " + advice));
    }

    private Optional<Diagnosis> tooFewVoters() {
        Set<Long> there = new TreeSet<>(voters);
        there.retainAll(answering);
        List<Long> unable = reports.stream()
                .filter(report -> there.contains(report.id())
                        && report.problem("CANNOT_VOTE").isPresent())
                .map(ServerReport::id)
                .sorted()
                .toList();
        if (there.size() - unable.size() > voters.size() / 2
                || hasLeader()
                || (!there.isEmpty() && missing().isEmpty())) {
            return Optional.empty();
        }
        return found(
                Finding.NO_QUORUM,
                "no quorum: of the voters " + voters + " only " + there + " answer"
                        + (unable.isEmpty() ? "" : ", and " + unable + " cannot vote") + "; start " + missing()
                        + ", or wait if they are starting" + unasked());
    }

    /** A server that has stopped needs the operator, so it comes before one that is starting. */
    private Optional<Diagnosis> notRunning() {
        return reports.stream()
                .filter(report -> report.problem("STOPPED").isPresent())
                .min(Comparator.comparing(ServerReport::isStarting))
                .map(report -> new Diagnosis(
                        Finding.SERVER_DOWN,
                        "node " + report.id() + ": " + report.problem("STOPPED").orElse("") + "; "
                                + (report.isStarting() ? STARTING_ADVICE : restartAdvice())));
    }

    private String restartAdvice() {
        boolean onlyGroups = !hosts.isEmpty() && hosts.stream().allMatch(ServerReport.Host::live);
        return "see its log, then " + (onlyGroups ? "use 'group restart'" : "restart it");
    }

    private Set<Long> missing() {
        Set<Long> missing = new TreeSet<>(voters);
        missing.removeAll(answering);
        return missing;
    }

    /** Whether any server reports a plausible leader. A leader that was asked and did not reply does not count. */
    private boolean hasLeader() {
        return reports.stream()
                .flatMapToLong(report -> report.leader().stream())
                .anyMatch(leader -> answering.contains(leader) || !wereAllAsked());
    }

    private boolean wereAllAsked() {
        return missing().size() <= silent;
    }

    private String unasked() {
        return wereAllAsked()
                ? ""
                : ", but not all of the voters " + voters
                        + " were asked: name them in --cluster"
                        + (policy.isPresent() ? "" : ", or replace those that are gone");
    }

    /** A firewall looks the same, but a link that has worked before rules a mistyped address out. */
    private Optional<Diagnosis> wrongAddress() {
        // A server with wrong credentials also fails to reach the others, so the server that most peers miss comes
        // first.
        for (ServerReport to : reports.stream()
                .sorted(Comparator.comparingInt(report -> -brokenLinksTo(report).size()))
                .toList()) {
            List<ServerReport.BrokenLink> links = brokenLinksTo(to);
            boolean onlyOldLinks = links.stream().allMatch(ServerReport.BrokenLink::connected);
            if (!links.isEmpty()
                    && (to.leader().isEmpty() || onlyOldLinks)
                    && links.stream().allMatch(ServerReport.BrokenLink::neverWorked)) {
                return found(
                        Finding.WRONG_ADDRESS,
                        "node " + to.id() + " runs, but has never been reached at "
                                + links.getFirst().address() + ": "
                                + explain(links));
            }
        }
        return Optional.empty();
    }

    private List<ServerReport.BrokenLink> brokenLinksTo(ServerReport to) {
        return reports.stream()
                .flatMap(from -> Stream.ofNullable(from.broken().get(to.id())))
                .toList();
    }

    private static String explain(List<ServerReport.BrokenLink> links) {
        return links.stream()
                .map(ServerReport.BrokenLink::reason)
                .filter(reason -> reason.contains("not trusted"))
                .findFirst()
                .map(reason -> reason + "; give it the same secret as its peers, or a certificate that they accept")
                .orElse(links.getFirst().reason() + "; if it listens elsewhere, 'readdress' or 'remove' it,"
                        + " and otherwise check its firewall and TLS settings");
    }

    /** Between servers that run: from whom to whom. */
    private Optional<Diagnosis> brokenLinks() {
        for (ServerReport from : reports) {
            for (ServerReport to : reports) {
                ServerReport.BrokenLink link = from.broken().get(to.id());
                if (link != null) {
                    return to.broken().containsKey(from.id())
                            ? found(
                                    Finding.PARTITION,
                                    "nodes " + from.id() + " and " + to.id()
                                            + " are running but cannot reach each other: " + link.reason())
                            : found(
                                    Finding.ONE_WAY_LINK,
                                    "node " + from.id() + " cannot reach node " + to.id() + ": " + link.reason()
                                            + "; check that it listens on " + link.address()
                                            + ", and the network in that direction");
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Diagnosis> behind() {
        return ownProblem(
                "BEHIND",
                Finding.LAGGING,
                "wait for it, and do not stop another server; if its lag does not shrink, check its state machine and disk");
    }

    private Optional<Diagnosis> quarantine() {
        return ownProblem(
                "DIVERGED",
                Finding.DIVERGED,
                "after a rollback, " + GroupFindings.RUNBOOK
                        + "; if a deployment changed what a command does, roll it back, and make that change at a new application level;"
                        + " only if 'verify' shows equal states, start that server with a new resultsVersion, and with"
                        + " rebuildState if it has a database, then deploy that build to the others; otherwise see the log of that server");
    }

    /** These can last through a rolling restart, so they come last and hide no other finding. */
    private Optional<Diagnosis> whileServing() {
        return ownProblem(
                        "REPLICAS_DIFFER",
                        Finding.REPLICAS_DIFFER,
                        "look for a nondeterministic command or an undeclared change of results or rows, compare the replicas with"
                                + " 'verify', restore the cluster from one if they differ, or else run"
                                + " 'accept-divergence'"
                                + (hosts.isEmpty() ? "" : " with --group"))
                .or(() -> ownProblem(
                        "UNREADABLE_INDEX",
                        Finding.UNREADABLE_INDEX,
                        "that server's log has the exception; if it has just got a new build, roll it back"))
                .or(() -> ownProblem("TIMERS_STOPPED", Finding.TIMERS_STOPPED, "the leader's log has the exception"))
                .or(() -> ownProblem("STATE_MACHINE_BUG", Finding.STATE_MACHINE_BUG, "deploy a corrected build"))
                .or(() -> ownProblem("WITNESS", Finding.WITNESS, WitnessFindings.RUNBOOK))
                .or(() -> ownProblem("LOSSY_VALUE", Finding.LOSSY_VALUE, "see docs/reference/state-rules.md#checks"))
                .or(this::overload)
                .or(() -> ownProblem(
                        "VERSIONS_DIFFER", Finding.VERSIONS_DIFFER, "once all members run one build, run 'verify'"))
                .or(() -> ownProblem(
                        "COMMAND_SKIPPED", Finding.COMMAND_SKIPPED, "a note says how long the setting must stay"))
                .or(() -> ownProblem("REBUILDING", Finding.REBUILDING, "that ends by itself"));
    }

    private Optional<Diagnosis> overload() {
        boolean ofWatches = reports.stream()
                .flatMap(report -> report.problem("OVERLOADED").stream())
                .limit(1)
                .anyMatch(sentence -> sentence.startsWith("watches ")); // that sentence names its remedy
        return ownProblem(
                "OVERLOADED",
                Finding.OVERLOADED,
                (ofWatches ? "" : "send fewer commands or make the state machine faster; ")
                        + "a restart does not help");
    }

    private Optional<Diagnosis> lag() {
        for (ServerReport leader : reports) {
            for (Map.Entry<Long, Long> lag : leader.lags().entrySet()) {
                if (leader.leads() && answering.contains(lag.getKey()) && lag.getValue() > MANY_ENTRIES) {
                    return found(
                            Finding.LAGGING,
                            "node " + lag.getKey() + " lags by " + lag.getValue()
                                    + " entries: it is catching up, or its disk or network is too slow");
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Diagnosis> missingServers() {
        return missing().isEmpty() || silent == 0
                ? Optional.empty()
                : found(
                        Finding.SERVER_DOWN,
                        "the cluster works, but " + missing() + " of the voters " + voters + " do not answer: "
                                + policy.map(PolicyFindings::downAdvice)
                                        .orElse("start them, or wait if they are starting")
                                + unasked());
    }

    private Optional<Diagnosis> noLeader() {
        return hasLeader() ? Optional.empty() : found(Finding.ELECTION, "no leader is elected: retry in a few seconds");
    }

    private static Optional<Diagnosis> found(Finding finding, String sentence) {
        return Optional.of(new Diagnosis(finding, sentence));
    }
}
