package io.balsa.raft.runtime.state;

import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The identity of a replicated history: which bootstrap a log descends from (ADR 57).
 *
 * @param id random for each bootstrap; 0 if the log has no identity
 * @param upgraded whether the id was assigned by an activation, so that the first entries of the log have no id
 * @param forks the latest forced memberships, oldest first; each one ended the previous history
 */
public record History(long id, boolean upgraded, List<Fork> forks) {

    public static final History NONE = new History(0, false, List.of());

    private static final int MAX_FORKS = 8;
    private static final int FORK_BYTES = 3 * Long.BYTES;
    private static final long FNV_PRIME = 0x100000001B3L;

    /** A forced membership that branched off the history {@code parent} after the entry {@code shared}. */
    public record Fork(long parent, LogPosition shared) {}

    /** A history of which only the id is known. */
    public static History of(long id) {
        return new History(id, false, List.of());
    }

    public boolean exists() {
        return id != 0;
    }

    /** The history that a forced membership starts. Every node that replays the entry derives the same id. */
    public History forkAt(LogPosition entry, long previousTerm, byte[] membership) {
        long hash = (((id ^ entry.index()) * FNV_PRIME) ^ entry.term()) * FNV_PRIME;
        for (byte next : membership) {
            hash = (hash ^ Byte.toUnsignedInt(next)) * FNV_PRIME;
        }
        List<Fork> latest = new ArrayList<>(forks.subList(forks.size() == MAX_FORKS ? 1 : 0, forks.size()));
        latest.add(new Fork(id, new LogPosition(entry.index() - 1, previousTerm)));
        return new History(hash | 1, upgraded, List.copyOf(latest));
    }

    /**
     * The last entry that this history shares with {@code other}; empty unless this history branched off {@code other}.
     */
    public Optional<LogPosition> forkFrom(History other) {
        return forks.stream()
                .filter(fork -> fork.parent == other.id)
                .map(Fork::shared)
                .findFirst();
    }

    public int sizeBytes() {
        return Long.BYTES + 2 + forks.size() * FORK_BYTES;
    }

    /** The size of the encoding that starts at this position. */
    public static int sizeAt(ByteBuffer in, int position) {
        return NONE.sizeBytes() + Byte.toUnsignedInt(in.get(position + Long.BYTES + 1)) * FORK_BYTES;
    }

    public void writeTo(ByteBuffer out) {
        out.putLong(id).put((byte) (upgraded ? 1 : 0)).put((byte) forks.size());
        for (Fork fork : forks) {
            out.putLong(fork.parent).putLong(fork.shared.index()).putLong(fork.shared.term());
        }
    }

    public static History readFrom(ByteBuffer in) {
        long id = in.getLong();
        boolean upgraded = in.get() != 0;
        int count = Byte.toUnsignedInt(in.get());
        if (count > MAX_FORKS) {
            throw new IllegalArgumentException("a history lists " + count + " forks");
        }
        List<Fork> forks = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            forks.add(new Fork(in.getLong(), new LogPosition(in.getLong(), in.getLong())));
        }
        return new History(id, upgraded, List.copyOf(forks));
    }

    @Override
    public String toString() {
        return exists() ? HexFormat.of().toHexDigits(id) : "(none)";
    }
}
