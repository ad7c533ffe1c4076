package io.balsa.raft.internal.core.identity;

import io.balsa.raft.storage.LogPosition;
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

    public static final int MAX_FORKS = 8;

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

    /** Whether a restore or a forced membership started this history. */
    public boolean isForked() {
        return !forks.isEmpty();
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

    @Override
    public String toString() {
        return exists() ? HexFormat.of().toHexDigits(id) : "(none)";
    }
}
