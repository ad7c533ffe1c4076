package io.balsa.raft.remote.client;

import io.balsa.raft.RaftSession;
import java.util.BitSet;

/** A session's sequence numbers: which are unresolved, and how far the client acknowledges. Not thread-safe. */
final class SequenceWindow {

    private final BitSet unresolved = new BitSet(); // a ring over the numbers after acknowledgedUpTo
    private long acknowledgedUpTo;
    private long last;

    SequenceWindow(long first) {
        acknowledgedUpTo = first - 1;
        last = acknowledgedUpTo;
    }

    /** Whether the group would refuse the next number, because it is too far ahead of the oldest unresolved one. */
    boolean isFull() {
        return last - acknowledgedUpTo >= RaftSession.MAX_UNACKNOWLEDGED;
    }

    /** Takes the next number. The window must not be full. */
    long next() {
        unresolved.set(slotOf(++last));
        return last;
    }

    /** The command with this number will not be sent again. Called once for each number. */
    void resolve(long sequence) {
        unresolved.clear(slotOf(sequence));
        while (acknowledgedUpTo < last && !unresolved.get(slotOf(acknowledgedUpTo + 1))) {
            acknowledgedUpTo++;
        }
    }

    long acknowledgedUpTo() {
        return acknowledgedUpTo;
    }

    private static int slotOf(long sequence) {
        return (int) (sequence % RaftSession.MAX_UNACKNOWLEDGED);
    }
}
