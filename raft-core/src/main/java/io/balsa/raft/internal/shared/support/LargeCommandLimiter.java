package io.balsa.raft.internal.shared.support;

import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Decides which of a session's commands above 4 MiB are in flight: one of any size, or several within the queue's limit. A node would
 * refuse the others, which would then use up their retries and copy their bytes for each. The session's window bounds those that wait.
 * Guarded by its {@code OpenCommands}.
 */
public final class LargeCommandLimiter {

    /** The largest command that is not large. */
    public static final int ORDINARY_BYTES = 4 << 20;

    // The commands' sizes, by sequence number.
    private final NavigableMap<Long, Integer> sent = new TreeMap<>();
    private final NavigableMap<Long, Integer> waiting = new TreeMap<>();
    private long sentBytes;

    public static boolean isOversized(byte[] command) {
        return command.length > ORDINARY_BYTES;
    }

    /** Whether this command has its turn. Otherwise it waits until {@link #next} returns it. */
    public boolean tryTake(long sequence, int bytes) {
        if (sent.containsKey(sequence)) {
            return true;
        }
        boolean isFree = waiting.isEmpty() && fits(bytes);
        if (isFree) {
            take(sequence, bytes);
        } else {
            waiting.put(sequence, bytes);
        }
        return isFree;
    }

    public boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Gives the oldest waiting command its turn, if it fits now. */
    public OptionalLong next() {
        Map.Entry<Long, Integer> oldest = waiting.firstEntry();
        if (oldest == null || !fits(oldest.getValue())) {
            return OptionalLong.empty();
        }
        waiting.remove(oldest.getKey());
        take(oldest.getKey(), oldest.getValue());
        return OptionalLong.of(oldest.getKey());
    }

    private boolean fits(int bytes) {
        return sent.isEmpty() || sentBytes + bytes <= SessionQueues.MAX_SESSION_BYTES;
    }

    private void take(long sequence, int bytes) {
        sent.put(sequence, bytes);
        sentBytes += bytes;
    }

    /** Ends this command's turn, if it has one. */
    public void release(long sequence) {
        Integer bytes = sent.isEmpty() ? null : sent.remove(sequence);
        sentBytes -= bytes == null ? 0 : bytes;
    }

    /** The oldest command in flight, if this one waits for its turn. */
    public OptionalLong awaitedBy(long sequence) {
        return waiting.containsKey(sequence) && !sent.isEmpty()
                ? OptionalLong.of(sent.firstKey())
                : OptionalLong.empty();
    }
}
