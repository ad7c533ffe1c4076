package io.balsa.raft.internal.runtime.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The stored form of a list of indexes or terms: an i32 count, and as many i64. */
final class Longs {

    private Longs() {}

    static void write(List<Long> values, DataOutput out) throws IOException {
        out.writeInt(values.size());
        for (long value : values) {
            out.writeLong(value);
        }
    }

    static List<Long> read(DataInput in) throws IOException {
        List<Long> values = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            values.add(in.readLong());
        }
        return List.copyOf(values);
    }
}
