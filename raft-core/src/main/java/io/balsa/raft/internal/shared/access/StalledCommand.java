package io.balsa.raft.internal.shared.access;

/**
 * The command, or batch of commands, inside which the apply thread has stalled (ADR 192).
 *
 * @param history the history id, or a stand-in for a history that has none
 * @param firstIndex with {@code lastIndex}, the command, or the batch if the state machine does not show which command it runs
 * @param replayed whether the log held the entry when the node started, so that an earlier process may have applied it
 * @param nanos for how long the thread has made no progress
 */
public record StalledCommand(String history, long firstIndex, long lastIndex, long term, boolean replayed, long nanos) {

    /** The location, as a clause for messages. */
    public String location() {
        return (firstIndex == lastIndex
                        ? "it is inside the command " + history + ":" + firstIndex + ":" + term
                        : "it is inside the commands at index " + firstIndex + " to " + lastIndex)
                + (replayed ? ", in a replay" : ", at its first attempt");
    }
}
