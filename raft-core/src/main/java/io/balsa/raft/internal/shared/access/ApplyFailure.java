package io.balsa.raft.internal.shared.access;

import io.balsa.raft.OutcomeUnknownException;

/**
 * Where and why the state machine stopped a node.
 *
 * @param history the history id, or a stand-in for a history that has none
 * @param firstIndex with {@code lastIndex}, the entry that failed, or the batch or transaction that failed as a whole
 * @param term the term of the entry at {@code lastIndex}
 * @param skippable whether it is a single command, which an operator can skip
 * @param replayed whether the log held the entry when the node started, so that an earlier process may have applied it
 */
public record ApplyFailure(
        String history,
        long firstIndex,
        long lastIndex,
        long term,
        boolean skippable,
        boolean replayed,
        Throwable cause) {

    /** The location, as a clause for messages. */
    public String location() {
        return "the state machine failed at index " + firstIndex + (lastIndex == firstIndex ? "" : " to " + lastIndex)
                + (replayed ? ", in a replay" : ", at its first attempt")
                + (skippable ? "; the command is " + history + ":" + firstIndex + ":" + term : "");
    }

    /** The same failure of a proposal, with the state machine's exception as its cause. */
    public OutcomeUnknownException explain(String message) {
        return new OutcomeUnknownException(message + " (" + location() + "): " + cause, cause);
    }
}
