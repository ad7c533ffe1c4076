package io.balsa.raft.internal.shared.session;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The replicated state of one client session. */
final class Session {

    private final long id;
    private final long expiryEntries;
    private final long knownSince;
    private KeptResults kept;
    private boolean shared; // kept is shared with a copy, and must be copied before a change
    private long lastUsed;
    private long acknowledgedUpTo;
    private long keptBytes;
    private long nextExpiryCheck;
    private long firstNewSequence = Long.MAX_VALUE; // the lowest one kept since takeChanges

    /** Creates a session without results. */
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

    /** A copy that any thread may read. The results are shared, and copied on write. */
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

    /** The index of the last entry that used the session. */
    long lastUsed() {
        return lastUsed;
    }

    void use(long index) {
        lastUsed = index;
    }

    /** The last index at which the session can still be used. */
    long deadline() {
        return lastUsed > Long.MAX_VALUE - expiryEntries ? Long.MAX_VALUE : lastUsed + expiryEntries;
    }

    /** Schedules the next expiry check for the current deadline. */
    void scheduleExpiryCheck() {
        nextExpiryCheck = deadline();
    }

    /** The index for which the next expiry check is scheduled. */
    long nextExpiryCheck() {
        return nextExpiryCheck;
    }

    /** The highest sequence number up to which the client has acknowledged its results. */
    long acknowledgedUpTo() {
        return acknowledgedUpTo;
    }

    /** Discards the results up to this sequence number. A stale acknowledgement changes nothing. */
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
        acknowledge(kept.getLast().getKey());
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

    /** The result for this sequence number; null if the command is unapplied or already acknowledged. */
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

    /** The number of results, including dropped ones. */
    int keptCount() {
        return kept.size();
    }

    /** The total size of the results. */
    long keptBytes() {
        return keptBytes;
    }

    /** The results, by ascending sequence number. */
    List<Map.Entry<Long, KeptResult>> kept() {
        return kept;
    }
}
