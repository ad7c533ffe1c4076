package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.ScriptedCluster.assertViolates;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.internal.shared.session.SessionRefusal;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("SessionRulesTest: The oracle's session checks (R4)")
class SessionRulesTest {

    private static final long TERM = 3;
    private static final long SESSION = 10;
    private static final long EXPIRY_ENTRIES = 20;
    private static final byte[] RESULT = "result".getBytes(UTF_8);
    private static final SessionRequest OTHER_SESSION_COMMAND = new SessionRequest.Command(
            /* session= */ 13, /* sequence= */ 1, /* acknowledgedUpTo= */ 0, ByteBuffer.allocate(1));

    private SessionRules rules = new SessionRules();

    @BeforeEach
    void open() {
        applies(SESSION, new SessionRequest.Open(EXPIRY_ENTRIES), new SessionAnswer.Opened(SESSION));
    }

    private void applies(long index, SessionRequest request, SessionAnswer answer) {
        EntryRun run = EntryRun.of(index, TERM, EntryKind.SESSION, List.of(request.encode()));
        rules.onApplied(run, index, answer.encode());
    }

    private static SessionRequest command(long sequence, long acknowledgedUpTo, String text) {
        return new SessionRequest.Command(SESSION, sequence, acknowledgedUpTo, ByteBuffer.wrap(text.getBytes(UTF_8)));
    }

    private static SessionAnswer executed(long index, boolean repeated) {
        return new SessionAnswer.Executed(index, TERM, repeated, RESULT);
    }

    private static SessionAnswer refused(SessionRefusal reason) {
        return new SessionAnswer.Refused(reason);
    }

    @Test
    @DisplayName("accept a duplicate that gets its first result until the client acknowledges it")
    void acceptsDuplicates() {
        applies(11, command(1, 0, "a"), executed(11, /* repeated= */ false));
        applies(12, command(1, 0, "a"), executed(11, /* repeated= */ true));
        applies(13, command(2, 1, "b"), executed(13, /* repeated= */ false));
        applies(14, command(1, 0, "a"), refused(SessionRefusal.ALREADY_ACKNOWLEDGED));
        applies(15, new SessionRequest.Close(SESSION), new SessionAnswer.Closed());
        applies(16, command(2, 0, "b"), refused(SessionRefusal.SESSION_EXPIRED));
    }

    /** Session 10 uses up the limit on stored results that all sessions share. Then session 13 is opened. */
    private void reachTheResultLimit() {
        rules.limitTo(new SessionLimits(
                /* maxSessions= */ 5,
                /* maxUnacknowledged= */ 2,
                /* maxUnacknowledgedInAll= */ 2,
                /* maxResultBytes= */ 100,
                /* maxResultBytesInAll= */ 100));
        applies(11, command(1, 0, "a"), executed(11, /* repeated= */ false));
        applies(12, command(2, 0, "b"), executed(12, /* repeated= */ false));
        applies(13, new SessionRequest.Open(EXPIRY_ENTRIES), new SessionAnswer.Opened(13));
    }

    /** Library level 3 gives sessions ids that are not log indexes, and lets one session evict another's results. */
    private void activateLevelThree(long index) {
        byte[] state =
                ByteBuffer.allocate(6).put((byte) 2).put((byte) 1).putInt(3).array();
        rules.onApplied(EntryRun.of(index, TERM, EntryKind.SESSION, List.of(state)), index, new byte[0]);
    }

    @Test
    @DisplayName("reject executing a command below level 3 once the limit on stored results is reached")
    void reclaimsTooEarly() {
        reachTheResultLimit();

        assertViolates("R4", () -> applies(14, OTHER_SESSION_COMMAND, executed(14, /* repeated= */ false)));
    }

    @Test
    @DisplayName("reject refusing a command at level 3 instead of reclaiming other sessions' results")
    void doesNotReclaim() {
        reachTheResultLimit();
        activateLevelThree(14);

        assertViolates("R4", () -> applies(15, OTHER_SESSION_COMMAND, refused(SessionRefusal.TOO_MANY_UNACKNOWLEDGED)));
    }

    @Test
    @DisplayName("reject a command that is run again after its result was reclaimed")
    void runsAgainAfterReclaiming() {
        reachTheResultLimit();
        activateLevelThree(14);
        applies(15, OTHER_SESSION_COMMAND, executed(15, /* repeated= */ false));
        applies(16, command(1, 0, "a"), refused(SessionRefusal.ALREADY_ACKNOWLEDGED));

        assertViolates("R4", () -> applies(17, command(2, 0, "b"), executed(17, /* repeated= */ false)));
    }

    @Test
    @DisplayName("reject a session id at level 3 that is a log index")
    void idIsAnIndex() {
        activateLevelThree(11);

        assertViolates("R4", () -> applies(12, new SessionRequest.Open(EXPIRY_ENTRIES), new SessionAnswer.Opened(12)));
    }

    @Test
    @DisplayName("reject a session id at level 3 that was already assigned before a restore")
    void idReusedAfterRestore() {
        activateLevelThree(11);
        applies(13, new SessionRequest.Open(EXPIRY_ENTRIES), new SessionAnswer.Opened(1L << 62));
        restoreAt(11);

        assertViolates(
                "R4", () -> applies(13, new SessionRequest.Open(EXPIRY_ENTRIES), new SessionAnswer.Opened(1L << 62)));
    }

    @Test
    @DisplayName("reject a session that outlives a restore at level 3")
    void outlivesRestore() {
        activateLevelThree(11);
        restoreAt(11);

        assertViolates("R4", () -> applies(13, command(1, 0, "a"), executed(13, /* repeated= */ false)));
    }

    private void restoreAt(long index) {
        SessionRules before = rules;
        rules = new SessionRules();
        rules.copyPrefixOf(before, 1, index);
    }

    @Test
    @DisplayName("reject a command that is executed twice")
    void runsAgain() {
        applies(11, command(1, 0, "a"), executed(11, /* repeated= */ false));

        assertViolates("R4", () -> applies(12, command(1, 0, "a"), executed(12, /* repeated= */ false)));
    }

    @Test
    @DisplayName("reject a duplicate with a different result")
    void anotherResult() {
        applies(11, command(1, 0, "a"), executed(11, /* repeated= */ false));
        SessionAnswer other = new SessionAnswer.Executed(11, TERM, /* repeated= */ true, "other".getBytes(UTF_8));

        assertViolates("R4", () -> applies(12, command(1, 0, "a"), other));
    }

    @Test
    @DisplayName("reject a new command that is not executed")
    void notExecuted() {
        assertViolates("R4", () -> applies(11, command(1, 0, "a"), executed(10, /* repeated= */ true)));
    }

    @Test
    @DisplayName("reject a different command that gets the result of a reused sequence number")
    void reusedNumber() {
        applies(11, command(1, 0, "a"), executed(11, /* repeated= */ false));

        assertViolates("R4", () -> applies(12, command(1, 0, "b"), executed(11, /* repeated= */ true)));
    }

    @Test
    @DisplayName("reject an acknowledged command that is executed again")
    void executedAgainAfterAcknowledgement() {
        applies(11, command(1, 0, "a"), executed(11, /* repeated= */ false));
        applies(12, new SessionRequest.KeepAlive(SESSION, 1), new SessionAnswer.KeptAlive());

        assertViolates("R4", () -> applies(13, command(1, 0, "a"), executed(13, /* repeated= */ false)));
    }

    @Test
    @DisplayName("reject a session that expires one entry too late")
    void endsLate() {
        assertViolates(
                "R4",
                () -> applies(
                        SESSION + EXPIRY_ENTRIES + 1,
                        new SessionRequest.KeepAlive(SESSION, 0),
                        new SessionAnswer.KeptAlive()));
    }

    @Test
    @DisplayName("reject a session that expires one entry too early")
    void endsEarly() {
        assertViolates(
                "R4",
                () -> applies(SESSION + EXPIRY_ENTRIES, command(1, 0, "a"), refused(SessionRefusal.SESSION_EXPIRED)));
    }

    @Test
    @DisplayName("accept a session that stays open because it is used")
    void useExtendsASession() {
        applies(SESSION + EXPIRY_ENTRIES, new SessionRequest.KeepAlive(SESSION, 0), new SessionAnswer.KeptAlive());
        applies(
                SESSION + 2 * EXPIRY_ENTRIES,
                command(1, 0, "a"),
                executed(SESSION + 2 * EXPIRY_ENTRIES, /* repeated= */ false));
        applies(SESSION + 3 * EXPIRY_ENTRIES + 1, command(1, 0, "a"), refused(SessionRefusal.SESSION_EXPIRED));
    }

    @Test
    @DisplayName("reject a session below level 3 whose id is not its entry's index")
    void anotherId() {
        assertViolates(
                "R4", () -> applies(11, new SessionRequest.Open(EXPIRY_ENTRIES), new SessionAnswer.Opened(SESSION)));
    }
}
