package io.balsa.raft.cli.host;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.remote.admin.HostClient;
import io.balsa.raft.remote.waiting.Waits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa host rejoin}. The other hosts' memberships say which replicas the host has lost, so the command can be repeated. */
@Command(
        name = "rejoin",
        description = "Gives a host that lost its disk its replicas back, and waits until they vote again. Gives up"
                + " after --timeout without progress; repeat it to resume.")
final class RejoinHostCommand extends BulkCommand {

    @Parameters(index = "0", paramLabel = "ID", description = "The host, running under its old id and address.")
    private long id;

    /** What each group had committed when the command first saw it with a leader. */
    private final Map<Integer, Long> goals = new HashMap<>();

    @Override
    public Integer call() throws CommandFailure, InterruptedException {
        Hosts hosts = Hosts.find(options);
        HostClient host = hosts.require(id);
        int fewest = Integer.MAX_VALUE;
        long progressNanos = System.nanoTime();
        try (Waits.Wait wait = options.waits().begin()) {
            while (true) {
                List<GroupView> groups = hosts.groups().values().stream()
                        .filter(group -> group.current().member(id).isPresent())
                        .toList();
                if (groups.isEmpty()) {
                    throw new CommandFailure(
                            "found no group of host " + id + ": check the id, and add one of its peers to --cluster");
                }
                SortedMap<Integer, String> lost = new TreeMap<>();
                SortedMap<Integer, String> waiting = new TreeMap<>();
                for (GroupView group : groups) {
                    group.needsRecovery(hosts.running().keySet())
                            .ifPresentOrElse(
                                    loss -> lost.put(group.group(), loss),
                                    () -> advance(host, group).ifPresent(reason -> waiting.put(group.group(), reason)));
                }
                if (!waiting.isEmpty() && waiting.size() < fewest) {
                    wait.restart();
                    fewest = waiting.size();
                    progressNanos = System.nanoTime();
                    progress("groups to catch up: " + fewest);
                }
                Duration idle = Duration.ofNanos(System.nanoTime() - progressNanos);
                if (waiting.isEmpty() || idle.compareTo(options.timeout(Hosts.DEFAULT_TIMEOUT)) > 0) {
                    lost.putAll(waiting);
                    return finish(hosts, groups, lost);
                }
                wait.explain("group " + waiting.firstKey() + ": " + waiting.get(waiting.firstKey()));
                HostCommands.pause();
            }
        }
    }

    /** Joins the group if necessary, and says what remains to be waited for. */
    private Optional<String> advance(HostClient host, GroupView group) {
        Replica current = group.current();
        if (group.on(id).isEmpty()) {
            host.join(group.group(), group.seedsFor(id));
        }
        if (!group.isSettled()) {
            return Optional.of("it has no leader, or its membership is changing");
        }
        long goal = goals.computeIfAbsent(group.group(), _ -> current.commitIndex());
        return group.obstacle(id, goal)
                .or(() -> current.recovering().contains(id) ? Optional.of("cannot vote yet") : Optional.empty())
                .map(obstacle -> "host " + id + " " + obstacle);
    }

    private int finish(Hosts hosts, List<GroupView> groups, SortedMap<Integer, String> failures) {
        Tally tally = new Tally();
        tally.succeed(groups.size() - failures.size());
        failures.forEach(tally::fail);
        hosts.errors()
                .forEach(error -> tally.error("cannot tell whether host " + id + " has further groups: " + error));
        return report("host " + id + " has caught up in", tally);
    }
}
