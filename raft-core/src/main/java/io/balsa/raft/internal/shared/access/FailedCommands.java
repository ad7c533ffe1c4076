package io.balsa.raft.internal.shared.access;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.internal.shared.session.FailureMessage;
import java.util.Optional;

/** The refusal that the proposer of a failed command gets. */
public final class FailedCommands {

    private FailedCommands() {}

    public static ProposalRefusedException refusalOf(CommandFailedException failure) {
        String message = new FailureMessage(failure.code(), String.valueOf(failure.getMessage())).text();
        return new ProposalRefusedException(ProposalRefusedException.Reason.INVALID, message, failure);
    }

    /** The refusal that has this message; empty if the message is not that of a failed command. */
    public static Optional<ProposalRefusedException> parse(String message) {
        return FailureMessage.parse(message)
                .map(parsed -> refusalOf(new CommandFailedException(parsed.code(), parsed.detail(), null)));
    }

    /** Whether the state machine has failed the command. Unlike other refusals, this one also settles a session's earlier attempts. */
    public static boolean isFailure(Throwable failure) {
        return failure instanceof ProposalRefusedException
                && FailureMessage.parse(failure.getMessage()).isPresent();
    }
}
