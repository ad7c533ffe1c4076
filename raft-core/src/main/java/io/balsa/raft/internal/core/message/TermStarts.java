package io.balsa.raft.internal.core.message;

import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where the latest terms start in the committed log. The list outlives the compacted entries, so that a follower can check a snapshot
 * against its own committed entries (ADR 133). Immutable. It is encoded as an index and a term (u64 each) for each term, ascending.
 */
public final class TermStarts {

    public static final TermStarts NONE = new TermStarts(new byte[0]);

    private static final int ROW_BYTES = 2 * Long.BYTES;
    private static final int MAX_BYTES = 32 * ROW_BYTES;

    private final byte[] rows;

    private TermStarts(byte[] rows) {
        this.rows = rows;
    }

    /** Reads the rest of the buffer. Throws {@link IllegalArgumentException} if those bytes are invalid. */
    public static TermStarts decode(ByteBuffer in) {
        if (in.remaining() % ROW_BYTES != 0 || in.remaining() > MAX_BYTES) {
            throw new IllegalArgumentException(in.remaining() + " trailing bytes are no list of terms");
        }
        TermStarts terms = NONE;
        while (in.hasRemaining()) {
            LogPosition start = new LogPosition(in.getLong(), in.getLong());
            if (start.index() <= terms.last().index()
                    || start.term() <= terms.last().term()) {
                throw new IllegalArgumentException("a term starts at " + start + ", after " + terms.last());
            }
            terms = terms.with(start);
        }
        return terms;
    }

    public byte[] encode() {
        return rows.clone();
    }

    /** This list after an entry, which is added if its term is new. No term may be left out. */
    public TermStarts with(LogPosition entry) {
        if (entry.term() == last().term()) {
            return this;
        }
        int kept = Math.min(rows.length, MAX_BYTES - ROW_BYTES);
        ByteBuffer out = ByteBuffer.allocate(kept + ROW_BYTES).put(rows, rows.length - kept, kept);
        return new TermStarts(out.putLong(entry.index()).putLong(entry.term()).array());
    }

    /** The first entry of each term, and the last entry of each term that has ended. */
    public List<LogPosition> boundaries() {
        List<LogPosition> entries = new ArrayList<>();
        for (int at = 0; at < rows.length; at += ROW_BYTES) {
            if (at > 0) {
                entries.add(
                        new LogPosition(row(at).index() - 1, row(at - ROW_BYTES).term()));
            }
            entries.add(row(at));
        }
        return entries;
    }

    private LogPosition last() {
        return rows.length == 0 ? LogPosition.ZERO : row(rows.length - ROW_BYTES);
    }

    private LogPosition row(int offset) {
        ByteBuffer in = ByteBuffer.wrap(rows, offset, ROW_BYTES);
        return new LogPosition(in.getLong(), in.getLong());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TermStarts that && Arrays.equals(rows, that.rows);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(rows);
    }

    @Override
    public String toString() {
        return boundaries().toString();
    }
}
