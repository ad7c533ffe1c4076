package io.balsa.raft.examples.kvstore.state;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Keys with optional expiry. Time comes from the log and never decreases, so all replicas expire a key at the same
 * command. Expired keys are hidden at once and removed incrementally.
 *
 * <p>Confined to one thread, except {@link #now}, {@link #maxValueBytes} and {@link #nextDue}.
 */
final class KvTable {

    /** The most expired keys that one command removes, so that a mass expiry does not delay a single command. */
    static final int REMOVED_AT_ONCE = 1000;

    /** A key with an expiry, ordered by expiry time. */
    private record Due(long at, String key) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return at == other.at ? key.compareTo(other.key) : Long.compare(at, other.at);
        }
    }

    /** A key's entry before a change, for the undo log. */
    private record Before(String key, Optional<KvEntry> entry) {}

    private final CapturableMap<KvEntry> entries = new CapturableMap<>();
    private final TreeSet<Due> due = new TreeSet<>();
    private final Deque<Before> undo = new ArrayDeque<>();
    private boolean undoable;
    private long count;
    private long valueBytes;
    private volatile int maxValueBytes;
    private volatile long now;
    private volatile long nextDue = KvEntry.NEVER;

    /** Returns the log time, in milliseconds since 1970; 0 before the first stamped command. */
    long now() {
        return now;
    }

    /**
     * Returns the earliest expiry time, or {@link KvEntry#NEVER}. It is in the past while expired keys await removal.
     */
    long nextDue() {
        return nextDue;
    }

    /** Advances the log time, unless it is already later, and removes some expired keys. */
    void advanceTo(long millis) {
        now = Math.max(now, millis);
        for (int i = 0; i < REMOVED_AT_ONCE && nextDue <= now; i++) {
            replace(due.first().key(), Optional.empty());
        }
    }

    Optional<KvEntry> get(String key) {
        return entries.get(key).filter(entry -> !entry.isExpiredAt(now));
    }

    /** Returns the length of the longest value that was ever stored. */
    int maxValueBytes() {
        return maxValueBytes;
    }

    void put(String key, KvEntry entry) {
        if (entry.value().length() > maxValueBytes) {
            maxValueBytes = entry.value().length();
        }
        replace(key, Optional.of(entry));
    }

    /** Removes a key, and returns whether it existed. */
    boolean remove(String key) {
        boolean existed = get(key).isPresent();
        if (existed) {
            replace(key, Optional.empty());
        }
        return existed;
    }

    /** Iterates in order from this key on, including expired entries. The iterator is valid until the next change. */
    Iterator<Map.Entry<String, KvEntry>> from(String key) {
        return entries.from(key);
    }

    /** Runs the changes. If they return a reason for a refusal, undoes all of them and returns that reason. */
    Optional<String> allOrNothing(Supplier<Optional<String>> changes) {
        undoable = true;
        Optional<String> refusal = changes.get();
        undoable = false;
        while (refusal.isPresent() && !undo.isEmpty()) {
            Before before = undo.pop();
            replace(before.key(), before.entry());
        }
        undo.clear();
        return refusal;
    }

    private void replace(String key, Optional<KvEntry> entry) {
        Optional<KvEntry> before = entries.change(key, entry);
        if (undoable) {
            undo.push(new Before(key, before));
        }
        before.ifPresent(old -> count(key, old, -1));
        entry.ifPresent(present -> count(key, present, 1));
    }

    private void count(String key, KvEntry entry, int sign) {
        count += sign;
        valueBytes += sign * (long) entry.value().length();
        if (entry.expiresAt() != KvEntry.NEVER) {
            Due one = new Due(entry.expiresAt(), key);
            boolean _ = sign > 0 ? due.add(one) : due.remove(one);
            nextDue = due.isEmpty() ? KvEntry.NEVER : due.first().at();
        }
    }

    /** Counts the entries that have not expired. */
    KvSummary summary() {
        long expired = 0;
        long expiredBytes = 0;
        for (Due gone : due.headSet(new Due(now + 1, ""))) {
            expired++;
            expiredBytes +=
                    entries.get(gone.key()).map(entry -> entry.value().length()).orElse(0);
        }
        return new KvSummary(count - expired, due.size() - expired, valueBytes - expiredBytes, now);
    }

    /** Returns a view of the current entries for a snapshot; see {@link CapturableMap}. */
    CapturableMap.View<KvEntry> capture() {
        return entries.capture();
    }

    /** Removes every key, and keeps the log time. */
    void clear() {
        entries.clear();
        due.clear();
        nextDue = KvEntry.NEVER;
        count = 0;
        valueBytes = 0;
    }

    /** Sets the log time to that of a restored snapshot, even if that is earlier. */
    void continueAt(long millis) {
        now = millis;
    }
}
