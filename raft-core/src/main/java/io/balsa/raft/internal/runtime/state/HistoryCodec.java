package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.identity.History.Fork;
import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The encoding of a {@link History}, which message headers and group states share. */
public final class HistoryCodec {

    private static final int FORK_BYTES = 3 * Long.BYTES;

    private HistoryCodec() {}

    public static int sizeBytes(History history) {
        return Long.BYTES + 2 + history.forks().size() * FORK_BYTES;
    }

    /** The size of the encoding that starts at this position. */
    public static int sizeAt(ByteBuffer in, int position) {
        return sizeBytes(History.NONE) + Byte.toUnsignedInt(in.get(position + Long.BYTES + 1)) * FORK_BYTES;
    }

    public static void write(History history, ByteBuffer out) {
        out.putLong(history.id()).put((byte) (history.upgraded() ? 1 : 0)).put((byte)
                history.forks().size());
        for (Fork fork : history.forks()) {
            out.putLong(fork.parent())
                    .putLong(fork.shared().index())
                    .putLong(fork.shared().term());
        }
    }

    public static History read(ByteBuffer in) {
        long id = in.getLong();
        boolean upgraded = in.get() != 0;
        int count = Byte.toUnsignedInt(in.get());
        if (count > History.MAX_FORKS) {
            throw new IllegalArgumentException("a history lists " + count + " forks");
        }
        List<Fork> forks = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            forks.add(new Fork(in.getLong(), new LogPosition(in.getLong(), in.getLong())));
        }
        return new History(id, upgraded, List.copyOf(forks));
    }
}
