package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.identity.PeerFacts;
import io.balsa.raft.internal.core.identity.Report;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.nio.ByteBuffer;

/**
 * What a frame says about its sender, ahead of the message. {@link PeerFacts} explains the other components.
 *
 * @param levels the levels that the sender knows to be committed
 * @param readiness whether the sender could lead; with a report or evidence, {@code RESTORING} arrives as {@code BEHIND}
 * @param load the share of its time that a ready sender spends applying, from 1 to {@link #FULL_LOAD}; 0 if unknown
 */
public record MessageHeader(
        History history,
        boolean established,
        Levels levels,
        SupportedLevels supported,
        long storeId,
        long enrolledStore,
        Readiness readiness,
        int load,
        long heardOf,
        Report report)
        implements PeerFacts {

    public static final int FULL_LOAD = 200;

    /** The header that is assumed for a frame without one. */
    public static final MessageHeader ABSENT =
            new MessageHeader(History.NONE, false, Levels.BASELINE, SupportedLevels.BASELINE, 0, 0, Readiness.READY);

    /** A header without a load, evidence or a report. */
    public MessageHeader(
            History history,
            boolean established,
            Levels levels,
            SupportedLevels supported,
            long storeId,
            long enrolledStore,
            Readiness readiness) {
        this(history, established, levels, supported, storeId, enrolledStore, readiness, 0, 0, Report.NONE);
    }

    /**
     * Reads the header of this message's frame without moving the buffer's position.
     *
     * @throws io.balsa.raft.internal.core.message.MalformedMessageException if the header is invalid
     */
    public static MessageHeader of(ByteBuffer frame, Message message) {
        return HeaderCodec.decode(frame, message);
    }

    /** Reads a header that stands alone, as in a join probe. */
    public static MessageHeader of(ByteBuffer bytes) {
        return HeaderCodec.decode(bytes, null);
    }

    public ByteBuffer encode() {
        return HeaderCodec.encode(this);
    }

    public MessageHeader withLoad(int share) {
        return copy(readiness == Readiness.READY ? share : 0, heardOf, report);
    }

    public MessageHeader withHeardOf(long historyId) {
        return copy(load, historyId, report);
    }

    public MessageHeader with(Report added) {
        return copy(load, heardOf, added);
    }

    private MessageHeader copy(int share, long heard, Report added) {
        return new MessageHeader(
                history, established, levels, supported, storeId, enrolledStore, readiness, share, heard, added);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a real header may have the same fields
    public boolean isAbsent() {
        return this == ABSENT;
    }

    @Override
    public int maxLibrary() {
        return supported.maxLibrary();
    }

    @Override
    public boolean requiresHistoryIds() {
        return LibraryFeature.HISTORY_IDS.isActiveAt(levels.library());
    }
}
