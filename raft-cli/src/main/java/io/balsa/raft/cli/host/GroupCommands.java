package io.balsa.raft.cli.host;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.remote.admin.HostClient;
import io.balsa.raft.remote.admin.HttpCallException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa group}: the life cycle of groups and their replicas. */
@Command(
        name = "group",
        description = "Lists, creates and deletes the groups of multi-group hosts.",
        subcommands = {
            GroupListCommand.class,
            CreateGroupCommand.class,
            GroupCommands.Join.class,
            GroupCommands.Restart.class,
            GroupCommands.Delete.class,
            GroupCommands.Destroy.class
        })
public final class GroupCommands {

    private GroupCommands() {}

    /** A replica that is already deleted counts as done, so that an interrupted command can be repeated. */
    private static Step unlessDeleted(Step deletion) {
        return group -> {
            try {
                deletion.run(group);
            } catch (HttpCallException e) {
                if (e.status() != 410) {
                    throw e;
                }
            }
        };
    }

    /** What a command does to one group. */
    interface Step {
        void run(int group) throws CommandFailure;

        /** Runs after the last group. */
        default void finish(Tally tally) throws InterruptedException {}
    }

    /** Runs a step for each group. A refusal of one group does not stop the others; a failure of a host does. */
    abstract static class EachGroup extends BulkCommand {

        @Parameters(index = "0", paramLabel = "GROUPS", description = "Group ids and ranges, such as 7 or 0-99,200.")
        private String groups = "";

        private final String action;

        EachGroup(String action) {
            this.action = action;
        }

        /** How the summary begins. */
        String action() {
            return action;
        }

        abstract Step prepare(Hosts hosts) throws CommandFailure;

        @Override
        public final Integer call() throws CommandFailure, InterruptedException {
            int[] ids = GroupIds.parse(groups).toArray();
            Step step = prepare(Hosts.find(options));
            Tally tally = new Tally();
            for (int group : ids) {
                try {
                    step.run(group);
                    tally.succeed(1);
                } catch (CommandFailure e) {
                    tally.fail(group, String.valueOf(e.getMessage()));
                } catch (HttpCallException e) {
                    if (e.status() == 0 || e.isAccessDenied()) {
                        tally.fail(group, "the command stopped here");
                        report(action(), tally);
                        throw e;
                    }
                    tally.fail(group, String.valueOf(e.getMessage()));
                }
            }
            step.finish(tally);
            return report(action(), tally);
        }
    }

    /** A command for the replicas on one host. */
    abstract static class OnHost extends EachGroup {

        @Option(names = "--host", required = true, paramLabel = "ID", description = "The host of the replicas.")
        long host;

        OnHost(String action) {
            super(action);
        }
    }

    @Command(
            name = "join",
            description =
                    "Starts empty replicas. Unless the host is a member already, make it one with 'add --group N'.")
    static final class Join extends OnHost {

        Join() {
            super("joined");
        }

        @Override
        Step prepare(Hosts hosts) throws CommandFailure {
            HostClient target = hosts.require(host);
            return group -> {
                GroupView view = hosts.view(group);
                Optional<String> loss = view.needsRecovery(hosts.running().keySet());
                if (loss.isPresent()) {
                    throw new CommandFailure(loss.get());
                }
                if (view.on(host).isEmpty()) {
                    target.join(group, view.seedsFor(host));
                } else {
                    warn("group " + group + " already has a replica on host " + host);
                }
            };
        }
    }

    @Command(name = "restart", description = "Reopens replicas with new state machines, for example after a failure.")
    static final class Restart extends OnHost {

        Restart() {
            super("restarted");
        }

        @Override
        Step prepare(Hosts hosts) throws CommandFailure {
            return hosts.require(host)::restart;
        }
    }

    @Command(name = "delete", description = "Deletes replicas that were removed from their groups.")
    static final class Delete extends OnHost {

        Delete() {
            super("deleted the replica of");
        }

        @Override
        Step prepare(Hosts hosts) throws CommandFailure {
            return unlessDeleted(hosts.require(host)::delete);
        }
    }

    @Command(name = "destroy", description = "Deletes replicas even if they are members. This cannot be undone.")
    static final class Destroy extends EachGroup {

        @Option(names = "--host", paramLabel = "ID", description = "Destroy only this host's replicas.")
        private @Nullable Long host;

        @Option(names = "--all-hosts", description = "Destroy every replica, which ends the groups.")
        private boolean allHosts;

        @Option(names = "--yes", description = "Confirm the loss of the data.")
        private boolean confirmed;

        Destroy() {
            super("destroyed replicas of");
        }

        @Override
        Step prepare(Hosts hosts) throws CommandFailure {
            if (!confirmed || allHosts == (host != null)) {
                throw new CommandFailure(
                        ExitCode.USAGE, "this deletes data for good: give either --host or --all-hosts, and --yes");
            }
            return host == null ? group -> destroyAll(hosts, group) : unlessDeleted(hosts.require(host)::destroy);
        }

        /** A member that is down would keep a replica, and no other host would remember it. */
        private static void destroyAll(Hosts hosts, int group) throws CommandFailure {
            List<Replica> reports = hosts.ask(group);
            if (reports.stream().noneMatch(Replica::isStored)
                    && reports.stream().anyMatch(Replica::isDeleted)
                    && hosts.errors().isEmpty()) {
                return;
            }
            List<Replica> replicas = hosts.replicas(group);
            for (long member : Collections.max(replicas, Replica.FRESHNESS).memberIds()) {
                hosts.require(member);
            }
            for (Replica replica : replicas) {
                hosts.require(replica.host()).destroy(group);
            }
        }
    }
}
