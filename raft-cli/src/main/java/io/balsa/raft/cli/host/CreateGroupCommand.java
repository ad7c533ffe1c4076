package io.balsa.raft.cli.host;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.text.Lists;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code balsa group create}. A host knows only its own replicas, so the command asks them all before it bootstraps a group. */
@Command(
        name = "create",
        description = "Bootstraps groups on all their hosts, and refuses those that have lost a majority of their"
                + " replicas. If it is interrupted, repeat it with --if-not-exists.")
final class CreateGroupCommand extends GroupCommands.EachGroup {

    @Option(
            names = "--hosts",
            required = true,
            paramLabel = "ID[=ADDRESS],...",
            description = "The voters. A host that is in no group yet needs its peer address.")
    private String members = "";

    @Option(names = "--if-not-exists", description = "Accept groups that exist already, even if they have moved.")
    private boolean ifNotExists;

    CreateGroupCommand() {
        super("created");
    }

    @Override
    GroupCommands.Step prepare(Hosts hosts) throws CommandFailure {
        Membership initial = Membership.ofVoters(
                Lists.parse(members).stream().map(hosts::member).toList());
        List<Member> voters = List.copyOf(initial.members().values());
        if (voters.stream().map(Member::address).distinct().count() < voters.size()) {
            throw new IllegalArgumentException("two hosts have the same address: " + members);
        }
        for (Member voter : voters) {
            hosts.require(voter.id().value());
        }
        hosts.errors().forEach(error -> warn("cannot check every host for duplicate ids: " + error));
        return group -> create(hosts, group, voters);
    }

    private void create(Hosts hosts, int group, List<Member> voters) throws CommandFailure {
        List<Replica> reports = hosts.ask(group);
        Optional<Replica> deleted = reports.stream().filter(Replica::isDeleted).findFirst();
        GroupView stored = GroupView.of(
                        reports.stream().filter(Replica::isStored).toList())
                .get(group);
        if (stored != null) {
            complete(hosts, stored, voters, deleted.isPresent());
            return;
        }
        if (deleted.isPresent()) {
            throw new CommandFailure(ExitCode.FAILED, deleted.get().problem());
        }
        for (Member voter : voters) {
            hosts.require(voter.id().value()).create(group, voters);
        }
    }

    /** Adds the replicas that an interrupted command left out. Those of a group that has lived only join it. */
    private void complete(Hosts hosts, GroupView group, List<Member> voters, boolean hasTombstone)
            throws CommandFailure {
        Optional<String> loss = group.lostQuorum(hosts.running().keySet());
        if (loss.isPresent()) {
            throw new CommandFailure(ExitCode.FAILED, loss.get());
        }
        Replica current = group.current();
        List<Long> missing = current.memberIds().stream()
                .filter(id -> group.on(id).isEmpty())
                .toList();
        boolean asRequested = current.members().equals(voters) && !hasTombstone;
        if (!asRequested || missing.isEmpty()) {
            boolean acceptable = asRequested || current.hasLived();
            if (ifNotExists && acceptable) {
                return;
            }
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "it already exists on host " + current.host()
                            + (acceptable ? "; --if-not-exists accepts that" : ", but not as requested"));
        }
        for (long id : missing) {
            if (current.hasLived()) {
                hosts.require(id).join(group.group(), group.seedsFor(id));
            } else {
                hosts.require(id).create(group.group(), voters);
            }
        }
    }
}
