package io.balsa.raft.testkit.oracle;

import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.internal.shared.session.SessionRefusal;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Checks session entries against a model of the session table (section 6.3). The model shares no code with the real
 * table, and recomputes how much of each limit is used at every entry. Each entry is checked once, when the first
 * server applies it; the other servers must return the same result.
 */
final class SessionRules {

    /**
     * From this library feature level on, idle sessions lose their results to make space, and a restore ends all
     * sessions.
     */
    private static final int RECLAIMING_LEVEL = 3;

    /** No simulated log reaches this index. */
    private static final long BEYOND_ANY_INDEX = 1L << 40;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Entry(EntryRun run, byte[] answer) {}

    /** An executed command, and its failure, or its result unless that was dropped. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Execution(
            ByteBuffer command, long index, long term, byte @Nullable [] result, Optional<SessionAnswer> failure) {
        int bytes() {
            return result == null ? 0 : result.length;
        }

        Execution withoutResult() {
            return bytes() == 0 ? this : new Execution(command, index, term, null, failure);
        }

        SessionAnswer duplicateAnswer() {
            if (failure.isPresent()) {
                return failure.get();
            }
            return result == null
                    ? new SessionAnswer.ResultDropped(index, term)
                    : new SessionAnswer.Executed(index, term, /* repeated= */ true, result);
        }
    }

    private static final class Session {
        private final long expiryEntries;
        private final NavigableMap<Long, Execution> executions = new TreeMap<>();
        private long lastUsed;
        private long acknowledgedUpTo;

        Session(long expiryEntries, long index) {
            this.expiryEntries = expiryEntries;
            lastUsed = index;
        }

        void forgetUpTo(long sequence) {
            acknowledgedUpTo = Math.max(acknowledgedUpTo, sequence);
            executions.headMap(acknowledgedUpTo, true).clear();
        }

        long bytes() {
            return executions.values().stream().mapToLong(Execution::bytes).sum();
        }
    }

    private final Map<Long, Session> sessions = new LinkedHashMap<>(); // by id, the least recently used first
    private final Map<Long, Integer> firstLevels = new TreeMap<>(); // by the term of the first entry
    private final NavigableMap<Long, Entry> entries = new TreeMap<>(); // by index, for a fork to replay
    private final Set<Long> usedIds = new HashSet<>(); // of this history and its ancestors; never iterated
    private final NavigableSet<Long> restoreIndexes = new TreeSet<>(); // the indexes of forced memberships
    private SessionLimits limits = SessionLimits.STANDARD;
    private int level = 1;
    private long index; // of the last entry checked
    private long term;
    private byte[] actualAnswer = new byte[0];

    void limitTo(SessionLimits smaller) {
        limits = smaller;
    }

    /**
     * Records the feature level in a log's first entry. It is read when the entry is appended, because applied no-ops
     * are not reported.
     */
    void onAppended(EntryRun run) {
        if (run.firstIndex() == 1 && run.kind() == EntryKind.NO_OP) {
            firstLevels.put(run.term(), GroupStates.libraryLevel(run.payload(1)));
        }
    }

    void onFirstEntryCommitted(long firstTerm) {
        if (index == 0) {
            level = firstLevels.getOrDefault(firstTerm, 1);
        }
    }

    /** Copies another history up to this index, as a restore does. The next entry is a forced membership. */
    void copyPrefixOf(SessionRules other, long firstTerm, long last) {
        limits = other.limits;
        firstLevels.putAll(other.firstLevels);
        onFirstEntryCommitted(firstTerm);
        restoreIndexes.addAll(other.restoreIndexes.headSet(last, true));
        other.entries.headMap(last, true).forEach((at, entry) -> onApplied(entry.run, at, entry.answer));
        usedIds.addAll(other.usedIds);
        restoreIndexes.add(last + 1);
    }

    /** Checks the result that a server returned for this entry. */
    void onApplied(EntryRun run, long at, byte[] answer) {
        if (run.kind() != EntryKind.SESSION || at <= index || TimeEntries.isAt(run, at)) {
            return;
        }
        entries.put(at, new Entry(run, answer));
        if (level >= RECLAIMING_LEVEL && !restoreIndexes.subSet(index, at).isEmpty()) {
            sessions.clear();
        }
        index = at;
        if (SessionRequest.hasLaterVersion(run.payload(at))) {
            level = GroupStates.libraryLevel(run.payload(at));
            return;
        }
        sessions.values().removeIf(session -> index - session.lastUsed > session.expiryEntries);
        term = run.term();
        actualAnswer = answer;
        SessionRequest request = SessionRequest.decode(run.payload(at)); // no node proposes anything else
        byte[] expected = answer(request).encode();
        if (!Arrays.equals(expected, answer)) {
            throw new Violation(
                    "R4",
                    describe(request) + ", at " + at + ", is answered by " + describe(SessionAnswer.decode(answer))
                            + ", which should be " + describe(SessionAnswer.decode(expected)));
        }
    }

    private SessionAnswer answer(SessionRequest request) {
        return switch (request) {
            case SessionRequest.Open open -> onOpen(open);
            case SessionRequest.KeepAlive alive -> onKeepAlive(alive);
            case SessionRequest.Close close -> onClose(close);
            case SessionRequest.Command command -> onCommand(command);
        };
    }

    private SessionAnswer onOpen(SessionRequest.Open request) {
        if (sessions.size() == limits.maxSessions()) {
            sessions.remove(sessions.keySet().iterator().next());
        }
        long id = level >= RECLAIMING_LEVEL ? requireUnusedId() : index;
        usedIds.add(id);
        sessions.put(id, new Session(request.expiryEntries(), index));
        return new SessionAnswer.Opened(id);
    }

    /**
     * Returns the session id that the server issued. The id must be larger than any log index, and unused even before a
     * restore.
     */
    private long requireUnusedId() {
        SessionAnswer answer = SessionAnswer.decode(actualAnswer);
        if (answer instanceof SessionAnswer.Opened opened
                && opened.session() >= BEYOND_ANY_INDEX
                && !usedIds.contains(opened.session())) {
            return opened.session();
        }
        throw new Violation("R4", "entry " + index + " must open a session with an unused id, but returns " + answer);
    }

    private SessionAnswer onKeepAlive(SessionRequest.KeepAlive request) {
        Session session = touch(request.session(), request.acknowledgedUpTo());
        return session == null ? refused(SessionRefusal.SESSION_EXPIRED) : new SessionAnswer.KeptAlive();
    }

    private SessionAnswer onClose(SessionRequest.Close request) {
        Session session = touch(request.session(), 0);
        sessions.remove(request.session());
        return session == null ? refused(SessionRefusal.SESSION_EXPIRED) : new SessionAnswer.Closed();
    }

    /**
     * A command is executed unless it was executed before, or the client has already acknowledged its sequence number.
     */
    private SessionAnswer onCommand(SessionRequest.Command request) {
        Session session = touch(request.session(), request.acknowledgedUpTo());
        if (session == null) {
            return refused(SessionRefusal.SESSION_EXPIRED);
        }
        if (request.sequence() <= session.acknowledgedUpTo) {
            return refused(SessionRefusal.ALREADY_ACKNOWLEDGED);
        }
        Execution first = session.executions.get(request.sequence());
        if (first != null) {
            return first.command.equals(request.command())
                    ? first.duplicateAnswer()
                    : refused(SessionRefusal.SEQUENCE_REUSED);
        }
        if (request.sequence() - session.acknowledgedUpTo > limits.maxUnacknowledged() || !admitsResult(session)) {
            return refused(SessionRefusal.TOO_MANY_UNACKNOWLEDGED);
        }
        if (SessionAnswer.decode(actualAnswer) instanceof SessionAnswer.Failed failed) {
            session.executions.put(
                    request.sequence(), new Execution(copy(request.command()), index, term, null, Optional.of(failed)));
            return failed;
        }
        byte[] result = SessionAnswer.decode(actualAnswer) instanceof SessionAnswer.Executed executed
                ? executed.result() // the state machines' results are checked elsewhere
                : new byte[0];
        Execution execution = new Execution(copy(request.command()), index, term, result, Optional.empty());
        session.executions.put(
                request.sequence(), admitsBytes(session, result.length) ? execution : execution.withoutResult());
        return new SessionAnswer.Executed(index, term, /* repeated= */ false, result);
    }

    private boolean admitsResult(Session requester) {
        return fitsAfterReclaiming(
                requester, session -> session.executions.size(), limits.maxUnacknowledgedInAll() - 1, idle -> {
                    if (!idle.executions.isEmpty()) {
                        idle.forgetUpTo(idle.executions.lastKey());
                    }
                });
    }

    private boolean admitsBytes(Session requester, int bytes) {
        return requester.bytes() + bytes <= limits.maxResultBytes()
                && fitsAfterReclaiming(
                        requester,
                        Session::bytes,
                        limits.maxResultBytesInAll() - bytes,
                        idle -> idle.executions.replaceAll((_, execution) -> execution.withoutResult()));
    }

    /**
     * Whether the total usage of all sessions is within the limit. From {@link #RECLAIMING_LEVEL} on, this first
     * discards the results of other sessions until the total fits, starting with the least recently used.
     */
    private boolean fitsAfterReclaiming(
            Session requester, ToLongFunction<Session> usage, long limit, Consumer<Session> reclaim) {
        long total = sessions.values().stream().mapToLong(usage).sum();
        for (Session session : sessions.values()) {
            if (total > limit && level >= RECLAIMING_LEVEL && !session.equals(requester)) {
                total -= usage.applyAsLong(session);
                reclaim.accept(session);
            }
        }
        return total <= limit;
    }

    private @Nullable Session touch(long id, long acknowledgedUpTo) {
        Session session = sessions.remove(id);
        if (session != null) {
            sessions.put(id, session);
            session.lastUsed = index;
            session.forgetUpTo(acknowledgedUpTo);
        }
        return session;
    }

    private static SessionAnswer refused(SessionRefusal reason) {
        return new SessionAnswer.Refused(reason);
    }

    private static ByteBuffer copy(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return ByteBuffer.wrap(copy);
    }

    private static String describe(SessionRequest request) {
        return request instanceof SessionRequest.Command command
                ? "command " + command.sequence() + " of session " + command.session()
                : request.toString();
    }

    private static String describe(SessionAnswer answer) {
        return answer instanceof SessionAnswer.Executed executed
                ? (executed.repeated() ? "the stored result of entry " : "a new result at ") + executed.index()
                : answer.toString();
    }
}
