package io.balsa.raft.testkit.oracle;

import io.balsa.raft.ReadPolicy;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Checks that the answer to a read contains every command up to some index, such as the commit index at the start of the read. It uses only
 * the answer's <i>version</i>, a number in the state that rises with each command, and not the index that the node chose for the read.
 *
 * <p>A committed command may not have reached any state machine yet. A read that missed it is then reported when the command is applied.
 */
public final class Freshness {

    private record Claim(String invariant, String read, long index) {

        void requireBefore(long missedIndex) {
            if (missedIndex <= index) {
                throw new Violation(
                        invariant, read + " misses the command at " + missedIndex + ", but must see up to " + index);
            }
        }
    }

    private final NavigableMap<Long, Long> indexByVersion = new TreeMap<>();
    private Claim highest = new Claim("", "", 0); // among the reads that saw the latest version

    /** A state machine has applied the command at this index, and has reached this version. */
    public void onCommand(long version, long index) {
        if (indexByVersion.putIfAbsent(version, index) == null) {
            highest.requireBefore(index);
        }
    }

    /**
     * Checks that no command up to this index comes after this version.
     *
     * @param read names the read in the violation
     */
    public void require(String invariant, String read, long version, long index) {
        Claim claim = new Claim(invariant, read, index);
        Map.Entry<Long, Long> next = indexByVersion.higherEntry(version);
        if (next != null) {
            claim.requireBefore(next.getValue());
        } else if (index > highest.index) {
            highest = claim;
        }
    }

    /** Checks a lease read or a linearizable read, which began when this index was committed on any server (R3, R2). */
    public void onRead(ReadPolicy policy, long version, long committed) {
        if (policy == ReadPolicy.LEASE) {
            require("R3", "a lease read", version, committed);
        } else {
            require("R2", "a linearizable read", version, committed);
        }
    }
}
