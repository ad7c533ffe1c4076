package io.balsa.raft.session;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One client's session, as every server remembers it. */
final class Session {

    private final long id;
    private final long expiryEntries;
    private final long knownSince;
    private KeptResults kept;
    private boolean shared; // what is kept, with a copy: whoever changes it takes one of his own first
    private long lastUsed;
    private long acknowledgedUpTo;
    private long keptBytes;
    private long nextLook;
    private long firstNewSequence = Long.MAX_VALUE; // the lowest one kept since takeChanges

    /** A session that has kept nothing. */
    Session(long id, long expiryEntries, long lastUsed, long acknowledgedUpTo) {
        this.id = id;
        this.expiryEntries = expiryEntries;
        this.knownSince = lastUsed;
        this.kept = new KeptResults();
        this.lastUsed = lastUsed;
        this.acknowledgedUpTo = acknowledgedUpTo;
    }

    private Session(Session other) {
        this.id = other.id;
        this.expiryEntries = other.expiryEntries;
        this.knownSince = other.knownSince;
        this.kept = other.kept;
        this.shared = true;
        this.lastUsed = other.lastUsed;
        this.acknowledgedUpTo = other.acknowledgedUpTo;
        this.keptBytes = other.keptBytes;
    }

    /** This session as it is now, for any thread; what it keeps is copied when the session keeps something else. */
    Session copy() {
        shared = true;
        return new Session(this);
    }

    private void unshare() {
        if (shared) {
            kept = kept.copy();
            shared = false;
        }
    }

    long id() {
        return id;
    }

    long expiryEntries() {
        return expiryEntries;
    }

    /** The index that opened it or, if it was read from storage, its last use before that. */
    long knownSince() {
        return knownSince;
    }

    /** Index of the last entry that named the session. */
    long lastUsed() {
        return lastUsed;
    }

    void use(long index) {
        lastUsed = index;
    }

    /** The last index at which an entry may still name it. */
    long deadline() {
        return lastUsed > Long.MAX_VALUE - expiryEntries ? Long.MAX_VALUE : lastUsed + expiryEntries;
    }

    /** The table looks at it again once its present deadline has passed. */
    void lookAtDeadline() {
        nextLook = deadline();
    }

    /** What the deadline was when the table looked at it last. */
    long nextLook() {
        return nextLook;
    }

    /** Up to which number the client knows what became of its commands. */
    long acknowledgedUpTo() {
        return acknowledgedUpTo;
    }

    /** Forgets what the client will not ask for again. It may say so late, after it has acknowledged more. */
    void acknowledge(long upTo) {
        if (upTo <= acknowledgedUpTo) {
            return;
        }
        acknowledgedUpTo = upTo;
        unshare();
        keptBytes -= kept.removeUpTo(upTo);
    }

    /** Forgets all results. No command up to the highest of their numbers can run afterwards, so none runs twice. */
    void forgetResults() {
        acknowledge(kept.get(kept.size() - 1).getKey());
    }

    /** Drops the bytes of all results, and remembers that their commands were applied. */
    void dropResults() {
        unshare();
        for (int position = 0; position < kept.size(); position++) {
            Map.Entry<Long, KeptResult> entry = kept.get(position);
            if (entry.getValue().result().length > 0) {
                kept.put(entry.getKey(), entry.getValue().drop());
            }
        }
        keptBytes = 0;
    }

    /** What came out of the command with this number, unless it was not applied or was acknowledged. */
    @Nullable
    KeptResult kept(long sequence) {
        return kept.find(sequence);
    }

    void keep(long sequence, KeptResult result) {
        unshare();
        kept.put(sequence, result);
        firstNewSequence = Math.min(firstNewSequence, sequence);
        keptBytes += result.result().length;
    }

    /** A copy with only the results of entries after {@code index}, which is 0 or covers the previous call. */
    Session takeChanges(long index) {
        Session changes = new Session(id, expiryEntries, lastUsed, acknowledgedUpTo);
        int unchanged = index == 0 ? 0 : kept.countUpTo(firstNewSequence - 1);
        for (Map.Entry<Long, KeptResult> entry : kept.subList(unchanged, kept.size())) {
            if (entry.getValue().index() > index) {
                changes.keep(entry.getKey(), entry.getValue());
            }
        }
        firstNewSequence = Long.MAX_VALUE;
        return changes;
    }

    /** Applies what {@link #takeChanges} returned. */
    void merge(Session changes) {
        use(changes.lastUsed);
        acknowledge(changes.acknowledgedUpTo);
        changes.kept.forEach(entry -> keep(entry.getKey(), entry.getValue()));
    }

    /** How many results it keeps, those that were dropped included. */
    int keptCount() {
        return kept.size();
    }

    /** Bytes of the results it keeps. */
    long keptBytes() {
        return keptBytes;
    }

    /** All that it keeps, by number, ascending. */
    List<Map.Entry<Long, KeptResult>> kept() {
        return kept;
    }
}
