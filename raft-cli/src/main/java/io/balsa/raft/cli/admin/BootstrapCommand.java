package io.balsa.raft.cli.admin;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.GroupProgress;
import io.balsa.raft.cli.common.Output;
import io.balsa.raft.cli.common.ProgressOption;
import io.balsa.raft.cli.common.Subcommand;
import io.balsa.raft.cli.common.Survey;
import io.balsa.raft.cli.host.GroupBootstrap;
import io.balsa.raft.cli.host.GroupFailure;
import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Hosts;
import io.balsa.raft.cli.host.Replica;
import io.balsa.raft.cli.scan.AllGroupsOption;
import io.balsa.raft.cli.scan.Coverage;
import io.balsa.raft.cli.scan.GroupScan;
import io.balsa.raft.remote.admin.AdminClient;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa bootstrap}: starts a new cluster, or the waiting groups of hosts. */
@Command(
        name = "bootstrap",
        description = {
            "Starts a new cluster whose servers wait for an explicit bootstrap. Name every server in"
                    + " --cluster, spares included: all must be running and empty. Changes nothing if the cluster exists."
                    + " Never run it from a start-up script.",
            "With --all-groups, it starts every group that waits, but none while a host is down,"
                    + " and exits with 0 only if all groups exist afterwards. --despite needs a single group."
        })
public final class BootstrapCommand extends Subcommand {

    @Mixin
    private final ClusterOptions options = new ClusterOptions();

    @Mixin
    private final AllGroupsOption allGroups = new AllGroupsOption();

    @Mixin
    private final ProgressOption progress = new ProgressOption();

    @Option(
            names = "--despite",
            paramLabel = "HISTORY-ID",
            description = "Give up this lost history, which empty servers remember, and start an empty cluster.")
    private @Nullable String despite;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    private int bootstrapped;

    @Override
    public Integer call() throws CommandFailure {
        Output output = new Output(spec, json, progress);
        GroupBootstrap bootstrap = new GroupBootstrap(options, Optional.ofNullable(despite));
        if (!allGroups.isGiven(options)) {
            return oneGroup(bootstrap, output);
        }
        if (despite != null) {
            throw usageError("each group has a history id of its own, so give --despite with --group");
        }
        return allGroups(bootstrap, output);
    }

    private int oneGroup(GroupBootstrap bootstrap, Output output) throws CommandFailure {
        GroupBootstrap.Result result = bootstrap.run(this::survey);
        String text = result.changed() ? "bootstrapped the cluster" : "the cluster already exists";
        GroupZeroWarning.print(
                options,
                output,
                result,
                List.of(result.historyId() == null ? text : text + "; its history id is " + result.historyId()));
        return ExitCode.OK;
    }

    private GroupBootstrap.Reports survey() throws CommandFailure {
        Survey survey = options.briefSurveyOfMembers(AdminClient::health);
        survey.requireOneCluster();
        List<Replica> replicas = new ArrayList<>();
        Map<Long, URI> addresses = new HashMap<>();
        List<String> silent = new ArrayList<>();
        for (Survey.Response response : survey.responses()) {
            Optional<Replica> replica = response.report()
                    .filter(report -> report.has("id"))
                    .map(report -> Replica.ofNode(options.group(), report));
            if (replica.isPresent()) {
                replicas.add(replica.get());
                addresses.putIfAbsent(replica.get().host(), response.server());
            } else if (options.servers().contains(response.server())) {
                silent.add(response.report().isEmpty() ? response.error() : response.server() + " is no Balsa service");
            }
        }
        GroupView group = GroupView.of(replicas).get(options.group());
        if (group == null) {
            throw new CommandFailure(String.join("; ", silent));
        }
        // If two servers share an id, GroupView keeps only one replica. The omitted replica may have the data.
        if (replicas.stream().anyMatch(replica -> replica.lastIndex() > 0)
                && group.holders().isEmpty()) {
            throw new CommandFailure("refused: two servers have the same id, and one of them has data");
        }
        return new GroupBootstrap.Reports(group, id -> Objects.requireNonNull(addresses.get(id)), silent);
    }

    /** The first pass only looks for hosts that are down, because any of them may have a waiting group's data. */
    private int allGroups(GroupBootstrap bootstrap, Output output) throws CommandFailure {
        GroupScan scan = allGroups.scan(options);
        Coverage running = scan.once((_, _) -> false, GroupProgress.silent());
        if (!running.isComplete()) {
            throw new CommandFailure(
                    "refused: cannot check every host for data: " + String.join("; ", running.warnings()));
        }
        Coverage coverage =
                scan.once((hosts, group) -> visit(bootstrap, hosts, group), output.progress("bootstrapping"));
        String text = "bootstrapped " + Output.groups(bootstrapped) + "; " + (coverage.succeeded() - bootstrapped)
                + " already existed"
                + (coverage.failed().isEmpty() ? "" : "; " + coverage.failed().size() + " failed");
        if (coverage.isComplete() && coverage.succeeded() == 0) {
            throw new CommandFailure("the hosts have no groups; 'group create' creates and bootstraps them");
        }
        coverage.warnings().forEach(output::warn);
        Map<String, Object> result = coverage.json();
        result.put("bootstrapped", bootstrapped);
        output.print(result, text);
        return coverage.isComplete() ? ExitCode.OK : ExitCode.FAILED;
    }

    private boolean visit(GroupBootstrap bootstrap, Hosts hosts, GroupView group) throws GroupFailure {
        if (group.split().isEmpty() && GroupBootstrap.exists(group)) {
            return false;
        }
        try {
            GroupBootstrap.Result result = bootstrap.run(
                    hosts.areStandalone()
                            ? this::survey
                            : () -> new GroupBootstrap.Reports(hosts.view(group.group()), hosts::address, List.of()));
            bootstrapped += result.changed() ? 1 : 0;
            return result.changed();
        } catch (CommandFailure e) {
            throw new GroupFailure(String.valueOf(e.getMessage()));
        }
    }
}
