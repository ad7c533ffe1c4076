package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.util.Arrays;

/**
 * A log reduced to terms and a hash chain. Two logs with the same hash at an index have the same entries up to it, so
 * comparing logs takes one comparison. The terms and hashes of a prefix covered by a snapshot come from the committed
 * log.
 */
final class LogMirror {

    private final CommittedLog committedLog;
    private final LoggedMemberships memberships;
    private long[] terms = new long[64];
    private long[] hashes = new long[64];
    private boolean[] commands = new boolean[64];
    private int base;
    private int last;

    /** Creates an empty log with this initial membership. */
    LogMirror(CommittedLog committedLog, LoggedMemberships.Entry initial) {
        this.committedLog = committedLog;
        memberships = new LoggedMemberships(initial.membership());
        memberships.resetTo(initial);
    }

    /** The last index that a snapshot has replaced. */
    long base() {
        return base;
    }

    long last() {
        return last;
    }

    long lastTerm() {
        return termAt(last);
    }

    LogPosition position() {
        return new LogPosition(last, lastTerm());
    }

    long termAt(long index) {
        return index <= base ? committedLog.termAt(index) : terms[(int) index - 1];
    }

    /** The hash of all entries up to this index. */
    long hashAt(long index) {
        return index <= base ? committedLog.hashAt(index) : hashes[(int) index - 1];
    }

    /** Whether the entry is a command or a session request, which are the kinds that produce a result. */
    boolean isCommand(long index) {
        return commands[(int) index - 1];
    }

    boolean has(long index, long hash) {
        return index <= last && hashAt(index) == hash;
    }

    /** Whether this log matches the committed log up to this index. */
    boolean matchesCommittedUpTo(long index) {
        return has(index, committedLog.hashAt(index));
    }

    boolean isSameAs(LogMirror other) {
        return last == other.last && hashAt(last) == other.hashAt(last);
    }

    LoggedMemberships memberships() {
        return memberships;
    }

    /** The store that this log names for a member, in its latest membership or else its first entry; 0 if there is none. */
    long storeOf(NodeId id) {
        LoggedMemberships.Entry latest = memberships.latest();
        return latest.index() == 0 && last > 0
                ? initialStoreOf(id)
                : latest.membership().storeOf(id);
    }

    /** The store that the first entry names for a member; 0 if there is none. */
    long initialStoreOf(NodeId id) {
        return last == 0 ? 0 : committedLog.initialStores.storeOf(hashAt(1), id);
    }

    /** Appends entries, replacing any from their first index on. */
    void append(EntryRun run, long[] entryHashes) {
        if (run.firstIndex() > last + 1) {
            throw new Violation("D6", "entries " + run + " leave a gap after " + last);
        }
        if (run.firstIndex() <= base) {
            throw new Violation("D5", "entries " + run + " replace entries that a snapshot covers, up to " + base);
        }
        int first = (int) run.firstIndex();
        if (run.term() < termAt(first - 1L)) {
            throw new Violation("D6", "entries " + run + " follow one of term " + termAt(first - 1L));
        }
        long hash = hashAt(first - 1L);
        last = first - 1 + run.count();
        ensureCapacity(last);
        Arrays.fill(terms, first - 1, last, run.term());
        Arrays.fill(commands, first - 1, last, run.kind() == EntryKind.COMMAND || run.kind() == EntryKind.SESSION);
        for (int i = 0; i < entryHashes.length; i++) {
            hash = EntryHashes.mix(hash, entryHashes[i]);
            hashes[first - 1 + i] = hash;
        }
        if (first == 1) {
            committedLog.initialStores.onFirstEntry(hashes[0], run);
        }
        memberships.truncateFrom(first);
        memberships.append(run);
    }

    /** Replaces the whole log with a snapshot that ends at this committed index. */
    void resetToSnapshot(long index, LoggedMemberships.Entry membership) {
        base = (int) index;
        last = base;
        memberships.resetTo(membership);
    }

    private void ensureCapacity(int size) {
        if (size > terms.length) {
            int capacity = Math.max(size, 2 * terms.length);
            terms = Arrays.copyOf(terms, capacity);
            hashes = Arrays.copyOf(hashes, capacity);
            commands = Arrays.copyOf(commands, capacity);
        }
    }

    void copyFrom(LogMirror other) {
        last = 0;
        ensureCapacity(other.last);
        base = other.base;
        last = other.last;
        if (last > base) {
            System.arraycopy(other.terms, base, terms, base, last - base);
            System.arraycopy(other.hashes, base, hashes, base, last - base);
            System.arraycopy(other.commands, base, commands, base, last - base);
        }
        memberships.copyFrom(other.memberships);
    }
}
