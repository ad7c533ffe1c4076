package io.balsa.raft.cli.scan;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/** The {@code --all-groups} option of the commands that talk to a cluster. */
public final class AllGroupsOption {

    @Option(names = "--all-groups", description = "Cover every group on every host, one group after another.")
    private boolean given;

    @Option(
            names = "--without-host",
            split = ",",
            paramLabel = "ID",
            description = "With --all-groups: accept that this host is down. Groups that only it knows are left out.")
    private List<Long> withoutHosts = new ArrayList<>();

    /** Whether all groups are wanted. Refuses options that contradict the answer. */
    public boolean isGiven(ClusterOptions options) throws CommandFailure {
        if (given && options.namesGroup()) {
            throw new CommandFailure(ExitCode.USAGE, "give either --group or --all-groups");
        }
        if (!given && !withoutHosts.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--without-host needs --all-groups");
        }
        return given;
    }

    public GroupScan scan(ClusterOptions options) throws CommandFailure {
        return new GroupScan(options, new TreeSet<>(withoutHosts));
    }
}
