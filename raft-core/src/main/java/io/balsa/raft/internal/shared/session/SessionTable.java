package io.balsa.raft.internal.shared.session;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All client sessions, as part of the replicated state (section 6.3): "a session tracks the latest serial number
 * processed for the client, along with the associated response". This table keeps the response of every unacknowledged
 * command, so a client may have many commands in flight, in any order.
 *
 * <p>The table depends only on the log, so a server restored from a snapshot replies like one that applied every entry.
 * Time is therefore measured in entries: a session expires after more than {@code expiryEntries} without use. Expiry is
 * checked first whenever a SESSION entry is applied. That costs amortized O(log n), because using a session does not
 * reschedule its check.
 *
 * <p>A client that dies never acknowledges its results. From library level 3, a command that finds a shared limit
 * reached therefore takes the space of the least recently used sessions. Those sessions stay open (ADR 80).
 *
 * <p>Not thread-safe, but any thread may use the result of {@link #capture}.
 */
public final class SessionTable {

    /** Runs a command that is not a retry. */
    @FunctionalInterface
    public interface Execution {

        /**
         * Applies the command to the state machine.
         *
         * @param command the bytes from position to limit; valid only during the call
         * @return the state machine's result, which the table keeps and which must not be modified
         */
        byte[] execute(ByteBuffer command);
    }

    /** Thrown by an {@link Execution} whose command has failed and changed nothing. The session keeps the code. */
    public static final class ExecutionFailed extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final int code;

        public ExecutionFailed(int code) {
            super(null, null, false, false);
            this.code = code;
        }

        public int code() {
            return code;
        }
    }

    /** A scheduled expiry check. It is never later than the session's deadline, but may be much earlier. */
    private record ExpiryCheck(long deadline, long session) implements Comparable<ExpiryCheck> {
        @Override
        public int compareTo(ExpiryCheck other) {
            int order = Long.compare(deadline, other.deadline);
            return order != 0 ? order : Long.compare(session, other.session);
        }
    }

    private SessionLimits limits;
    private final NavigableMap<Long, Session> sessions = new TreeMap<>();
    // An entry uses one session at most, so no two compare as equal.
    private final NavigableSet<Session> byLastUse = new TreeSet<>(Comparator.comparingLong(Session::lastUsed));
    private final NavigableSet<ExpiryCheck> expiryChecks = new TreeSet<>(); // one for each session
    private final Set<Long> removed = new LinkedHashSet<>(); // saved sessions that have ended or lost results since
    private long savedIndex; // the last use that was saved; stays 0 without a durable state machine
    private int keptCount;
    private long keptBytes;
    private long expired;
    private long evicted;

    /** Creates an empty table with the standard limits. */
    public SessionTable() {
        this(SessionLimits.STANDARD);
    }

    /** Creates an empty table with other limits, for tests. */
    public SessionTable(SessionLimits limits) {
        this.limits = Objects.requireNonNull(limits, "limits");
    }

    /**
     * Reads a {@linkplain #capture captured} table with the standard limits.
     *
     * @throws IOException if it is unreadable or inconsistent, or has an unknown version
     */
    public static SessionTable readFrom(DataInput in) throws IOException {
        return readFrom(in, SessionLimits.STANDARD);
    }

    /** Reads a captured table that was written under these limits. */
    public static SessionTable readFrom(DataInput in, SessionLimits limits) throws IOException {
        SessionTable table = new SessionTable(limits);
        for (Session session : SessionSection.readFrom(in, limits)) {
            table.add(session);
        }
        return table;
    }

    /** Replaces the limits of a table that was just read. The simulator uses small ones, to reach them quickly. */
    public void limitTo(SessionLimits smaller) {
        limits = smaller;
    }

    /** Applies an entry by the {@linkplain SessionScope#BASELINE baseline's} rules. */
    public SessionAnswer apply(long index, long term, ByteBuffer payload, Execution execution) {
        return apply(SessionScope.BASELINE, index, term, payload, execution);
    }

    /**
     * Applies the SESSION entry at {@code index}.
     *
     * @param index greater than that of every entry applied before
     * @param term the entry's term
     * @param payload the entry's payload; not modified
     * @param execution runs a new command. An exception other than {@link ExecutionFailed} propagates, and the
     *     table must not be used afterwards
     * @return the reply for the entry's proposer
     * @throws IllegalStateException if the payload cannot be decoded: other nodes may understand it, so it must not be
     *     skipped
     */
    public SessionAnswer apply(SessionScope scope, long index, long term, ByteBuffer payload, Execution execution) {
        if (!byLastUse.isEmpty() && index <= lastUse()) {
            throw new IllegalArgumentException("entry " + index + " is applied after entry " + lastUse());
        }

        SessionRequest request;
        try {
            request = SessionRequest.decode(payload);
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(
                    "cannot decode the session entry at index " + index + " (" + e.getMessage()
                            + "); a later release may have written it, so upgrade this node",
                    e);
        }
        expire(index);
        return new Application(scope, index, term, execution).apply(request);
    }

    /** Applies one request to the table. */
    private final class Application {

        private final SessionScope scope;
        private final long index;
        private final long term;
        private final Execution execution;

        Application(SessionScope scope, long index, long term, Execution execution) {
            this.scope = scope;
            this.index = index;
            this.term = term;
            this.execution = execution;
        }

        SessionAnswer apply(SessionRequest request) {
            return switch (request) {
                case SessionRequest.Command command -> onCommand(command);
                case SessionRequest.Open open -> onOpen(open);
                case SessionRequest.KeepAlive alive -> onKeepAlive(alive);
                case SessionRequest.Close close -> onClose(close);
            };
        }

        private SessionAnswer onOpen(SessionRequest.Open request) {
            if (sessions.size() >= limits.maxSessions()) {
                remove(byLastUse.first());
                evicted++;
            }
            long id = scope.idAt(index);
            add(new Session(id, request.expiryEntries(), index, 0));
            return new SessionAnswer.Opened(id);
        }

        private SessionAnswer onKeepAlive(SessionRequest.KeepAlive request) {
            Session session = find(request.session());
            if (session == null) {
                return refused(SessionRefusal.SESSION_EXPIRED);
            }
            use(session, request.acknowledgedUpTo());
            return new SessionAnswer.KeptAlive();
        }

        private SessionAnswer onClose(SessionRequest.Close request) {
            Session session = find(request.session());
            if (session == null) {
                return refused(SessionRefusal.SESSION_EXPIRED);
            }
            remove(session);
            return new SessionAnswer.Closed();
        }

        private SessionAnswer onCommand(SessionRequest.Command request) {
            Session session = find(request.session());
            if (session == null) {
                return refused(SessionRefusal.SESSION_EXPIRED);
            }
            use(session, request.acknowledgedUpTo());
            long sequence = request.sequence();
            long fingerprint = KeptResult.fingerprintOf(request.command());
            KeptResult first = session.kept(sequence);
            if (first != null) {
                boolean same = first.fingerprint() == fingerprint;
                return same ? first.answer() : refused(SessionRefusal.SEQUENCE_REUSED);
            }
            if (sequence <= session.acknowledgedUpTo()) {
                return refused(SessionRefusal.ALREADY_ACKNOWLEDGED);
            }
            if (sequence - session.acknowledgedUpTo() > limits.maxUnacknowledged() || !makeSpaceForResult(session)) {
                return refused(SessionRefusal.TOO_MANY_UNACKNOWLEDGED);
            }
            byte[] result;
            try {
                result = execution.execute(request.command());
            } catch (ExecutionFailed e) {
                session.keep(sequence, KeptResult.failure(index, term, fingerprint, e.code));
                keptCount++;
                return new SessionAnswer.Failed(e.code);
            }
            keep(session, sequence, fingerprint, result);
            return new SessionAnswer.Executed(index, term, false, result);
        }

        private void use(Session session, long acknowledgedUpTo) {
            if (session.lastUsed() == lastUse()) {
                session.use(index); // it stays last in byLastUse
            } else {
                byLastUse.remove(session);
                session.use(index);
                byLastUse.add(session);
            }
            uncount(session);
            session.acknowledge(acknowledgedUpTo);
            count(session);
        }

        /** Returns whether the shared limit allows one more result. */
        private boolean makeSpaceForResult(Session requester) {
            while (keptCount >= limits.maxUnacknowledgedInAll()) {
                if (!reclaim(requester, other -> other.keptCount() > 0, Session::forgetResults)) {
                    return false;
                }
            }
            return true;
        }

        /** Returns whether the shared limit allows that many more bytes. */
        private boolean makeSpaceForBytes(Session requester, int bytes) {
            while (keptBytes + bytes > limits.maxResultBytesInAll()) {
                if (!reclaim(requester, other -> other.keptBytes() > 0, Session::dropResults)) {
                    return false;
                }
            }
            return true;
        }

        /** Shrinks the least recently used other session that holds space. Returns whether there was one. */
        private boolean reclaim(Session requester, Predicate<Session> holdsSpace, Consumer<Session> shrink) {
            if (!scope.reclaimsResults()) {
                return false;
            }
            for (Session idle : byLastUse.headSet(requester)) {
                if (holdsSpace.test(idle)) {
                    markRemoved(idle); // the journal's changes cannot express this, so it gets the whole session again
                    uncount(idle);
                    shrink.accept(idle);
                    count(idle);
                    return true;
                }
            }
            return false;
        }

        private void keep(Session session, long sequence, long fingerprint, byte[] result) {
            boolean dropped = session.keptBytes() + result.length > limits.maxResultBytes()
                    || !makeSpaceForBytes(session, result.length);
            KeptResult kept = new KeptResult(index, term, fingerprint, dropped, dropped ? new byte[0] : result.clone());
            session.keep(sequence, kept);
            keptCount++;
            keptBytes += kept.result().length;
        }
    }

    /** Ends every session, because the history that their clients know has ended. */
    public void endAll() {
        List.copyOf(sessions.values()).forEach(this::remove);
    }

    /** A client's commands arrive in batches, so most are for the session that was used last. */
    private @Nullable Session find(long id) {
        return !byLastUse.isEmpty() && byLastUse.last().id() == id ? byLastUse.last() : sessions.get(id);
    }

    private void expire(long index) {
        while (!expiryChecks.isEmpty() && expiryChecks.first().deadline() < index) {
            ExpiryCheck check = expiryChecks.first();
            Session session = Objects.requireNonNull(sessions.get(check.session()), "the session no longer exists");
            if (session.deadline() < index) {
                remove(session);
                expired++;
            } else {
                expiryChecks.remove(check);
                scheduleExpiryCheck(session);
            }
        }
    }

    private void add(Session session) {
        sessions.put(session.id(), session);
        byLastUse.add(session);
        scheduleExpiryCheck(session);
        count(session);
    }

    private void scheduleExpiryCheck(Session session) {
        session.scheduleExpiryCheck();
        expiryChecks.add(new ExpiryCheck(session.nextExpiryCheck(), session.id()));
    }

    private void remove(Session session) {
        markRemoved(session);
        sessions.remove(session.id());
        byLastUse.remove(session);
        expiryChecks.remove(new ExpiryCheck(session.nextExpiryCheck(), session.id()));
        uncount(session);
    }

    private void markRemoved(Session session) {
        if (session.knownSince() <= savedIndex) {
            removed.add(session.id());
        }
    }

    private void count(Session session) {
        keptCount += session.keptCount();
        keptBytes += session.keptBytes();
    }

    private void uncount(Session session) {
        keptCount -= session.keptCount();
        keptBytes -= session.keptBytes();
    }

    private static SessionAnswer refused(SessionRefusal reason) {
        return new SessionAnswer.Refused(reason);
    }

    /**
     * Copies the table, so that another thread can write it while more entries are applied. That allocates a small
     * object per session, and takes under a millisecond for a full table. Each session copies its result references on
     * its next change.
     */
    public SessionSection capture() {
        List<Session> copies = new ArrayList<>(sessions.size());
        sessions.values().forEach(session -> copies.add(session.copy()));
        return new SessionSection(copies);
    }

    /** Whether the table changed since {@link #writeChanges} or {@link #readChanges}. */
    public boolean hasChanges() {
        return !removed.isEmpty() || lastUse() > savedIndex;
    }

    /** Makes the next {@link #writeChanges} write the whole table. */
    public void markAllChanged() {
        removed.clear();
        savedIndex = 0;
    }

    /**
     * Writes the changes and marks them as saved: the number of ended sessions (u32), their ids (u64 each), then a
     * {@link SessionSection} of the used sessions with only their new results. A session whose results were reclaimed is
     * written as ended, and then in full.
     */
    public void writeChanges(DataOutput out) throws IOException {
        out.writeInt(removed.size());
        List<Session> used = new ArrayList<>();
        for (long id : removed) {
            out.writeLong(id);
            Session reclaimed = sessions.get(id);
            if (reclaimed != null) {
                used.add(reclaimed.takeChanges(0));
            }
        }
        byLastUse.descendingSet().stream()
                .takeWhile(session -> session.lastUsed() > savedIndex)
                .filter(session -> !removed.contains(session.id()))
                .forEach(session -> used.add(session.takeChanges(savedIndex)));
        used.sort(Comparator.comparingLong(Session::id));
        new SessionSection(used).writeTo(out);
        markSaved();
    }

    /** Applies what {@link #writeChanges} wrote. Throws {@link IOException} if it is malformed or does not fit this table. */
    public void readChanges(DataInput in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            Session ended = sessions.get(in.readLong());
            if (ended == null) {
                throw new IOException("it ends an unknown session");
            }
            remove(ended);
        }
        for (Session changes : SessionSection.readFrom(in, limits)) {
            Session session = sessions.get(changes.id());
            requireContinuation(session, changes);
            if (session == null) {
                add(changes);
            } else {
                remove(session);
                session.merge(changes);
                add(session);
            }
        }
        markSaved();
    }

    /** Changes that are valid by themselves could otherwise leave a table whose snapshot cannot be restored. */
    private void requireContinuation(@Nullable Session session, Session changes) throws IOException {
        if (session != null
                && (changes.lastUsed() < session.lastUsed()
                        || changes.acknowledgedUpTo() < session.acknowledgedUpTo())) {
            throw new IOException("it moves session " + changes.id() + " backwards");
        }
        if (byLastUse.contains(changes) && (session == null || session.lastUsed() != changes.lastUsed())) {
            throw new IOException("two sessions were used by entry " + changes.lastUsed());
        }
    }

    private void markSaved() {
        removed.clear();
        savedIndex = lastUse();
    }

    private long lastUse() {
        return byLastUse.isEmpty() ? 0 : byLastUse.last().lastUsed();
    }

    /** The encoded size of the whole table, in constant time. */
    public long sizeBytes() {
        return SessionSection.sizeBytes(sessions.size(), keptCount, keptBytes);
    }

    /** The number of sessions. Overdue ones count until the next SESSION entry is applied. */
    public int size() {
        return sessions.size();
    }

    /** The expiry with which a session was opened; empty if the table has no such session. */
    public OptionalLong expiryOf(long id) {
        Session session = sessions.get(id);
        return session == null ? OptionalLong.empty() : OptionalLong.of(session.expiryEntries());
    }

    /** The number of results, including dropped ones. */
    public int keptCount() {
        return keptCount;
    }

    /** Whether the shared limit on results has less space left than one session may use. */
    public boolean isNearlyFull() {
        return keptCount > limits.maxUnacknowledgedInAll() - limits.maxUnacknowledged();
    }

    /** The total size of the results. */
    public long keptBytes() {
        return keptBytes;
    }

    /** The number of sessions expired since this server started. Not replicated. */
    public long expired() {
        return expired;
    }

    /** The number of sessions evicted since this server started. Not replicated. */
    public long evicted() {
        return evicted;
    }
}
