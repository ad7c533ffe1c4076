package io.balsa.raft;

/**
 * A session's command whose outcome the client does not know yet.
 *
 * @param sequence its sequence number
 * @param command its bytes, which are never modified
 * @param answer the caller's future
 * @param mayBeApplied whether it was proposed before and may be in a log
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
record OpenCommand(long sequence, byte[] command, CommandFuture answer, Phase phase, boolean mayBeApplied) {

    enum Phase {
        /** It waits for earlier commands before it is sent. */
        QUEUED,
        /** It is being proposed. */
        IN_FLIGHT,
        /** Its retries have ended. The caller can resolve it until a new command needs its place. */
        LEFT_BEHIND
    }

    /** A command that is proposed for the first time. */
    static OpenCommand first(long sequence, byte[] command, Phase phase, CommandFuture answer) {
        return new OpenCommand(sequence, command, answer, phase, false);
    }

    /** A command that may have been proposed before, and is not in flight. */
    static OpenCommand leftBehind(long sequence, byte[] command) {
        return new OpenCommand(sequence, command, CommandFuture.neverLate(), Phase.LEFT_BEHIND, true);
    }

    /** This command with a future for a new caller. */
    OpenCommand again(Phase next) {
        return new OpenCommand(sequence, command, CommandFuture.neverLate(), next, mayBeApplied);
    }

    OpenCommand inFlight() {
        return new OpenCommand(sequence, command, answer, Phase.IN_FLIGHT, mayBeApplied);
    }
}
