package io.balsa.raft.testkit.shrink;

import java.util.Comparator;

/**
 * Identifies a message by its link (sender and receiver), its kind and its number. The messages of each link and kind
 * are counted from 1. See {@link io.balsa.raft.testkit.plan.Decisions#fate}.
 */
public record MessageKey(int link, int kind, long number) implements Comparable<MessageKey> {

    private static final Comparator<MessageKey> ORDER = Comparator.comparingInt(MessageKey::link)
            .thenComparingInt(MessageKey::kind)
            .thenComparingLong(MessageKey::number);

    @Override
    public int compareTo(MessageKey other) {
        return ORDER.compare(this, other);
    }
}
