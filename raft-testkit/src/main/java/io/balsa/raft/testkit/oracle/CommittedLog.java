package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * The cluster-wide committed log: for each index, the entry first seen committed there and the term in which it was
 * committed. Neither the entry terms nor the commit terms ever decrease.
 */
final class CommittedLog {

    private long[] terms = new long[64];
    private long[] hashes = new long[64];
    private long[] commitTerms = new long[64];
    private long[] results = new long[64]; // hashes of command results; 0 if none was seen
    private int[] lastCommands = new int[64]; // by index: the last command at or before it
    private final LoggedMemberships memberships;
    final InitialStores initialStores = new InitialStores(); // of rival first entries too
    private long forcedIndex; // of the forced membership after a restore; 0 if there is none
    // by term: its leader's commit index, if a later leader committed that entry first
    private final NavigableMap<Long, Long> lateCommits = new TreeMap<>();
    private int size;
    private int startOfLastTerm = 1;
    private int startOfLastCommitTerm = 1;

    /** Creates an empty log for a cluster with this initial membership. */
    CommittedLog(Membership initialMembership) {
        memberships = new LoggedMemberships(initialMembership);
    }

    /**
     * Copies another log up to this index, as a restore from a backup does. The next entry is a forced membership,
     * which is written offline without a quorum.
     */
    void copyPrefixOf(CommittedLog other, long last) {
        terms = other.terms.clone();
        hashes = other.hashes.clone();
        commitTerms = other.terms.clone(); // entry terms, because the new history may reuse later commit terms
        results = Arrays.copyOf(Arrays.copyOf(other.results, (int) last), terms.length);
        lastCommands = other.lastCommands.clone();
        memberships.copyFrom(other.memberships);
        memberships.truncateFrom(last + 1);
        size = (int) last;
        startOfLastTerm = size;
        while (termAt(startOfLastTerm - 1L) == termAt(size)) {
            startOfLastTerm--;
        }
        startOfLastCommitTerm = startOfLastTerm;
        forcedIndex = last + 1;
    }

    /** Whether the entry at this index was written offline, without a quorum. */
    boolean isForced(long index) {
        return index == forcedIndex;
    }

    long size() {
        return size;
    }

    long termAt(long index) {
        return index == 0 ? 0 : terms[(int) index - 1];
    }

    /** The hash of everything committed up to this index. */
    long hashAt(long index) {
        return index == 0 ? 0 : hashes[(int) index - 1];
    }

    /** The index of the last command at or before this index; 0 if there is none. */
    long lastCommandUpTo(long index) {
        return index == 0 ? 0 : lastCommands[(int) index - 1];
    }

    /** The membership as of an index that is committed. */
    LoggedMemberships.Entry membershipAsOf(long index) {
        return memberships.asOf(index);
    }

    /** The latest term in which anything was committed; 0 if nothing was. */
    long lastCommitTerm() {
        return size == 0 ? 0 : commitTerms[size - 1];
    }

    /**
     * Checks that a snapshot covers only committed entries (S6), and that it records the membership in effect at its
     * last index (M8).
     */
    void requireSnapshot(SnapshotInfo snapshot, String origin) {
        if (snapshot.index() > size
                || termAt(snapshot.index()) != snapshot.last().term()) {
            throw new Violation(
                    "S6", origin + " covers uncommitted entries: " + snapshot + "; the commit index is " + size);
        }
        LoggedMemberships.Entry entry = membershipAsOf(snapshot.index());
        if (!entry.equals(LoggedMemberships.Entry.of(snapshot))) {
            throw new Violation(
                    "M8",
                    origin + ", " + snapshot + ", names the membership of " + snapshot.membershipIndex() + ", "
                            + snapshot.membership() + ", but the membership at its last index is that of "
                            + entry.index()
                            + ", "
                            + entry.membership());
        }
    }

    /** Records that the leader of {@code commitTerm} has committed this log's entries up to {@code last}. */
    void extend(LogMirror log, long last, long commitTerm) {
        while (last > terms.length) {
            int capacity = 2 * terms.length;
            terms = Arrays.copyOf(terms, capacity);
            hashes = Arrays.copyOf(hashes, capacity);
            commitTerms = Arrays.copyOf(commitTerms, capacity);
            results = Arrays.copyOf(results, capacity);
            lastCommands = Arrays.copyOf(lastCommands, capacity);
        }
        memberships.extend(log.memberships(), size, last);
        if (size > 0 && commitTerm > commitTerms[size - 1]) {
            startOfLastCommitTerm = size + 1;
        }
        while (size < last) {
            long term = log.termAt(size + 1L);
            if (term > termAt(size)) {
                startOfLastTerm = size + 1;
            }
            terms[size] = term;
            hashes[size] = log.hashAt(size + 1L);
            commitTerms[size] = commitTerm;
            lastCommands[size] = log.isCommand(size + 1L) ? size + 1 : (int) lastCommandUpTo(size);
            size++;
        }
    }

    /** Records that the leader of this term has committed an entry that was committed already. */
    void onLateCommit(long term, long index) {
        lateCommits.put(term, index);
    }

    /** Whether a leader of this term or of an earlier one has committed the entry. */
    boolean wasCommittedBy(long term, long index) {
        return index <= committedBefore(term + 1)
                || lateCommits.headMap(term, true).values().stream().anyMatch(late -> index <= late);
    }

    /** The last index committed in an earlier term, which a leader of this term must have (S4). */
    long committedBefore(long term) {
        if (size == 0 || term > commitTerms[size - 1]) {
            return size;
        }
        if (term == commitTerms[size - 1]) {
            return startOfLastCommitTerm - 1L;
        }
        return longestPrefix(at -> commitTerms[at] < term);
    }

    /**
     * The length of the committed prefix that any log with an entry of this term must contain (S10). It consists of the
     * entries of earlier terms that were committed in this term or before.
     */
    long prefixRequiredByTerm(long term) {
        if (size == 0 || term > commitTerms[size - 1]) {
            return size;
        }
        if (term == termAt(size)) {
            return startOfLastTerm - 1L;
        }
        return longestPrefix(at -> commitTerms[at] <= term && terms[at] < term);
    }

    /** Finds by binary search how many leading entries match. The predicate takes an array position. */
    private long longestPrefix(IntPredicate matches) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (matches.test(middle - 1)) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Whether this result matches those seen for the command at this index. The first result is recorded. */
    boolean recordOrMatchResult(long index, long hash) {
        int at = (int) index - 1;
        long nonZeroHash = hash == 0 ? 1 : hash;
        if (results[at] == 0) {
            results[at] = nonZeroHash;
        }
        return results[at] == nonZeroHash;
    }
}
