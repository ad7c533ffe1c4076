package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The part of the {@link GroupState} that lists the commands which an operator has skipped (ADR 275). A position always names an earlier
 * entry of the log that holds the state, so it needs no history id. Both lists ascend.
 *
 * @param logged the skips that a state entry has recorded
 * @param unlogged the skips that the replica has made since, and that the leader has yet to record
 */
public record SkippedCommands(List<LogPosition> logged, List<LogPosition> unlogged) {

    public static final SkippedCommands NONE = new SkippedCommands(List.of(), List.of());

    public boolean isEmpty() {
        return logged.isEmpty() && unlogged.isEmpty();
    }

    public List<LogPosition> all() {
        return union(logged, unlogged);
    }

    /** These skips, after the replica has skipped one more command. */
    SkippedCommands skipping(LogPosition command) {
        return new SkippedCommands(logged, union(unlogged, List.of(command)));
    }

    /** These skips, after an entry has recorded the given ones. */
    public SkippedCommands logging(Collection<LogPosition> commands) {
        return commands.isEmpty()
                ? this
                : new SkippedCommands(
                        union(logged, commands),
                        unlogged.stream()
                                .filter(skip -> !commands.contains(skip))
                                .toList());
    }

    private static List<LogPosition> union(Collection<LogPosition> some, Collection<LogPosition> others) {
        return Stream.concat(some.stream(), others.stream())
                .distinct()
                .sorted(Comparator.comparingLong(LogPosition::index))
                .toList();
    }

    int sizeBytes() {
        return 2 * Integer.BYTES + (logged.size() + unlogged.size()) * 2 * Long.BYTES;
    }

    void writeTo(ByteBuffer out) {
        for (List<LogPosition> list : List.of(logged, unlogged)) {
            out.putInt(list.size());
            list.forEach(skip -> out.putLong(skip.index()).putLong(skip.term()));
        }
    }

    static SkippedCommands readFrom(ByteBuffer in) {
        return new SkippedCommands(readList(in), readList(in));
    }

    private static List<LogPosition> readList(ByteBuffer in) {
        List<LogPosition> list = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            list.add(new LogPosition(in.getLong(), in.getLong()));
        }
        return List.copyOf(list);
    }
}
