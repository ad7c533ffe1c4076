package io.balsa.raft.testkit.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRefusal;
import io.balsa.raft.testkit.oracle.Violation;
import java.nio.ByteBuffer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("SessionWatchTest: The session checks of clients (R4)")
class SessionWatchTest {

    private static final SessionAnswer.Executed FIRST = executed(7, /* repeated= */ false, "done");

    private final SessionWatch watch = new SessionWatch();

    private static SessionAnswer.Executed executed(long index, boolean repeated, String result) {
        return new SessionAnswer.Executed(index, 2, repeated, result.getBytes(UTF_8));
    }

    private static void assertViolates(ThrowingCallable what) {
        assertThatThrownBy(what).isInstanceOf(Violation.class).hasMessageStartingWith("R4");
    }

    private void applies(long index, byte[] command) {
        watch.onApplied(new Command(index, 2, ByteBuffer.wrap(command)));
    }

    @Test
    @DisplayName("reject a session command that is applied at two indexes")
    void appliedTwice() {
        byte[] command = Registers.put("k1", "c1.1");
        watch.onProposed(command);
        applies(5, command);

        assertViolates(() -> applies(6, command));
    }

    @Test
    @DisplayName("accept a command without a session that is applied twice")
    void withoutSession() {
        applies(5, Registers.delete("k1"));
        applies(6, Registers.delete("k1"));
    }

    @Test
    @DisplayName("reject an applied command with a reused sequence number")
    void forbiddenCommand() {
        ByteBuffer forbiddenCommand = SessionWatch.forbiddenCommand();
        byte[] command = new byte[forbiddenCommand.remaining()];
        forbiddenCommand.get(command);

        assertViolates(() -> applies(5, command));
    }

    @Test
    @DisplayName("reject one session given to two clients")
    void sameSession() {
        watch.onOpened(9);
        watch.onOpened(10);

        assertViolates(() -> watch.onOpened(9));
    }

    @Test
    @DisplayName("reject a late duplicate that is executed, or gets a different index or result")
    void repetitions() {
        SessionWatch.requireDuplicateAnswer(FIRST, executed(7, /* repeated= */ true, "done"));

        assertViolates(() -> SessionWatch.requireDuplicateAnswer(FIRST, executed(9, /* repeated= */ false, "done")));
        assertViolates(() -> SessionWatch.requireDuplicateAnswer(FIRST, executed(9, /* repeated= */ true, "done")));
        assertViolates(() -> SessionWatch.requireDuplicateAnswer(FIRST, executed(7, /* repeated= */ true, "not done")));
    }

    @ParameterizedTest
    @DisplayName("accept the refusal of a late duplicate only if it was acknowledged or its session has expired")
    @EnumSource(SessionRefusal.class)
    void refusals(SessionRefusal reason) {
        SessionAnswer refused = new SessionAnswer.Refused(reason);
        boolean isValidReason =
                reason == SessionRefusal.ALREADY_ACKNOWLEDGED || reason == SessionRefusal.SESSION_EXPIRED;
        if (isValidReason) {
            SessionWatch.requireDuplicateAnswer(FIRST, refused);
        } else {
            assertViolates(() -> SessionWatch.requireDuplicateAnswer(FIRST, refused));
        }
    }

    @Test
    @DisplayName("reject a result for a different command with a reused sequence number")
    void reusedNumber() {
        SessionWatch.requireRefusal(new SessionAnswer.Refused(SessionRefusal.SEQUENCE_REUSED));

        assertViolates(() -> SessionWatch.requireRefusal(executed(7, /* repeated= */ true, "done")));
    }
}
