package io.balsa.raft.testkit.workload;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** What one state machine has done with its indexes in a replay. The replay runs no query, so each read is one of the log's rules (ADR 269). */
final class IndexUses {

    private record Row(String index, ByteBuffer key) {
        byte[] keyBytes() {
            byte[] bytes = new byte[key.remaining()];
            key.get(0, bytes);
            return bytes;
        }
    }

    private final Set<String> read = new HashSet<>();
    private final Map<Row, Set<?>> written = new LinkedHashMap<>(); // by the current entry
    private final SortedMap<String, String> changes = new TreeMap<>(); // the first of each index

    void onRead(String index) {
        read.add(index);
    }

    void onWritten(String index, byte[] rowKey, Set<?> keys) {
        written.put(new Row(index, ByteBuffer.wrap(rowKey.clone())), keys);
    }

    /** Called before each entry, and after one whose writes were undone. */
    void forgetWrites() {
        written.clear();
    }

    boolean wroteLike(IndexUses other) {
        return written.equals(other.written);
    }

    /** Compares the new build's entry with the old build's. Describes a changed index once both builds have read it. */
    Optional<String> changeFrom(IndexUses old) {
        written.forEach((row, keys) -> {
            Set<?> oldKeys = old.written.getOrDefault(row, keys);
            if (!oldKeys.equals(keys)) {
                changes.computeIfAbsent(
                        row.index,
                        index -> index + " gives row " + MachineFactory.format(row.keyBytes()) + " the keys "
                                + MachineFactory.format(oldKeys) + " in the old build, but "
                                + MachineFactory.format(keys) + " in the new build. Commands or deadlines read that"
                                + " index, so keep its function, and declare the new one as a second index");
            }
        });
        return changes.entrySet().stream()
                .filter(change -> read.contains(change.getKey()) && old.read.contains(change.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
