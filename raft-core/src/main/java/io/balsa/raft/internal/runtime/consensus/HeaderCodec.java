package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.identity.Report;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.core.message.MalformedMessageException;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.runtime.state.HistoryCodec;
import io.balsa.raft.storage.LogPosition;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of a {@link MessageHeader}, which {@code docs/internals/peer-messages.md} specifies. Several meanings share its optional fields, and
 * no other class knows that. Later releases may append fields, which this release ignores.
 */
public final class HeaderCodec {

    /** The code of a load is the load plus this. */
    private static final int LOAD_OFFSET = 32;

    /** The size of the fields from the levels to the enrolled store. */
    private static final int TAIL_BYTES = 5 * Integer.BYTES + 2 * Long.BYTES;

    /**
     * The size of a log position, whose term has only 32 bits: with the longest history, a header has no space for
     * 64. A term that does not fit is sent as the highest that does.
     */
    private static final int POSITION_BYTES = Long.BYTES + Integer.BYTES;

    /** The values of {@link Readiness}, indexed by their code on the wire. */
    private static final List<Readiness> READINESS =
            List.of(Readiness.READY, Readiness.DRAINING, Readiness.BEHIND, Readiness.UNABLE);

    /**
     * These values are sent as a {@linkplain #coarse coarser} one and then a byte, their index plus one, in a header without a position.
     */
    private static final List<Readiness> DETAILED =
            List.of(Readiness.RESTORING, Readiness.DISK_FULL, Readiness.DISK_STALLED);

    private HeaderCodec() {}

    static ByteBuffer encode(MessageHeader header) {
        Report report = header.report();
        int detail = DETAILED.indexOf(header.readiness()) + 1;
        int code = header.load() == 0 ? READINESS.indexOf(coarse(header.readiness())) : LOAD_OFFSET + header.load();
        LogPosition last = positionIn(report);
        long historyId = report instanceof Report.GivenUp givenUp ? givenUp.historyId() : header.heardOf();
        long membersHash = report instanceof Report.EmptyMember empty ? empty.membersHash() : 0;
        List<Long> fieldHashes = report instanceof Report.EmptyMember empty ? empty.fieldHashes() : List.of();
        boolean hasHistoryId = membersHash != 0 || historyId != 0;
        boolean hasPosition = hasHistoryId || !last.equals(LogPosition.ZERO);
        boolean hasCode = hasPosition || code != 0;
        boolean hasDetail = detail != 0 && !hasPosition;
        int length = HistoryCodec.sizeBytes(header.history()) + 1 + TAIL_BYTES;
        length += (hasCode ? 1 : 0) + (hasDetail ? 1 : 0) + (hasPosition ? POSITION_BYTES : 0);
        // Only a sender whose history has no forks sets these fields, so the header has space for them.
        length += (hasHistoryId ? Long.BYTES : 0) + (membersHash == 0 ? 0 : (1 + fieldHashes.size()) * Long.BYTES);
        ByteBuffer out =
                ByteBuffer.allocate(2 + length).put(MessageCodec.WITH_HEADER).put((byte) length);
        HistoryCodec.write(header.history(), out);
        out.put((byte) (header.established() ? 1 : 0)).putLong(packed(header.levels()));
        SupportedLevels supported = header.supported();
        out.putInt(supported.maxLibrary()).putInt(supported.minApplication()).putInt(supported.maxApplication());
        out.putLong(header.storeId()).putLong(header.enrolledStore());
        if (hasCode) {
            out.put((byte) code);
        }
        if (hasDetail) {
            out.put((byte) detail);
        }
        if (hasPosition) {
            out.putLong(last.index()).putInt((int) Math.min(last.term(), Integer.MAX_VALUE));
        }
        if (hasHistoryId) {
            out.putLong(historyId);
        }
        if (membersHash != 0) {
            out.putLong(membersHash);
            fieldHashes.forEach(out::putLong);
        }
        return out.flip();
    }

    private static Readiness coarse(Readiness readiness) {
        return switch (readiness) {
            case READY, DRAINING -> readiness;
            case BEHIND, RESTORING -> Readiness.BEHIND;
            case UNABLE, DISK_STALLED, DISK_FULL -> Readiness.UNABLE;
        };
    }

    private static LogPosition positionIn(Report report) {
        if (report instanceof Report.SeatConfirmation confirmation) {
            return confirmation.last();
        }
        return report instanceof Report.Vote vote ? vote.last() : LogPosition.ZERO;
    }

    static MessageHeader decode(ByteBuffer frame, @Nullable Message message) {
        int size = MessageCodec.headerBytes(frame);
        if (size == 0) {
            return MessageHeader.ABSENT;
        }
        ByteBuffer in = frame.slice(frame.position() + 2, size - 2);
        try {
            MessageHeader header = readSender(in);
            return in.remaining() < POSITION_BYTES ? header : readReport(header, in, message);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new MalformedMessageException("invalid message header of " + size + " bytes", e);
        }
    }

    /** An unknown code counts as ready: it is ignored, like any field that a later release adds. */
    private static MessageHeader readSender(ByteBuffer in) {
        History history = HistoryCodec.read(in);
        boolean established = in.get() != 0;
        Levels levels = new Levels(in.getInt(), in.getInt());
        SupportedLevels supported = new SupportedLevels(in.getInt(), in.getInt(), in.getInt());
        long storeId = in.getLong();
        long enrolled = in.getLong();
        int code = in.hasRemaining() ? Byte.toUnsignedInt(in.get()) : 0;
        Readiness readiness = code < READINESS.size() ? READINESS.get(code) : Readiness.READY;
        int detail = in.remaining() == 1 ? in.get() : 0;
        if (detail > 0 && detail <= DETAILED.size() && coarse(DETAILED.get(detail - 1)) == readiness) {
            readiness = DETAILED.get(detail - 1);
        }
        int load = code > LOAD_OFFSET + MessageHeader.FULL_LOAD ? 0 : Math.max(0, code - LOAD_OFFSET);
        return new MessageHeader(
                history, established, levels, supported, storeId, enrolled, readiness, load, 0, Report.NONE);
    }

    private static MessageHeader readReport(MessageHeader sender, ByteBuffer in, @Nullable Message message) {
        LogPosition last = new LogPosition(in.getLong(), in.getInt());
        long historyId = readOptional(in);
        long membersHash = readOptional(in);
        if (message instanceof RequestVote request && request.cause() == RequestVote.Cause.BOOTSTRAP) {
            return sender.with(new Report.GivenUp(historyId));
        }
        Report report = Report.NONE;
        if (membersHash != 0) {
            boolean hasFields = in.remaining() >= Report.EmptyMember.FIELDS * Long.BYTES;
            report = new Report.EmptyMember(
                    membersHash, hasFields ? List.of(in.getLong(), in.getLong(), in.getLong()) : List.of());
        } else if (!last.equals(LogPosition.ZERO)) {
            report = message instanceof LevelReply ? new Report.SeatConfirmation(last) : new Report.Vote(last);
        }
        return sender.withHeardOf(historyId).with(report);
    }

    /** Whether two frames begin with the same header, byte for byte, or both with none. */
    static boolean haveSameHeader(ByteBuffer one, ByteBuffer other) {
        int size = MessageCodec.headerBytes(one);
        if (size != MessageCodec.headerBytes(other)) {
            return false;
        }
        for (int at = 0; at < size; at++) {
            if (one.get(one.position() + at) != other.get(other.position() + at)) {
                return false;
            }
        }
        return true;
    }

    /** The library level and the application level in one long, as a header encodes them. */
    public static long packed(Levels levels) {
        return (long) levels.library() << Integer.SIZE | levels.application();
    }

    /** Whether the frame has a complete header with this history id and these {@linkplain #packed levels}, and its sender supports that library level. */
    public static boolean matches(ByteBuffer frame, long historyId, long levels, int supportedLibrary) {
        int size = MessageCodec.headerBytes(frame);
        int historyAt = frame.position() + 2;
        if (size < 2 + HistoryCodec.sizeBytes(History.NONE) || frame.getLong(historyAt) != historyId) {
            return false;
        }
        int levelsAt = historyAt + HistoryCodec.sizeAt(frame, historyAt) + 1;
        return levelsAt + TAIL_BYTES <= frame.position() + size
                && frame.getLong(levelsAt) == levels
                && frame.getInt(levelsAt + Long.BYTES) >= supportedLibrary;
    }

    /** Whether a header that {@link #matches} has the size of one that reports a restore. Allocates nothing. */
    static boolean mayReportRestore(ByteBuffer frame) {
        int codeAt = 2 + HistoryCodec.sizeAt(frame, frame.position() + 2) + 1 + TAIL_BYTES;
        return MessageCodec.headerBytes(frame) == codeAt + 2;
    }

    private static long readOptional(ByteBuffer in) {
        return in.remaining() < Long.BYTES ? 0 : in.getLong();
    }
}
