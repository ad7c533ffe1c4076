package io.balsa.raft.cli.store;

import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.Printer;
import io.balsa.raft.cli.common.Subcommand;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.file.OfflineStore.ForcedMembership;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code balsa force-membership}: the last resort after permanent quorum loss. */
@Command(
        name = "force-membership",
        description = "LAST RESORT after permanent quorum loss: makes one stopped server the only member."
                + " Acknowledged writes may be lost. Run it only on the full replica with the most up-to-date log;"
                + " all others must rejoin with empty directories and new ids. See docs/operating/recovery.md.")
public final class ForceMembershipCommand extends Subcommand {

    @Option(names = "--data", required = true, paramLabel = "DIR", description = "The server's data directory.")
    private Path data = Path.of("");

    @Option(names = "--id", required = true, paramLabel = "N", description = "Node id of the server.")
    private long id;

    @Option(names = "--address", required = true, paramLabel = "URL", description = "Its peer address from now on.")
    private String address = "";

    @Option(names = "--yes", description = "Confirm that the quorum is lost and all servers are stopped.")
    private boolean yes;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Mixin
    private final StoredGroupOption group = new StoredGroupOption();

    @Override
    public Integer call() {
        Member survivor = survivor();
        if (!yes) {
            throw usageError("this may lose acknowledged writes; if the quorum is permanently lost, stop all servers,"
                    + " copy this directory, and add --yes");
        }
        ForcedMembership forced = group.store(data).forceMembership(Membership.ofVoters(List.of(survivor)));
        Printer out = out();
        if (json) {
            Map<String, Object> answer = new LinkedHashMap<>();
            answer.put(
                    "before",
                    forced.before().members().values().stream()
                            .map(Member::toString)
                            .toList());
            answer.put(
                    "after",
                    forced.after().members().values().stream()
                            .map(Member::toString)
                            .toList());
            answer.put("index", forced.entry().index());
            answer.put("term", forced.entry().term());
            out.printJson(answer);
        } else {
            out.println("before: " + LogText.members(forced.before()));
            out.println("after:  " + LogText.members(forced.after()) + ", at index "
                    + forced.entry().index() + " of term " + forced.entry().term());
            out.println("record this output, and never restart the other servers with their old directories");
        }
        return ExitCode.OK;
    }

    private Member survivor() {
        try {
            return SoleMember.of(id, address);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }
}
