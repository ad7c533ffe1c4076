package io.balsa.raft.session;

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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The sessions of all clients, a part of the replicated state (section 6.3): "a session tracks the latest serial number
 * processed for the client, along with the associated response", here of every command that is not acknowledged yet, so
 * that a client may have many under way. They may arrive in any order.
 *
 * <p>What it does with an entry depends on nothing but the entries before it: a server that applied them all and one that
 * was restored from a snapshot answer the same. So time is counted in entries: a session expires when it was not named in
 * more than {@code expiryEntries} of them. That is looked at when an entry of a session is applied, before anything else,
 * and costs O(log n), amortised: a session that was used meanwhile is looked at again only at its new deadline.
 *
 * <p>A client that dies never acknowledges its results. From library level 3, a command that finds a shared limit reached
 * therefore takes the space of the least recently used sessions. Those sessions stay open (ADR 80).
 *
 * <p>For one thread. What is {@linkplain #capture captured} is for any.
 */
public final class SessionTable {

    /** Runs a command that was not run before. */
    @FunctionalInterface
    public interface Execution {

        /**
         * Hands it to the state machine.
         *
         * @param command from position to limit, within the payload of its entry; valid during the call
         * @return what the state machine answers; not to be changed, for it is kept
         */
        byte[] execute(ByteBuffer command);
    }

    /** When to look at a session again: not after its deadline, but perhaps long before it. */
    private record Look(long deadline, long session) implements Comparable<Look> {
        @Override
        public int compareTo(Look other) {
            int order = Long.compare(deadline, other.deadline);
            return order != 0 ? order : Long.compare(session, other.session);
        }
    }

    private SessionLimits limits;
    private final NavigableMap<Long, Session> sessions = new TreeMap<>();
    // An entry uses one session at most, so no two compare as equal.
    private final NavigableSet<Session> byLastUse = new TreeSet<>(Comparator.comparingLong(Session::lastUsed));
    private final NavigableSet<Look> looks = new TreeSet<>(); // one for each session
    private final Set<Long> removed = new LinkedHashSet<>(); // saved sessions that have ended or lost results since
    private long savedIndex; // the last use that was saved; stays 0 without a durable state machine
    private int keptCount;
    private long keptBytes;
    private long expired;
    private long evicted;

    /** No sessions, within the limits of every server. */
    public SessionTable() {
        this(SessionLimits.STANDARD);
    }

    /** No sessions, within limits of their own: for tests. */
    public SessionTable(SessionLimits limits) {
        this.limits = Objects.requireNonNull(limits, "limits");
    }

    /**
     * The table that was {@linkplain #capture captured} and written, within the limits of every server.
     *
     * @throws IOException if it cannot be read, is of an unknown version, or contradicts itself
     */
    public static SessionTable readFrom(DataInput in) throws IOException {
        return readFrom(in, SessionLimits.STANDARD);
    }

    /** The same, within the limits that it was written in. */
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
     * Applies the entry of kind SESSION at {@code index}.
     *
     * @param index greater than that of every entry that was applied before
     * @param term the term of the entry
     * @param payload what the entry says; not changed
     * @param execution runs a command that was not run before; what it throws is handed on, and then the table must not be
     *     used any more
     * @return what the entry's proposer is answered
     * @throws IllegalStateException if the payload cannot be decoded: other nodes may understand it, so it must not be skipped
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
        return request.dispatch(new Application(scope, index, term, execution));
    }

    /** What an entry does to the table, by kind. */
    private final class Application implements SessionRequest.Handler<SessionAnswer> {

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

        @Override
        public SessionAnswer onOpen(SessionRequest.Open request) {
            if (sessions.size() >= limits.maxSessions()) {
                remove(byLastUse.first());
                evicted++;
            }
            long id = scope.idAt(index);
            add(new Session(id, request.expiryEntries(), index, 0));
            return new SessionAnswer.Opened(id);
        }

        @Override
        public SessionAnswer onKeepAlive(SessionRequest.KeepAlive request) {
            Session session = sessions.get(request.session());
            if (session == null) {
                return refused(SessionRefusal.SESSION_EXPIRED);
            }
            use(session, request.acknowledgedUpTo());
            return new SessionAnswer.KeptAlive();
        }

        @Override
        public SessionAnswer onClose(SessionRequest.Close request) {
            Session session = sessions.get(request.session());
            if (session == null) {
                return refused(SessionRefusal.SESSION_EXPIRED);
            }
            remove(session);
            return new SessionAnswer.Closed();
        }

        @Override
        public SessionAnswer onCommand(SessionRequest.Command request) {
            Session session = sessions.get(request.session());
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
            byte[] result = execution.execute(request.command());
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
            KeptResult kept = new KeptResult(index, term, fingerprint, dropped, dropped ? new byte[0] : result);
            session.keep(sequence, kept);
            keptCount++;
            keptBytes += kept.result().length;
        }
    }

    /** Ends every session, because the history that their clients know has ended. */
    public void endAll() {
        List.copyOf(sessions.values()).forEach(this::remove);
    }

    private void expire(long index) {
        while (!looks.isEmpty() && looks.first().deadline() < index) {
            Look look = looks.first();
            Session session = Objects.requireNonNull(sessions.get(look.session()), "the session no longer exists");
            if (session.deadline() < index) {
                remove(session);
                expired++;
            } else {
                looks.remove(look);
                lookAt(session);
            }
        }
    }

    private void add(Session session) {
        sessions.put(session.id(), session);
        byLastUse.add(session);
        lookAt(session);
        count(session);
    }

    private void lookAt(Session session) {
        session.lookAtDeadline();
        looks.add(new Look(session.nextLook(), session.id()));
    }

    private void remove(Session session) {
        markRemoved(session);
        sessions.remove(session.id());
        byLastUse.remove(session);
        looks.remove(new Look(session.nextLook(), session.id()));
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
     * The table as it is now, to be written by another thread while more is applied. Costs a small object for each session,
     * all in all less than a millisecond for as many as there may be, and later, for each that goes on, a copy of references to the results it keeps.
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

    /** How many sessions there are. Those that are overdue count until an entry of a session is applied. */
    public int size() {
        return sessions.size();
    }

    /** How many results are kept, those that were dropped included. */
    public int keptCount() {
        return keptCount;
    }

    /** Whether the shared limit on results has less space left than one session may use. */
    public boolean isNearlyFull() {
        return keptCount > limits.maxUnacknowledgedInAll() - limits.maxUnacknowledged();
    }

    /** Bytes of the results that are kept. */
    public long keptBytes() {
        return keptBytes;
    }

    /** How many sessions have expired since this server started: a statistic, no part of the state. */
    public long expired() {
        return expired;
    }

    /** How many sessions have given way to others since this server started: a statistic, no part of the state. */
    public long evicted() {
        return evicted;
    }
}
