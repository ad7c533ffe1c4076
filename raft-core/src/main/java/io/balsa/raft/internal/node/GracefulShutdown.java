package io.balsa.raft.internal.node;

import io.balsa.raft.internal.feature.forwarding.ForwardedIntake;
import io.balsa.raft.internal.feature.forwarding.Forwarder;
import io.balsa.raft.internal.feature.time.LogTimeAppender;
import io.balsa.raft.internal.feature.verdict.VerdictKeeper;
import io.balsa.raft.internal.runtime.consensus.QuorumWatch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The parts of a replica that a close waits for, so that it loses no log time (ADR 183) and, with {@code transferOnClose},
 * fails no forwarded command (ADR 156). A host and one of its groups may close at the same time, and then both call
 * these methods.
 *
 * @param wake requests a full cycle of the consensus agent
 */
record GracefulShutdown(
        ForwardedIntake intake,
        Optional<Forwarder> forwarder,
        Optional<QuorumWatch> quorum,
        Optional<LogTimeAppender> timeAppender,
        VerdictKeeper verdicts,
        Runnable wake) {

    /** Stops forwarding. Call it before the transfer, after which this node would forward commands that it cannot wait for. */
    CompletableFuture<Void> finishOwnCommands() {
        return forwarder.map(part -> woken(part.finish())).orElse(CompletableFuture.completedFuture(null));
    }

    /** Completes if too few voters are left to elect a successor. */
    CompletableFuture<Void> whenQuorumIsLost() {
        return quorum.map(part -> woken(part.whenLost())).orElseGet(CompletableFuture::new);
    }

    /** Replies to the commands of the peers. Call it after the transfer. It takes no time in a cluster that does not forward. */
    CompletableFuture<Void> finishPeersCommands() {
        return forwarder.isPresent() || intake.isUsed()
                ? woken(intake.finish())
                : CompletableFuture.completedFuture(null);
    }

    /** Records the log time. Call it last, if this node still leads. A group without a deadline is not woken. */
    CompletableFuture<Void> finishLogTime() {
        return timeAppender
                .filter(LogTimeAppender::hasDeadline)
                .map(part -> woken(part.finish()))
                .orElse(CompletableFuture.completedFuture(null));
    }

    /** Spares the next leader an operator's decision on an entry that throws. Call it after {@link #finishLogTime}. */
    CompletableFuture<Void> finishVerdicts() {
        CompletableFuture<Void> finished = verdicts.finish();
        return finished.isDone() ? finished : woken(finished);
    }

    private CompletableFuture<Void> woken(CompletableFuture<Void> future) {
        wake.run();
        return future;
    }
}
