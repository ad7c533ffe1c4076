package io.balsa.raft.internal.runtime.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;

/**
 * What snapshots and databases store about verdicts. A verdict takes effect at the entries that it names, so a state can have failed an
 * entry whose verdict it has not reached. Nothing is stored while this is {@link #NONE}.
 *
 * @param firstFailed the first entry that a verdict has ever failed
 * @param lastVerdict the index of the last verdict that the state has reached
 * @param early the failed entries whose verdict comes later in the log, in ascending order
 */
public record VerdictState(long firstFailed, long lastVerdict, List<Long> early) {

    public static final VerdictState NONE = new VerdictState(0, 0, List.of());

    public boolean isEmpty() {
        return firstFailed == 0;
    }

    int sizeBytes() {
        return Integer.BYTES + (2 + early.size()) * Long.BYTES;
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeLong(firstFailed);
        out.writeLong(lastVerdict);
        Longs.write(early, out);
    }

    static VerdictState readFrom(DataInput in) throws IOException {
        return new VerdictState(in.readLong(), in.readLong(), Longs.read(in));
    }
}
