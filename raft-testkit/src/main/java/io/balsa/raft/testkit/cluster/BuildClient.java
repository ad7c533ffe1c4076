package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.workload.Ledger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A client that sends one kind of a {@link Build}'s commands, with and without a session. It acknowledges no result, and retries old
 * commands throughout the faults, so that retries meet results that have passed through snapshots, restarts and other builds.
 */
final class BuildClient {

    private static final long MAX_GAP_NANOS = 300_000_000;

    private final ClusterRun run;
    private final String prefix;
    private final Draws draws;
    private final Ledger ledger;
    private final List<byte[]> inSession = new ArrayList<>(); // by sequence number, from 1
    private final Set<ByteBuffer> failed = new HashSet<>(); // never iterated
    private long session;

    BuildClient(ClusterRun run, String prefix) {
        this.run = run;
        this.prefix = prefix;
        draws = Draws.stream(run.plan().seed(), prefix);
        ledger = run.workload().ledger();
    }

    void start() {
        start(_ -> true);
    }

    /** Starts, and skips the requests for servers that do not match at their time. */
    void start(Predicate<SimulatedServer> isTarget) {
        for (long at = 0; at < run.plan().timing().chaosNanos(); at += draws.between(1, MAX_GAP_NANOS)) {
            run.world().in(at, () -> {
                SimulatedServer any =
                        run.servers().get(draws.nextInt(run.servers().size()));
                Optional.of(draws.chance(0.3) ? any : run.nemesis().leader().orElse(any))
                        .filter(isTarget)
                        .flatMap(SimulatedServer::node)
                        .ifPresent(this::send);
            });
        }
    }

    private void send(RaftNode node) {
        if (draws.chance(0.3)) {
            byte[] command = newCommand();
            check(command, node.propose(command.clone()).thenApply(Applied::result));
        } else if (session == 0) {
            var _ = node.sessions()
                    .propose(new SessionRequest.Open(1_000_000).encode())
                    .thenAccept(answer -> {
                        if (session == 0 && SessionAnswer.decode(answer) instanceof SessionAnswer.Opened opened) {
                            session = opened.session();
                        }
                    });
        } else {
            int number = inSession.isEmpty() || draws.chance(0.4) ? inSession.size() : draws.nextInt(inSession.size());
            if (number == inSession.size()) {
                inSession.add(newCommand());
            }
            byte[] command = inSession.get(number);
            check(
                    command,
                    node.sessions()
                            .propose(new SessionRequest.Command(session, number + 1L, 0, ByteBuffer.wrap(command))
                                    .encode()));
        }
    }

    /** The ledger learns no outcome, so it checks only that the command runs at most once. */
    private byte[] newCommand() {
        byte[] command = (prefix + draws.nextLong()).getBytes(StandardCharsets.UTF_8);
        ledger.propose(command);
        return command;
    }

    private void check(byte[] command, CompletableFuture<byte[]> outcome) {
        int code = Build.failureCodeOf(command);
        var _ = outcome.whenComplete((byte[] result, @Nullable Throwable failure) ->
                ledger.runRecordingViolation(() -> {
                    if (failure == null) {
                        if (Arrays.equals(result, new SessionAnswer.Failed(code).encode())) {
                            throw new Violation("R6", "a failed command was acknowledged");
                        }
                        return;
                    }
                    Ledger.requireRaftException(failure);
                    Ledger.commandFailure(failure).ifPresent(cause -> {
                        if (cause.code() != code) {
                            throw new Violation(
                                    "R6", "a command got the failure code " + cause.code() + " instead of " + code);
                        }
                        run.coverage().count(Counter.FAILURES_REPEATED, failed.add(ByteBuffer.wrap(command)) ? 0 : 1);
                    });
                }));
    }
}
