package io.balsa.raft.cli.host;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.waiting.Waits;
import io.balsa.raft.text.Lists;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code balsa group create}. A host knows only its own replicas, so the command asks them all before it bootstraps a group. */
@Command(
        name = "create",
        description = "Bootstraps groups on all their hosts, and refuses those that have lost a majority of their"
                + " replicas. If it is interrupted, repeat it with --if-not-exists.")
final class CreateGroupCommand extends GroupCommands.EachGroup {

    private static final Duration ELECTION_PATIENCE = Duration.ofSeconds(30);

    @Option(
            names = "--hosts",
            required = true,
            paramLabel = "ID[=ADDRESS],...",
            description = "The voters. A host that is in no group yet needs its peer address.")
    private String members = "";

    @Option(names = "--if-not-exists", description = "Accept groups that exist already, even if they have moved.")
    private boolean ifNotExists;

    @Option(
            names = "--application",
            paramLabel = "LEVEL",
            description = "The application level to start at (default: the lowest of the existing groups).")
    private @Nullable Integer application;

    CreateGroupCommand() {
        super("created");
    }

    @Override
    String action() {
        return ifNotExists ? "created or found" : super.action();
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
        StartLevels levels = new StartLevels(hosts, application, this::warn);
        return new GroupCommands.Step() {
            @Override
            public void run(int group) throws CommandFailure {
                createDespiteRaces(hosts, group, voters, levels);
            }

            @Override
            public void finish(Tally tally) throws InterruptedException {
                levels.confirm(options.timeout(ELECTION_PATIENCE), tally);
            }
        };
    }

    /** Another command may be creating the same replica, which its host reports only once that replica has started. */
    private void createDespiteRaces(Hosts hosts, int group, List<Member> voters, StartLevels levels)
            throws CommandFailure {
        long beganNanos = System.nanoTime();
        try (Waits.Wait wait = options.waits().begin()) {
            while (true) {
                try {
                    create(hosts, group, voters, levels);
                    return;
                } catch (HttpCallException e) {
                    boolean replicaExists = e.status() == 409 && e.refusal().isEmpty();
                    long waitedNanos = System.nanoTime() - beganNanos;
                    if (!ifNotExists
                            || !replicaExists
                            || waitedNanos > options.timeout(ELECTION_PATIENCE).toNanos()) {
                        throw e;
                    }
                }
                wait.explain("another command is creating group " + group);
                GroupBootstrap.pause();
            }
        }
    }

    private void create(Hosts hosts, int group, List<Member> voters, StartLevels levels) throws CommandFailure {
        List<Replica> reports = hosts.ask(group);
        Optional<Replica> deleted = reports.stream().filter(Replica::isDeleted).findFirst();
        GroupView stored = GroupView.of(
                        reports.stream().filter(Replica::isStored).toList())
                .get(group);
        if (stored != null) {
            complete(hosts, stored, voters, deleted.isPresent(), levels);
            return;
        }
        if (deleted.isPresent()) {
            throw new CommandFailure(deleted.get().problem());
        }
        for (Member voter : voters) {
            levels.create(voter.id().value(), group, voters);
        }
        bootstrapIfWaiting(hosts, group);
    }

    /** Hosts with the explicit bootstrap only create their replicas. */
    private void bootstrapIfWaiting(Hosts hosts, int group) throws CommandFailure {
        if (waits(hosts.view(group))) {
            new GroupBootstrap(options, Optional.empty())
                    .run(() -> new GroupBootstrap.Reports(
                            hosts.view(group), hosts::address, hosts.errorsOfNamed(Set.of())));
        }
    }

    private static boolean waits(GroupView group) {
        return !group.current().groupHasCommitted()
                && group.replicas().values().stream()
                        .anyMatch(replica -> replica.awaitsBootstrap() || replica.isEmptyInExistingGroup());
    }

    /** Does what an interrupted command left out. The missing replicas of a group that has lived only join it. */
    private void complete(Hosts hosts, GroupView group, List<Member> voters, boolean hasTombstone, StartLevels levels)
            throws CommandFailure {
        Optional<String> loss = group.needsRecovery(hosts.running().keySet());
        if (loss.isPresent()) {
            throw new CommandFailure(loss.get());
        }
        Replica current = group.current();
        List<Long> missing = current.memberIds().stream()
                .filter(id -> group.on(id).isEmpty())
                .toList();
        boolean asRequested = current.members().equals(voters) && !hasTombstone;
        if (!asRequested || (missing.isEmpty() && !waits(group))) {
            boolean acceptable = asRequested || current.groupHasCommitted();
            if (ifNotExists && acceptable) {
                return;
            }
            throw new CommandFailure("it already exists on host " + current.host()
                    + (acceptable ? "; --if-not-exists accepts that" : ", but not as requested"));
        }
        for (long id : missing) {
            if (current.groupHasCommitted()) {
                hosts.require(id).join(group.group(), group.seedsFor(id));
            } else {
                levels.create(id, group.group(), voters);
            }
        }
        if (!current.groupHasCommitted()) {
            bootstrapIfWaiting(hosts, group.group());
        }
    }
}
