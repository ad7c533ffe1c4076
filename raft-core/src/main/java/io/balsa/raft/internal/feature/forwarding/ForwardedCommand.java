package io.balsa.raft.internal.feature.forwarding;

import io.balsa.raft.Applied;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.core.message.ForwardedFailure;
import io.balsa.raft.internal.core.message.ForwardedProposal;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.request.Proposal;

/** A proposal forwarded by a follower, which receives the result. */
final class ForwardedCommand extends Proposal {

    private final ForwardedProposal request;
    private final ForwardedIntake intake;
    private volatile boolean ended;

    ForwardedCommand(ForwardedProposal request, ForwardedIntake intake) {
        super(request.kind(), request.command());
        this.request = request;
        this.intake = intake;
    }

    ForwardedProposal request() {
        return request;
    }

    boolean hasEnded() {
        return ended;
    }

    /** Bypasses the callback executor: no user future is involved. */
    @Override
    public void complete(Applied applied, Completer completer) {
        ended = true;
        intake.applied(request, applied);
    }

    @Override
    public void beforeStop(RaftException failure) {
        intake.explain(request, ForwardedFailure.Reason.STOPPED, failure);
    }

    @Override
    public void fail(RaftException failure, Completer completer) {
        ended = true;
        boolean isFinal = failure instanceof ProposalRefusedException refused
                && refused.reason() == ProposalRefusedException.Reason.INVALID;
        if (!isFinal) {
            intake.failed(request, failure);
        } else {
            intake.explain(request, ForwardedFailure.Reason.FAILED, failure);
        }
    }
}
