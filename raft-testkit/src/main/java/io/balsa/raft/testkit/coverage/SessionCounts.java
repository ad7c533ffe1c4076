package io.balsa.raft.testkit.coverage;

import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRefusal;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;

/** Counts the outcomes of session entries, each when it is first applied. */
final class SessionCounts {

    private final Coverage coverage;
    private long lastCountedIndex; // the last session entry that any server applied

    SessionCounts(Coverage coverage) {
        this.coverage = coverage;
    }

    void onApplied(EntryRun run, long index, byte[] result) {
        if (run.kind() == EntryKind.SESSION
                && index > lastCountedIndex
                && !SessionRequest.hasLaterVersion(run.payload(index))) { // skips activations of feature levels
            lastCountedIndex = index;
            onResult(SessionAnswer.decode(result));
        }
    }

    private void onResult(SessionAnswer result) {
        switch (result) {
            case SessionAnswer.Opened _ -> coverage.see(Mark.SESSION_OPENED);
            case SessionAnswer.KeptAlive _ -> coverage.see(Mark.SESSION_KEPT_ALIVE);
            case SessionAnswer.Closed _ -> coverage.see(Mark.SESSION_CLOSED);
            case SessionAnswer.Executed executed -> {
                coverage.see(Mark.SESSION_EXECUTED);
                coverage.count(Counter.DUPLICATES_SUPPRESSED, executed.repeated() ? 1 : 0);
            }
            case SessionAnswer.Failed _ -> coverage.see(Mark.SESSION_FAILED);
            case SessionAnswer.ResultDropped _ -> {
                coverage.see(Mark.SESSION_RESULT_DROPPED);
                coverage.count(Counter.DUPLICATES_SUPPRESSED);
            }
            case SessionAnswer.Refused refused -> onRefusal(refused.reason());
            default -> {}
        }
    }

    private void onRefusal(SessionRefusal reason) {
        coverage.see(Mark.SESSION_REFUSED);
        coverage.see(
                switch (reason) {
                    case SESSION_EXPIRED -> Mark.SESSION_REFUSAL_SESSION_EXPIRED;
                    case ALREADY_ACKNOWLEDGED -> Mark.SESSION_REFUSAL_ALREADY_ACKNOWLEDGED;
                    case SEQUENCE_REUSED -> Mark.SESSION_REFUSAL_SEQUENCE_REUSED;
                    case TOO_MANY_UNACKNOWLEDGED -> Mark.SESSION_REFUSAL_TOO_MANY_UNACKNOWLEDGED;
                    case MALFORMED -> Mark.SESSION_REFUSAL_MALFORMED;
                });
    }
}
