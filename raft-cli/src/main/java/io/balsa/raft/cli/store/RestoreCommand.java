package io.balsa.raft.cli.store;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.remote.admin.ServerUrls;
import io.balsa.raft.storage.StorageException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code balsa restore}: seeds a store from a backup and makes its node the only member. */
@Command(
        name = "restore",
        description = "Creates the first server of a new cluster from a backup. Run it for one server only; start that"
                + " server, then 'add' the others with empty directories.")
public final class RestoreCommand extends LogSnapshotCommand.Seeding {

    @Option(names = "--address", required = true, paramLabel = "URL", description = "Peer address of the new server.")
    private String address = "";

    @Override
    public Integer call() throws CommandFailure {
        Membership alone = Membership.ofVoters(
                List.of(Member.of(id, ServerUrls.parsePeer(address).toString())));
        ExportedSnapshot backup = seed();
        try {
            group.store(data).forceMembership(alone);
        } catch (StorageException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    e.getMessage() + "; the restore is incomplete: "
                            + (group.id().isPresent()
                                    ? "finish it with force-membership --group"
                                    : "empty " + data + " and repeat it"));
        }
        print(backup);
        return ExitCode.OK;
    }
}
