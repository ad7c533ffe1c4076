package io.balsa.raft.testkit.workload;

import io.balsa.raft.Command;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRefusal;
import io.balsa.raft.testkit.oracle.Violation;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Checks from the clients' side that every session command takes effect exactly once (R4). */
final class SessionWatch {

    /** A command that must never be applied. */
    private static final ByteBuffer FORBIDDEN = ByteBuffer.wrap(Registers.put("k0", "never"));

    // These sets are never iterated, so their hash order cannot affect a run.
    private final Set<Long> sessionIds = new HashSet<>();
    private final Set<ByteBuffer> proposed = new HashSet<>();
    private final Set<ByteBuffer> applied = new HashSet<>();

    /** Checks that a new session's id is unique. */
    void onOpened(long id) {
        if (!sessionIds.add(id)) {
            throw new Violation("R4", "session " + id + " was given to two clients");
        }
    }

    /** Records a command that must take effect once. Its bytes are unique. */
    void onProposed(byte[] command) {
        proposed.add(ByteBuffer.wrap(command));
    }

    /** A command that must never be applied, because it is sent with a used sequence number. */
    static ByteBuffer forbiddenCommand() {
        return FORBIDDEN.duplicate();
    }

    /** Called once per log index. Checks that the command was not applied at an earlier index, and is not forbidden. */
    void onApplied(Command command) {
        ByteBuffer bytes = ByteBuffer.wrap(command.data());

        if (!proposed.isEmpty() && proposed.contains(bytes) && !applied.add(bytes)) {
            throw new Violation("R4", "a command of a session is applied again: " + describe(command));
        }
        if (bytes.equals(FORBIDDEN)) {
            throw new Violation("R4", "a command with a reused sequence number is applied: " + describe(command));
        }
    }

    private static String describe(Command command) {
        return ByteFormat.of(command.data()) + ", at " + command.index();
    }

    /** Checks the reply to a late duplicate: the request must not be executed again, and its result must not change. */
    static void requireDuplicateAnswer(SessionAnswer.Executed first, SessionAnswer duplicate) {
        boolean same = duplicate instanceof SessionAnswer.Executed executed
                && executed.repeated()
                && executed.index() == first.index()
                && executed.term() == first.term()
                && Arrays.equals(executed.result(), first.result());
        Optional<SessionRefusal> refusal = refusalOf(duplicate);
        boolean refused = refusal.equals(Optional.of(SessionRefusal.ALREADY_ACKNOWLEDGED))
                || refusal.equals(Optional.of(SessionRefusal.SESSION_EXPIRED));
        if (!same && !refused) {
            throw new Violation(
                    "R4", "a request was applied at " + first.index() + ", was retried, and got " + duplicate);
        }
    }

    /** Checks the reply to a different command with a used sequence number. */
    static void requireRefusal(SessionAnswer answer) {
        if (refusalOf(answer).isEmpty()) {
            throw new Violation("R4", "a command with a reused sequence number got " + answer);
        }
    }

    private static Optional<SessionRefusal> refusalOf(SessionAnswer answer) {
        return answer instanceof SessionAnswer.Refused refused ? Optional.of(refused.reason()) : Optional.empty();
    }
}
