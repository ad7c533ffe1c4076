package io.balsa.raft.cli.coordination;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.inspect.Inspector;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa lease}: lists and revokes leases. An id is a string in JSON, because many tools round numbers of 63 bits. */
@Command(
        name = "lease",
        description = "Lists and revokes the leases of a coordination group.",
        subcommands = {LeaseCommands.ListLeases.class, LeaseCommands.Revoke.class})
public final class LeaseCommands {

    private LeaseCommands() {}

    @Command(name = "list", description = "Lists leases with the numbers of their keys and lock requests.")
    static final class ListLeases extends CoordinationCommand {

        record Row(String lease, long timeToLiveMillis, long keys, long lockRequests, String state) {}

        @Override
        void run(Coordinator coordinator, Inspector inspector) {
            printHeader("lease", "time to live", "keys", "lock requests", "state");
            inspector.leases(lease -> {
                Row row = new Row(
                        Long.toString(lease.id()),
                        lease.timeToLiveMillis(),
                        lease.keys(),
                        lease.lockRequests(),
                        lease.revoked() ? "revoked" : "active");
                print(row, row.lease(), row.timeToLiveMillis() + "ms", row.keys(), row.lockRequests(), row.state());
            });
        }
    }

    @Command(
            name = "revoke",
            description = {
                "Refuses a lease's renewals, and waits until it has ended with its keys and locks. That"
                        + " takes up to its time to live, because its owner may trust it for that long.",
                "--timeout does not limit that wait."
            })
    static final class Revoke extends CoordinationCommand {

        record Revoked(String lease, String state, long remainingMillis) {}

        @Parameters(paramLabel = "LEASE", description = "The id that 'lease list', 'lock list' or 'key list' prints.")
        private long lease;

        @Option(names = "--no-wait", description = "Exit as soon as the servers refuse the renewals.")
        private boolean noWait;

        @Override
        void run(Coordinator coordinator, Inspector inspector) throws CommandFailure {
            if (lease < 1) {
                throw usageError("a lease id must be positive");
            }
            long remainingMillis = revoke(inspector).toMillis();
            String revoked = "lease " + lease + " is revoked, and expires within about " + remainingMillis + " ms";
            if (noWait) {
                print(new Revoked(Long.toString(lease), "revoked", remainingMillis), revoked);
                return;
            }
            warn(revoked);
            inspector.awaitEnd(lease);
            print(new Revoked(Long.toString(lease), "ended", 0), "lease " + lease + " has ended");
        }

        private Duration revoke(Inspector inspector) throws CommandFailure {
            try {
                return inspector.revoke(lease).orElseThrow(() -> new CommandFailure("there is no lease " + lease));
            } catch (UnsupportedOperationException e) {
                throw new CommandFailure("refused (LEVEL_NOT_SUPPORTED): " + e.getMessage() + "; run 'upgrade'");
            }
        }
    }
}
