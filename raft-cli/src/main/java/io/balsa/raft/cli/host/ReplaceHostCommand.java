package io.balsa.raft.cli.host;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.remote.admin.HostClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.ServerUrls;
import io.balsa.raft.remote.waiting.Waits;
import io.balsa.raft.text.Endpoint;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa host replace}. Each round derives the remaining work from the groups' memberships, so the command can be repeated. */
@Command(
        name = "replace",
        description = "Replaces a host, which may be dead, in all its groups. Name the new host and a surviving one in"
                + " --cluster. Gives up after --timeout without progress; repeat it to resume.")
final class ReplaceHostCommand extends BulkCommand {

    @Parameters(index = "0", paramLabel = "OLD-ID", description = "The host to remove.")
    private long oldId;

    @Parameters(index = "1", paramLabel = "ID", description = "The new host, which must be running.")
    private long newId;

    @Parameters(index = "2", paramLabel = "ADDRESS", description = "Its peer address.")
    private String address = "";

    private final Map<Integer, String> lastErrors = new HashMap<>();
    private final Set<String> warnings = new HashSet<>();

    @Override
    public Integer call() throws CommandFailure, InterruptedException {
        if (NodeId.of(oldId).equals(NodeId.of(newId))) {
            throw new CommandFailure(
                    ExitCode.USAGE, "the new host needs a new id; for a host that lost its disk, use 'host rejoin'");
        }
        Set<Integer> affected = new HashSet<>();
        int fewest = Integer.MAX_VALUE;
        long progressNanos = System.nanoTime();
        try (Waits.Wait wait = options.waits().begin()) {
            while (true) {
                Hosts hosts = Hosts.find(options);
                HostClient successor = hosts.require(newId);
                Collection<GroupView> views = hosts.groups().values();
                List<Replica> groups = views.stream().map(GroupView::current).toList();
                List<Replica> remaining =
                        groups.stream().filter(this::isUnfinished).toList();
                if (affected.isEmpty()) {
                    check(groups, hosts.running().keySet());
                }
                remaining.forEach(group -> affected.add(group.group()));
                if (!remaining.isEmpty() && remaining.size() < fewest) {
                    wait.restart();
                    fewest = remaining.size();
                    progressNanos = System.nanoTime();
                    warn("groups to move: " + fewest);
                }
                if (remaining.isEmpty()
                        || Duration.ofNanos(System.nanoTime() - progressNanos)
                                        .compareTo(options.timeout(Hosts.DEFAULT_TIMEOUT))
                                > 0) {
                    return finish(hosts, groups, affected.size() - remaining.size());
                }
                wait.explain("group " + remaining.getFirst().group() + " needs a leader, and host " + newId
                        + " to catch up");
                for (GroupView view : views) {
                    if (isUnfinished(view.current())) {
                        if (view.on(newId).isEmpty()) {
                            successor.join(view.group(), view.seedsFor(newId));
                        }
                        correctAddress(view.current());
                    }
                }
                hosts.running().values().forEach(this::replaceOn);
                HostCommands.pause();
            }
        }
    }

    private boolean isUnfinished(Replica group) {
        return group.member(oldId).isPresent() || (group.member(newId).isPresent() && group.isChanging());
    }

    /** Refuses what cannot succeed, before anything has changed. The new host may have the address of a dead old one. */
    private void check(Collection<Replica> groups, Set<Long> running) throws CommandFailure {
        if (groups.stream()
                .noneMatch(group ->
                        group.member(oldId).or(() -> group.member(newId)).isPresent())) {
            throw new CommandFailure(
                    "found no group of host " + oldId + ": check the id, and add one of its peers to --cluster");
        }
        for (Replica group : groups) {
            for (Member member : group.members()) {
                if (member.id().value() == oldId) {
                    address = ServerUrls.peerAddress(address, Membership.ofVoters(List.of(member)));
                }
            }
            if (group.member(oldId).isPresent() && group.hasVoter(newId) && !group.isChanging()) {
                throw new CommandFailure(
                        "hosts " + oldId + " and " + newId + " are both members of group " + group.group());
            }
        }
        for (Replica group : groups) {
            for (Member member : group.members()) {
                boolean same = Endpoint.isSame(member.address(), address);
                boolean vacated = member.id().value() == oldId && !running.contains(oldId);
                if (member.id().value() == newId ? !same && group.hasVoter(newId) : same && !vacated) {
                    throw new CommandFailure("host " + member.id().value() + " has the address " + member.address()
                            + " in group " + group.group());
                }
            }
        }
    }

    /** An attempt with a mistyped address leaves learners that can never catch up. */
    private void correctAddress(Replica group) {
        if (group.member(newId)
                .filter(member -> !Endpoint.isSame(member.address(), address))
                .isPresent()) {
            try {
                options.client().group(group.group()).changeAddress(newId, address);
            } catch (HttpCallException e) {
                retryLater(e);
            }
        }
    }

    private void replaceOn(HostClient host) {
        try {
            host.replaceHost(oldId, newId, address)
                    .path("failures")
                    .forEach(failure -> lastErrors.put(
                            failure.path("group").asInt(), failure.path("error").asString()));
        } catch (HttpCallException e) {
            retryLater(e);
        }
    }

    private void retryLater(HttpCallException failure) {
        if (failure.isAccessDenied() || failure.status() == 404) {
            throw failure;
        }
        if (warnings.add(String.valueOf(failure.getMessage()))) {
            warn(failure.getMessage() + "; retrying");
        }
    }

    private int finish(Hosts hosts, Collection<Replica> groups, int replaced) {
        Tally tally = new Tally();
        tally.succeed(replaced);
        Set<Long> unasked = new TreeSet<>();
        for (Replica group : groups) {
            unasked.addAll(group.memberIds());
            if (isUnfinished(group) || group.members().isEmpty()) {
                String problem =
                        group.problem().isEmpty() ? "timed out; check that peers reach " + address : group.problem();
                tally.fail(group.group(), lastErrors.getOrDefault(group.group(), problem));
            }
        }
        unasked.removeAll(hosts.running().keySet());
        unasked.remove(oldId);
        if (!unasked.isEmpty()) {
            tally.error("hosts " + unasked + " did not report, and may share further groups with host " + oldId);
        }
        return report("host " + newId + " replaced host " + oldId + " in", tally);
    }
}
