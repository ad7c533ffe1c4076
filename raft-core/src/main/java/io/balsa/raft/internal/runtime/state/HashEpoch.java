package io.balsa.raft.internal.runtime.state;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The part of the {@link GroupState} that says which result hashes are comparable (ADR 128).
 *
 * <p>A restart makes all hashes equal, so it would hide an earlier difference. Each replica therefore keeps its hash from just before
 * the restart, its <em>seal</em>, and the leader goes on comparing the seals. A seal is copied with the state, so seals that differ
 * become equal only when states are replaced.
 *
 * @param resultsVersion a replica of another version does not know its hash
 * @param startIndex the entry at which the hashes last restarted; 0 if they never have
 * @param sealIndex the index of the seals; 0 if there are none
 * @param difference where replicas first differed with no majority agreeing, until the seals are equal or an operator accepts it
 * @param writeDifference where replicas with equal results first wrote different data, until their hashes are equal or an operator
 *     accepts it (ADR 230)
 */
public record HashEpoch(
        int resultsVersion,
        long startIndex,
        long sealIndex,
        Optional<IndexRange> difference,
        Optional<IndexRange> writeDifference) {

    public static final HashEpoch FIRST = new HashEpoch(0, 0, 0, Optional.empty());

    static final int BYTES = Integer.BYTES + 4 * Long.BYTES;

    public HashEpoch(int resultsVersion, long startIndex, long sealIndex, Optional<IndexRange> difference) {
        this(resultsVersion, startIndex, sealIndex, difference, Optional.empty());
    }

    public boolean isRestarted() {
        return startIndex > 0;
    }

    /** The epoch that the entry at {@code index} starts. The seals that show a recorded difference are kept. */
    public HashEpoch restartedAt(long index, int version) {
        return new HashEpoch(
                version, index, difference.isPresent() ? sealIndex : index - 1, difference, writeDifference);
    }

    public HashEpoch withDifference(Optional<IndexRange> indexes) {
        return new HashEpoch(resultsVersion, startIndex, sealIndex, indexes, writeDifference);
    }

    public HashEpoch withWriteDifference(Optional<IndexRange> indexes) {
        return new HashEpoch(resultsVersion, startIndex, sealIndex, difference, indexes);
    }

    /** The epoch after an operator's acceptance in the entry at {@code index}. */
    public HashEpoch acceptedAt(long index) {
        return difference.isEmpty() && writeDifference.isEmpty()
                ? this
                : new HashEpoch(resultsVersion, index, 0, Optional.empty());
    }

    void writeTo(ByteBuffer out) {
        out.putInt(resultsVersion).putLong(startIndex).putLong(sealIndex);
        out.putLong(difference.map(IndexRange::from).orElse(0L));
        out.putLong(difference.map(IndexRange::to).orElse(0L));
    }

    static HashEpoch readFrom(ByteBuffer in) {
        HashEpoch epoch = new HashEpoch(in.getInt(), in.getLong(), in.getLong(), Optional.empty());
        long from = in.getLong();
        long to = in.getLong();
        if (epoch.resultsVersion < 0 || epoch.sealIndex < 0 || epoch.sealIndex >= epoch.startIndex) {
            throw new IllegalArgumentException("invalid restart of the result hashes: " + epoch);
        }
        return from == 0 ? epoch : epoch.withDifference(Optional.of(new IndexRange(from, to)));
    }
}
