package io.balsa.raft.examples.kvstore.state;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A scan in key order. It is paged, so that it occupies the apply thread only briefly.
 *
 * <p>A key that exists throughout a scan appears exactly once. A literal prefix in the pattern limits the keys that are examined.
 *
 * @param match the pattern that keys must match
 * @param after the scan starts after this key; an empty string starts at the first key
 * @param limits the size of a page
 */
public record KeyScan(Glob match, String after, Limits limits) {

    /**
     * A page ends when it reaches one of these limits.
     *
     * @param keys the number of matching keys
     * @param bytes the total length of keys and values; the last entry may exceed it
     * @param looks the number of keys examined, whether or not they match
     */
    public record Limits(int keys, long bytes, long looks) {}

    /**
     * One page of results.
     *
     * @param entries the matching, unexpired entries, in the order of {@link String#compareTo}
     * @param next the cursor for the next page; empty at the end
     * @param now the log time of the scan
     */
    public record Page(List<Map.Entry<String, KvEntry>> entries, Optional<String> next, long now) {}

    /** Reads one page. Call it inside {@link io.balsa.raft.RaftNode#read}. */
    public Page of(KvState state) {
        String prefix = match.prefix();
        String start = after.compareTo(prefix) < 0 ? prefix : after;
        Iterator<Map.Entry<String, KvEntry>> keys = state.from(start);
        List<Map.Entry<String, KvEntry>> found = new ArrayList<>();
        long bytes = 0;
        String last = after;
        for (long looks = 0; keys.hasNext(); looks++) {
            if (found.size() >= limits.keys() || bytes >= limits.bytes() || looks >= limits.looks()) {
                return new Page(found, Optional.of(last), state.now());
            }
            Map.Entry<String, KvEntry> next = keys.next();
            last = next.getKey();
            if (!last.startsWith(prefix)) {
                break;
            }
            boolean wanted = !last.equals(after) && !next.getValue().isExpiredAt(state.now());
            if (wanted && match.matches(last)) {
                found.add(next);
                bytes += last.length() + next.getValue().value().length();
            }
        }
        return new Page(found, Optional.empty(), state.now());
    }
}
