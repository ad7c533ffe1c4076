package io.balsa.raft.cli.verify;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.Printer;
import io.balsa.raft.cli.common.Subcommand;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.waiting.Waits;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa verify}: compares each group's replicas in turn, and prints the outcome. */
@Command(
        name = "verify",
        description = {
            "Compares the replicas' contents at one log index, while writes continue.",
            "It needs the admin right, and covers all groups of a host unless --group names one."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:every replica was compared, and all agree",
            "1:no server answers, or one refused the credentials",
            "2:usage error",
            "17:replicas differ",
            "21:no difference was found, but not every replica was compared"
        })
public final class VerifyCommand extends Subcommand {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofHours(1);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10); // well within the servers' lease of a job

    @Mixin
    private final ClusterOptions options = new ClusterOptions();

    @Option(names = "--json", description = "Print the result and each replica's digests as JSON.")
    private boolean json;

    @Override
    public Integer call() throws CommandFailure {
        long deadlineNanos =
                System.nanoTime() + options.timeout(DEFAULT_TIMEOUT).toNanos();
        AdminClient client = options.cappedClient(REQUEST_TIMEOUT);
        Discovery discovery = new Discovery(options, client);
        List<GroupReport> groups = compare(discovery.groups(), client, deadlineNanos);
        Verdict verdict = Verdict.worst(Stream.concat(
                groups.stream().map(GroupReport::result),
                Stream.of(discovery.mayLackGroups() ? Verdict.INCOMPLETE : Verdict.EQUAL)));
        Printer out = out();
        if (json) {
            Map<String, Object> all = new LinkedHashMap<>();
            all.put("result", verdict);
            all.put("sentence", verdict.sentence());
            all.put("groups", groups);
            all.put("errors", discovery.errors());
            out.printJson(all);
        } else {
            print(verdict, groups, out);
            discovery.errors().forEach(out::println);
        }
        out.flush();
        return verdict.exitCode();
    }

    private List<GroupReport> compare(List<Group> groups, AdminClient client, long deadlineNanos) {
        ExecutorService threads = Executors.newCachedThreadPool(); // one for each member of a group
        try {
            return groups.stream()
                    .map(group -> {
                        try (Waits.Wait wait = options.waits().begin()) {
                            wait.explain("the replicas of group " + group.id()
                                    + " must reach one index and hash their state");
                            return new Comparison(group, client, threads, deadlineNanos).run();
                        }
                    })
                    .toList();
        } finally {
            threads.shutdownNow();
        }
    }

    /** Prints the verdict. If there are several groups, lists only the groups with a finding. */
    private static void print(Verdict verdict, List<GroupReport> groups, Printer out) {
        Ansi.Style colour = verdict == Verdict.EQUAL ? Ansi.Style.fg_green : Ansi.Style.fg_red;
        out.println("", colour, verdict.toString(), ": " + verdict.sentence());
        if (groups.size() > 1) {
            long equal = groups.stream()
                    .filter(group -> group.result() == Verdict.EQUAL)
                    .count();
            out.println(equal + " of " + groups.size() + " groups are equal");
        }
        for (GroupReport group : groups) {
            if (groups.size() == 1 || group.result() != Verdict.EQUAL) {
                out.println("group " + group.group() + " at index " + group.index());
                for (GroupReport.Replica replica : group.replicas()) {
                    out.println(String.format(
                                    Locale.ROOT,
                                    "  node %d  %-12s %s",
                                    replica.id(),
                                    replica.state(),
                                    replica.sentence())
                            .stripTrailing());
                }
            }
        }
    }
}
