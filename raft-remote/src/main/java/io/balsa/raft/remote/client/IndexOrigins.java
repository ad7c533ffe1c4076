package io.balsa.raft.remote.client;

import io.balsa.raft.remote.protocol.Item;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** Remembers in which history a client received the indexes of its commands, as one range for each. Thread-safe. */
public final class IndexOrigins {

    private static final int MAX_HISTORIES = 8;

    private record Range(long history, long first, long last) {}

    private final Map<Integer, Deque<Range>> groups = new HashMap<>(); // the latest range first

    synchronized void add(int group, long history, long index) {
        Deque<Range> ranges = groups.computeIfAbsent(group, _ -> new ArrayDeque<>());
        Range range = ranges.isEmpty() || ranges.getFirst().history != history
                ? new Range(history, index, index)
                : ranges.removeFirst();
        ranges.addFirst(new Range(history, Math.min(range.first, index), Math.max(range.last, index)));
        if (ranges.size() > MAX_HISTORIES) {
            ranges.removeLast();
        }
    }

    synchronized void forget(int group) {
        groups.remove(group);
    }

    /** The latest history whose range includes the index; {@link Item#UNBOUND} if there is none. */
    public synchronized long historyOf(int group, long index) {
        Deque<Range> ranges = groups.get(group);
        if (ranges != null) {
            for (Range range : ranges) {
                if (range.first <= index && index <= range.last) {
                    return range.history;
                }
            }
        }
        return Item.UNBOUND;
    }
}
