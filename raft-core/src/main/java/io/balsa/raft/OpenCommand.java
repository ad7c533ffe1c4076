package io.balsa.raft;

import io.balsa.raft.async.OwnedFuture;
import io.balsa.raft.async.SessionQueues;
import java.util.function.BooleanSupplier;

/**
 * A session's command whose outcome the client does not know yet.
 *
 * @param sequence its sequence number
 * @param command its bytes, which are never modified
 * @param answer the caller's future
 * @param mayBeApplied whether it was proposed before and may be in a log
 * @param isLate whether {@code maxQueueDelay} has passed since the command was proposed; never true after {@code resolve}
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
record OpenCommand(
        long sequence,
        byte[] command,
        OwnedFuture<Applied> answer,
        Phase phase,
        boolean mayBeApplied,
        BooleanSupplier isLate) {

    enum Phase {
        /** It waits for earlier commands before it is sent. */
        QUEUED,
        /** It is being proposed. */
        IN_FLIGHT,
        /** Its retries have ended, so only the caller can resolve or abandon it. */
        LEFT_BEHIND
    }

    /** A command that is proposed for the first time. */
    static OpenCommand first(long sequence, byte[] command, Phase phase, BooleanSupplier isLate) {
        return new OpenCommand(sequence, command, new OwnedFuture<>(), phase, false, isLate);
    }

    /** A command that may have been proposed before, and is not in flight. */
    static OpenCommand leftBehind(long sequence, byte[] command) {
        return new OpenCommand(
                sequence, command, new OwnedFuture<>(), Phase.LEFT_BEHIND, true, SessionQueues.NEVER_LATE);
    }

    /** This command with a future for a new caller. */
    OpenCommand again(Phase next) {
        return new OpenCommand(sequence, command, new OwnedFuture<>(), next, mayBeApplied, SessionQueues.NEVER_LATE);
    }

    OpenCommand inFlight() {
        return new OpenCommand(sequence, command, answer, Phase.IN_FLIGHT, mayBeApplied, isLate);
    }
}
