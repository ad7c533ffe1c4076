package io.balsa.raft.internal.node;

import io.balsa.raft.Applied;
import io.balsa.raft.Levels;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.feature.watch.Watch;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.read.CallerQuery;
import io.balsa.raft.internal.runtime.request.CommandCheck;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.runtime.state.Verdicts;
import io.balsa.raft.internal.runtime.telemetry.Meter;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.access.DeferredWakeups;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The admission of a node's proposals, reads and watches: it refuses a request, or queues it for an agent. {@link #submit} lists every check
 * that a local or remote proposal passes before it is queued. Runs on the caller's thread.
 */
final class Admission {

    private static final String BUDGET_EXHAUSTED = "pending commands exceed maxPendingBytes";

    private final NodeParts parts;
    private final Clock clock;
    private final NodeLifecycle lifecycle;
    private final Meter meter;
    private final CommandCheck check;

    Admission(NodeParts parts, Clock clock, NodeLifecycle lifecycle, Meter meter) {
        this.parts = parts;
        this.clock = clock;
        this.lifecycle = lifecycle;
        this.meter = meter;
        check = new CommandCheck(parts, lifecycle.application(), clock, this::libraryLevel);
    }

    private int libraryLevel() {
        RunningNode current = lifecycle.running();
        return current == null
                ? Levels.LATEST_LIBRARY
                : current.history().headerWriter().appendedLibraryLevel();
    }

    // --- proposals ---

    /** Checks the command before the node, so that no caller retries an invalid command elsewhere. */
    CompletableFuture<Applied> submit(Proposal proposal, @Nullable DeferredWakeups wakeups) {
        RunningNode current = lifecycle.running();
        ByteBudget held = current != null && check.needsReservation(proposal)
                ? current.proposals().pending()
                : null;
        if (held != null && !check.reserveUnvalidated(proposal, held)) {
            String reason =
                    check.isOversized(proposal.command()) ? "other oversized commands are pending" : BUDGET_EXHAUSTED;
            return serve(node -> node.proposals()
                    .earlyRefusal()
                    .map(CompletableFuture::<Applied>failedFuture)
                    .orElseGet(() -> overloaded(reason)));
        }
        Optional<ProposalRefusedException> unfit;
        try {
            unfit = check.refusalOf(proposal);
        } finally {
            if (held != null) {
                held.release(proposal.sizeBytes());
            }
        }
        return unfit.isPresent() ? refuse(unfit.get()) : serve(node -> queue(node.proposals(), proposal, wakeups));
    }

    private CompletableFuture<Applied> queue(
            ProposalIntake intake, Proposal proposal, @Nullable DeferredWakeups wakeups) {
        Optional<RaftException> refusal = intake.earlyRefusal();
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        Optional<ProposalRefusedException> tooLarge = intake.refusalOfOversized(check, proposal);
        if (tooLarge.isPresent()) {
            return refuse(tooLarge.get());
        }
        if (intake.isTooBusyFor(check, proposal, clock)) {
            return overloaded("commands wait for longer than the client has left");
        }
        if (!check.reserve(proposal, intake.pending())) {
            return overloaded(BUDGET_EXHAUSTED);
        }
        intake.consensus().propose(proposal, wakeups);
        return proposal.future();
    }

    // --- reads and watches ---

    <T> CompletableFuture<T> read(ReadPolicy policy, long minIndex, CallerQuery<T> query, Completion completion) {
        meter.onRead(policy);
        return serve(node -> node.proposals().isStuck()
                ? CompletableFuture.failedFuture(Verdicts.refusal())
                : node.reads()
                        .read(policy, minIndex, query, completion.forCaller(), meter)
                        .orElseGet(this::tooManyReads));
    }

    /** See {@link ReplicaReads#readExactly}. A contradicted node serves it too. */
    <T> CompletableFuture<T> readExactly(long index, LongFunction<T> query) {
        return lifecycle.ask(node -> node.reads().readExactly(index, query).orElseGet(this::tooManyReads));
    }

    <T> CompletableFuture<T> watch(ReadPolicy policy, Function<ReplicaReads, Watch<T>> start) {
        meter.onRead(policy);
        return serve(node -> {
            try {
                return start.apply(node.reads());
            } catch (ProposalRefusedException e) {
                return refuse(e);
            }
        });
    }

    // --- refusals ---

    /** Like {@link NodeLifecycle#ask}, for the commands and reads that a contradicted node or a witness refuses. */
    private <T> CompletableFuture<T> serve(Function<RunningNode, CompletableFuture<T>> request) {
        if (lifecycle.isWitness()) {
            return lifecycle.ask(node -> CompletableFuture.failedFuture(new NotLeaderException(
                    node.status().leader().filter(leader -> !leader.id().equals(parts.self())))));
        }
        Optional<RaftHealth.Problem> contradiction = lifecycle.contradiction();
        return contradiction.isEmpty() || lifecycle.hasStopped()
                ? lifecycle.ask(request)
                : CompletableFuture.failedFuture(
                        new NodeStoppedException(contradiction.get().sentence()));
    }

    private <T> CompletableFuture<T> tooManyReads() {
        return overloaded("too many pending reads");
    }

    private <T> CompletableFuture<T> overloaded(String message) {
        return refuse(new ProposalRefusedException(ProposalRefusedException.Reason.OVERLOADED, message));
    }

    private <T> CompletableFuture<T> refuse(ProposalRefusedException refusal) {
        meter.onRefused(refusal.reason());
        return CompletableFuture.failedFuture(refusal);
    }
}
