package io.balsa.raft.explore;

import io.balsa.raft.internal.core.TestDisk;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.LogEntry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * All logs that occur, stored as a tree. A log is identified by the number of its last entry's node. Equal logs
 * therefore have equal numbers, and the prefixes of a log are its ancestors in the tree.
 */
final class LogTree {

    /** The log without entries. */
    static final int EMPTY = 0;

    /** An entry that follows the log {@code parent}; {@code text} describes the whole log. */
    private record Node(int parent, long term, int length, String text, long hash) {}

    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, Integer> numbers = new HashMap<>();

    LogTree() {
        nodes.add(new Node(EMPTY, /* term= */ 0, /* length= */ 0, "", /* hash= */ 0));
    }

    /** The log on a disk. */
    int of(TestDisk disk) {
        int logId = EMPTY;
        for (long index = 1; index <= disk.lastIndex(); index++) {
            logId = append(logId, disk.entry(index));
        }
        return logId;
    }

    private int append(int logId, LogEntry entry) {
        String command = new String(entry.data(), StandardCharsets.UTF_8);
        String text = nodes.get(logId).text
                + ' '
                + entry.term()
                + ':'
                + (entry.kind() == EntryKind.COMMAND ? command : entry.kind().name());
        Integer known = numbers.putIfAbsent(text, nodes.size());
        if (known != null) {
            return known;
        }
        nodes.add(new Node(logId, entry.term(), nodes.get(logId).length + 1, text, Hashing.of(text)));
        return nodes.size() - 1;
    }

    int length(int logId) {
        return nodes.get(logId).length;
    }

    /** The term of the last entry. */
    long lastTerm(int logId) {
        return nodes.get(logId).term;
    }

    /** The part of a log up to {@code index}, or all of it if it is shorter. */
    int upTo(int logId, long index) {
        int prefix = logId;
        while (nodes.get(prefix).length > index) {
            prefix = nodes.get(prefix).parent;
        }
        return prefix;
    }

    boolean isPrefix(int prefix, int logId) {
        return upTo(logId, nodes.get(prefix).length) == prefix;
    }

    /** "If two logs contain an entry with the same index and term, then the logs are identical up to it" (figure 3.2). */
    boolean satisfyLogMatching(int one, int other) {
        int shorter = Math.min(length(one), length(other));
        int left = upTo(one, shorter);
        int right = upTo(other, shorter);
        while (left != right) {
            if (lastTerm(left) == lastTerm(right)) {
                return false;
            }
            left = nodes.get(left).parent;
            right = nodes.get(right).parent;
        }
        return true;
    }

    /** The hash of a log. */
    long hash(int logId) {
        return nodes.get(logId).hash;
    }

    String text(int logId) {
        return "[" + nodes.get(logId).text.strip() + "]";
    }
}
