package io.balsa.raft;

import java.nio.ByteBuffer;

/**
 * Checks a command before it is appended. A command that makes {@link StateMachine#apply} throw anything but a
 * {@link CommandFailedException} pauses the group until its leader has failed it; a validator keeps it out of the log. Pass one to
 * {@link RaftNode.Builder#validator}, or implement this interface in the state machine.
 *
 * <p>A node validates every command proposed to it, in a session or not, and the leader also validates those forwarded
 * to it. Entries already in the log are not validated. A validator can also {@linkplain ApplicationLevel#require declare the
 * application level} that a command needs.
 *
 * <p><b>Threads.</b> Called concurrently, by proposing threads and by the leader's consensus thread, so it must be fast
 * and must not block. It must not read the replicated state, which may change before the command is applied.
 */
@FunctionalInterface
public interface CommandValidator {

    /**
     * Returns normally to accept the command. Anything thrown refuses it as {@link ProposalRefusedException.Reason#INVALID},
     * except that an {@link OutOfMemoryError}, even as a cause, refuses it as {@link ProposalRefusedException.Reason#OVERLOADED},
     * and as {@link ProposalRefusedException.Reason#TOO_LARGE} if the same command has caused one before.
     *
     * @param command a read-only view of the proposed bytes, valid during the call
     */
    void validate(ByteBuffer command);
}
