package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.internal.runtime.pacing.ApplyPace;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.storage.EntryKind;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts waiting commands that may be refused, by session, and decides which of them are too many. One command of each session always
 * waits for its turn, for as long as its client does. Refusing that command would give its place to the client that was just served, and
 * the others would starve. The session table bounds the number of sessions. Not thread-safe.
 */
public final class SessionShares {
    private final long limitNanos;
    private Map<Long, Integer> bySession = Map.of(); // not allocated while empty
    private int count;

    /** @param limitNanos the time that the sessions' further commands may be worth together */
    SessionShares(long limitNanos) {
        this.limitNanos = limitNanos;
    }

    public void add(Proposal proposal) {
        bySession = count++ == 0 ? new HashMap<>() : bySession;
        bySession.merge(sessionOf(proposal), 1, Integer::sum);
    }

    public void remove(Proposal proposal) {
        bySession.computeIfPresent(sessionOf(proposal), (_, own) -> own == 1 ? null : own - 1);
        bySession = --count == 0 ? Map.of() : bySession;
    }

    int count() {
        return count;
    }

    /** Whether the commands beyond each session's first are worth more than the limit. */
    boolean isExceeded(ApplyPace pace, long nowNanos) {
        return isExceeded(0, pace, nowNanos);
    }

    /** @param appended how many of the counted commands no longer wait */
    private boolean isExceeded(long appended, ApplyPace pace, long nowNanos) {
        long further = count - bySession.size() - appended;
        return pace.nanosFor(further) > limitNanos && further > pace.window(0, nowNanos);
    }

    /**
     * Whether a counted command should be refused. A session with fewer commands than the average keeps them, so that the busiest client
     * cannot lock the others out.
     */
    boolean refuses(Proposal proposal, ApplyPace pace, long nowNanos) {
        return usesItsShare(proposal) && isExceeded(pace, nowNanos);
    }

    private boolean usesItsShare(Proposal proposal) {
        long own = bySession.getOrDefault(sessionOf(proposal), 0);
        return own > 1 && own * bySession.size() >= count;
    }

    /**
     * Whether a command should be refused before it is added, because it cannot be refused later. The commands count until they are
     * applied, so one window of them is already in the leader's log.
     */
    public boolean refusesNew(Proposal proposal, ApplyPace pace, long nowNanos) {
        long window = pace.window(0, nowNanos);
        long queued = count - window;
        add(proposal);
        boolean refused = (usesItsShare(proposal) && isExceeded(window, pace, nowNanos))
                || (queued > 0 && proposal.isTooLateAt(nowNanos + pace.nanosFor(queued)));
        remove(proposal);
        return refused;
    }

    /** All proposals other than session commands count as session 0. */
    private static long sessionOf(Proposal proposal) {
        return proposal.kind() == EntryKind.SESSION
                        && SessionRequest.decode(ByteBuffer.wrap(proposal.command()))
                                instanceof SessionRequest.Command command
                ? command.session()
                : 0;
    }
}
