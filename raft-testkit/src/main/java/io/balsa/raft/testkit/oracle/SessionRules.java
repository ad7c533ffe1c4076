package io.balsa.raft.testkit.oracle;

import io.balsa.raft.session.SessionAnswer;
import io.balsa.raft.session.SessionLimits;
import io.balsa.raft.session.SessionRefusal;
import io.balsa.raft.session.SessionRequest;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A model of the session table (section 6.3) that shares no code with it, and recounts its limits at every entry. Each entry is checked
 * once, when the first server applies it; the others must return the same result.
 */
final class SessionRules implements SessionRequest.Handler<SessionAnswer> {

    /** The library level from which results are reclaimed and sessions are bound to their history. */
    private static final int LEVEL = 3;

    /** No simulated log reaches this index. */
    private static final long BEYOND_ANY_INDEX = 1L << 40;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Entry(EntryRun run, byte[] answer) {}

    /** An executed command, and its result unless that was dropped. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Run(ByteBuffer command, long index, long term, byte @Nullable [] result) {
        int bytes() {
            return result == null ? 0 : result.length;
        }

        Run withoutBytes() {
            return bytes() == 0 ? this : new Run(command, index, term, null);
        }

        SessionAnswer repetition() {
            return result == null
                    ? new SessionAnswer.ResultDropped(index, term)
                    : new SessionAnswer.Executed(index, term, true, result);
        }
    }

    /** A session that was opened. */
    private static final class Open {
        private final long expiryEntries;
        private final NavigableMap<Long, Run> runs = new TreeMap<>();
        private long lastUsed;
        private long acknowledgedUpTo;

        Open(long expiryEntries, long index) {
            this.expiryEntries = expiryEntries;
            lastUsed = index;
        }

        void forgetUpTo(long sequence) {
            acknowledgedUpTo = Math.max(acknowledgedUpTo, sequence);
            runs.headMap(acknowledgedUpTo, true).clear();
        }

        long bytes() {
            return runs.values().stream().mapToLong(Run::bytes).sum();
        }
    }

    private final Map<Long, Open> sessions = new LinkedHashMap<>(); // by id, the least recently used first
    private final Map<Long, Integer> firstLevels = new TreeMap<>(); // by the term of the first entry
    private final NavigableMap<Long, Entry> entries = new TreeMap<>(); // by index, for a fork to replay
    private final Set<Long> ids = new HashSet<>(); // of this history and its ancestors; never iterated
    private final NavigableSet<Long> forks = new TreeSet<>(); // the indexes of forced memberships
    private SessionLimits limits = SessionLimits.STANDARD;
    private int level = 1;
    private long index; // of the last entry checked
    private long term;
    private byte[] answered = new byte[0];

    void limitTo(SessionLimits smaller) {
        limits = smaller;
    }

    /** Notes the level that a first entry proposes; no-ops are not reported when they are applied. */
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

    /** Takes over another history up to this index, as a restore does. The next entry is a forced membership. */
    void beginWith(SessionRules other, long firstTerm, long last) {
        limits = other.limits;
        firstLevels.putAll(other.firstLevels);
        onFirstEntryCommitted(firstTerm);
        forks.addAll(other.forks.headSet(last, true));
        other.entries.headMap(last, true).forEach((at, entry) -> onApplied(entry.run, at, entry.answer));
        ids.addAll(other.ids);
        forks.add(last + 1);
    }

    /** Checks the result that a server returned for this entry. */
    void onApplied(EntryRun run, long at, byte[] answer) {
        if (run.kind() != EntryKind.SESSION || at <= index) {
            return;
        }
        entries.put(at, new Entry(run, answer));
        if (level >= LEVEL && !forks.subSet(index, at).isEmpty()) {
            sessions.clear();
        }
        index = at;
        if (SessionRequest.hasLaterVersion(run.payload(at))) {
            level = GroupStates.libraryLevel(run.payload(at));
            return;
        }
        sessions.values().removeIf(session -> index - session.lastUsed > session.expiryEntries);
        term = run.term();
        answered = answer;
        SessionRequest request = SessionRequest.decode(run.payload(at)); // no node proposes anything else
        byte[] expected = request.dispatch(this).encode();
        if (!Arrays.equals(expected, answer)) {
            throw new Violation(
                    "R4",
                    describe(request) + ", at " + at + ", is answered by " + describe(SessionAnswer.decode(answer))
                            + ", which should be " + describe(SessionAnswer.decode(expected)));
        }
    }

    @Override
    public SessionAnswer onOpen(SessionRequest.Open request) {
        if (sessions.size() == limits.maxSessions()) {
            sessions.remove(sessions.keySet().iterator().next());
        }
        long id = level >= LEVEL ? requireUnusedId() : index;
        ids.add(id);
        sessions.put(id, new Open(request.expiryEntries(), index));
        return new SessionAnswer.Opened(id);
    }

    /** Any id is valid that no earlier history can have issued, at any level. */
    private long requireUnusedId() {
        SessionAnswer answer = SessionAnswer.decode(answered);
        if (answer instanceof SessionAnswer.Opened opened
                && opened.session() >= BEYOND_ANY_INDEX
                && !ids.contains(opened.session())) {
            return opened.session();
        }
        throw new Violation("R4", "entry " + index + " must open a session with an unused id, but returns " + answer);
    }

    @Override
    public SessionAnswer onKeepAlive(SessionRequest.KeepAlive request) {
        Open session = use(request.session(), request.acknowledgedUpTo());
        return session == null ? refused(SessionRefusal.SESSION_EXPIRED) : new SessionAnswer.KeptAlive();
    }

    @Override
    public SessionAnswer onClose(SessionRequest.Close request) {
        Open session = use(request.session(), 0);
        sessions.remove(request.session());
        return session == null ? refused(SessionRefusal.SESSION_EXPIRED) : new SessionAnswer.Closed();
    }

    /**
     * A command is executed unless it was executed before, or the client has already acknowledged its sequence number.
     */
    @Override
    public SessionAnswer onCommand(SessionRequest.Command request) {
        Open session = use(request.session(), request.acknowledgedUpTo());
        if (session == null) {
            return refused(SessionRefusal.SESSION_EXPIRED);
        }
        if (request.sequence() <= session.acknowledgedUpTo) {
            return refused(SessionRefusal.ALREADY_ACKNOWLEDGED);
        }
        Run first = session.runs.get(request.sequence());
        if (first != null) {
            return first.command.equals(request.command())
                    ? first.repetition()
                    : refused(SessionRefusal.SEQUENCE_REUSED);
        }
        if (request.sequence() - session.acknowledgedUpTo > limits.maxUnacknowledged() || !admitsResult(session)) {
            return refused(SessionRefusal.TOO_MANY_UNACKNOWLEDGED);
        }
        byte[] result = SessionAnswer.decode(answered) instanceof SessionAnswer.Executed executed
                ? executed.result() // the state machines' results are checked elsewhere
                : new byte[0];
        Run run = new Run(copy(request.command()), index, term, result);
        session.runs.put(request.sequence(), admitsBytes(session, result.length) ? run : run.withoutBytes());
        return new SessionAnswer.Executed(index, term, false, result);
    }

    private boolean admitsResult(Open requester) {
        return fits(requester, session -> session.runs.size(), limits.maxUnacknowledgedInAll() - 1, idle -> {
            if (!idle.runs.isEmpty()) {
                idle.forgetUpTo(idle.runs.lastKey());
            }
        });
    }

    private boolean admitsBytes(Open requester, int bytes) {
        return requester.bytes() + bytes <= limits.maxResultBytes()
                && fits(
                        requester,
                        Open::bytes,
                        limits.maxResultBytesInAll() - bytes,
                        idle -> idle.runs.replaceAll((sequence, run) -> run.withoutBytes()));
    }

    /** Whether all sessions together use at most that much. From level 3, the others give theirs up in order of use until they do. */
    private boolean fits(Open requester, ToLongFunction<Open> use, long most, Consumer<Open> giveUp) {
        long total = sessions.values().stream().mapToLong(use).sum();
        for (Open session : sessions.values()) {
            if (total > most && level >= LEVEL && !session.equals(requester)) {
                total -= use.applyAsLong(session);
                giveUp.accept(session);
            }
        }
        return total <= most;
    }

    private @Nullable Open use(long id, long acknowledgedUpTo) {
        Open session = sessions.remove(id);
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
                ? "what " + executed.index() + (executed.repeated() ? " came to" : " comes to")
                : answer.toString();
    }
}
