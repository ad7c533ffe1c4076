package io.balsa.raft.testkit.cluster;

import io.balsa.raft.CommandValidator;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.Ledger;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client that proposes invalid commands, with and without a session. No leader may append a command that its
 * validator refuses (V1).
 *
 * <p>The last byte of a command names the one server whose validator accepts it, as can happen during a rolling
 * upgrade. Without that, no follower would ever forward an invalid command.
 */
final class InvalidCommands {

    private static final byte[] PREFIX =
            ("delete " + RegisterWorkload.UNUSED_KEY + " ").getBytes(StandardCharsets.UTF_8);
    private static final long MAX_GAP_NANOS = 250_000_000;

    private final ClusterRun run;
    private final Draws draws;

    InvalidCommands(ClusterRun run) {
        this.run = run;
        draws = Draws.stream(run.plan().seed(), "invalid commands");
    }

    static List<CommandValidator> validators(Plan plan, int server) {
        CommandValidator validator = command -> {
            if (isInvalid(command, server)) {
                throw new IllegalArgumentException("unknown on server " + server);
            }
        };
        return plan.has(Trait.VALIDATOR) ? List.of(validator) : List.of();
    }

    /**
     * Whether this server's validator refuses the command. Only the end of the payload matters, because a session
     * request ends with its command.
     */
    private static boolean isInvalid(ByteBuffer payload, int server) {
        int last = payload.limit() - 1;
        return payload.remaining() > PREFIX.length
                && payload.slice(last - PREFIX.length, PREFIX.length).equals(ByteBuffer.wrap(PREFIX))
                && payload.get(last) != '0' + server;
    }

    static void checkAppended(SimulatedServer server, Ready ready) {
        for (EntryRun entries : ready.entries()) {
            boolean appendedAsLeader = ready.role() == RaftRole.LEADER && entries.term() == ready.term();
            for (long index = entries.firstIndex(); appendedAsLeader && index <= entries.lastIndex(); index++) {
                if (isInvalid(entries.payload(index), server.number())) {
                    throw new Violation("V1", server + " appends a command that its validator refuses, at " + index);
                }
            }
        }
    }

    void start() {
        for (long at = 0; at < run.plan().timing().chaosNanos(); at += draws.between(1, MAX_GAP_NANOS)) {
            SimulatedServer server =
                    run.servers().get(draws.nextInt(run.servers().size()));
            int acceptedBy = draws.nextBoolean() ? server.number() : 0;
            run.world().in(at, () -> server.node().ifPresent(node -> propose(node, acceptedBy)));
        }
    }

    private void propose(RaftNode node, int acceptedBy) {
        byte[] command = Arrays.copyOf(PREFIX, PREFIX.length + 1);
        command[PREFIX.length] = (byte) ('0' + acceptedBy);
        Ledger ledger = run.workload().ledger();
        ledger.propose(command);
        CompletableFuture<?> result = draws.nextBoolean()
                ? node.propose(command.clone())
                : node.sessions()
                        .propose(new SessionRequest.Command(
                                        /* session= */ 1,
                                        /* sequence= */ 1,
                                        /* acknowledgedUpTo= */ 0,
                                        ByteBuffer.wrap(command))
                                .encode());
        var _ = result.whenComplete((Object _, @Nullable Throwable failure) -> ledger.runRecordingViolation(() -> {
            if (failure != null) {
                ledger.onFailed(command, failure);
                if (Ledger.raftException(failure).orElseThrow() instanceof ProposalRefusedException refused
                        && refused.reason() == ProposalRefusedException.Reason.INVALID) {
                    run.coverage().count(acceptedBy == 0 ? Counter.INVALID_REFUSED : Counter.INVALID_FORWARDED);
                }
            }
        }));
    }
}
