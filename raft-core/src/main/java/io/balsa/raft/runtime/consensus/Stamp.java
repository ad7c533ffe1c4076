package io.balsa.raft.runtime.consensus;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.core.Readiness;
import io.balsa.raft.level.LibraryFeature;
import io.balsa.raft.message.MalformedMessageException;
import io.balsa.raft.message.MessageCodec;
import io.balsa.raft.runtime.state.GroupState;
import io.balsa.raft.runtime.state.History;
import io.balsa.raft.storage.LogPosition;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * What a frame says about its sender, ahead of the message. Later releases may append fields, which this release
 * ignores.
 *
 * @param history the history at the end of the sender's log
 * @param established whether that history's id is known to be committed
 * @param levels the levels that the sender knows to be committed
 * @param storeId the sender's store
 * @param enrolledStore the receiver's store according to {@link GroupState#enrolled}; 0 if the receiver is not listed
 * @param readinessCode the sender's {@link #readiness} and {@link #load}; left out of the encoding if it is 0 and no other field
 *     follows
 * @param voterLast with a vote or the confirmation of an empty seat, the end of the sender's log; otherwise zero, and left out
 * @param heardOf the id of a committed history that the sender heard of while it was empty; otherwise 0, and left out.
 *     With the vote request of an operator's bootstrap, this field holds the history that the operator has given up
 * @param initialMembers in an empty member's reply to a survey, the {@linkplain #hashOf hash} of its initial members;
 *     otherwise 0, and left out
 */
public record Stamp(
        History history,
        boolean established,
        Levels levels,
        SupportedLevels supported,
        long storeId,
        long enrolledStore,
        int readinessCode,
        LogPosition voterLast,
        long heardOf,
        long initialMembers) {
    public static final int FULL_LOAD = 200;

    /** The code of a load is the load plus this. Earlier releases take an unknown code for ready. */
    private static final int LOAD_OFFSET = 32;

    /** The size of the fields from the levels to the enrolled store. */
    private static final int TAIL_BYTES = 5 * Integer.BYTES + 2 * Long.BYTES;

    /**
     * The size of {@code voterLast}, whose term has only 32 bits: with the longest history, a stamp has no space for
     * 64. A term that does not fit is sent as the highest that does.
     */
    private static final int POSITION_BYTES = Long.BYTES + Integer.BYTES;

    /** The values of {@link Readiness}, indexed by their code on the wire. */
    private static final List<Readiness> READINESS =
            List.of(Readiness.READY, Readiness.DRAINING, Readiness.BEHIND, Readiness.UNABLE);

    /** The stamp that is assumed for a frame without one. */
    public static final Stamp ABSENT =
            new Stamp(History.NONE, false, Levels.BASELINE, SupportedLevels.BASELINE, 0, 0, Readiness.READY);

    /** The stamp of a message that is not a vote. */
    public Stamp(
            History history,
            boolean established,
            Levels levels,
            SupportedLevels supported,
            long storeId,
            long enrolledStore,
            Readiness readiness) {
        this(
                history,
                established,
                levels,
                supported,
                storeId,
                enrolledStore,
                READINESS.indexOf(readiness),
                LogPosition.ZERO,
                0,
                0);
    }

    /** Whether the sender could lead. */
    public Readiness readiness() {
        return readinessCode < READINESS.size() ? READINESS.get(readinessCode) : Readiness.READY;
    }

    /** The share of its time that a ready sender spends applying, from 1 to {@link #FULL_LOAD}; 0 if unknown. */
    public int load() {
        return Math.max(0, readinessCode - LOAD_OFFSET);
    }

    public Stamp withLoad(int load) {
        int code = load == 0 || readiness() != Readiness.READY ? readinessCode : LOAD_OFFSET + load;
        return new Stamp(
                history,
                established,
                levels,
                supported,
                storeId,
                enrolledStore,
                code,
                voterLast,
                heardOf,
                initialMembers);
    }

    public Stamp forVote(LogPosition last) {
        return withOptional(last, heardOf, initialMembers);
    }

    public Stamp withHeardOf(long historyId) {
        return withOptional(voterLast, historyId, initialMembers);
    }

    public Stamp withInitialMembers(Membership initial) {
        return withOptional(voterLast, heardOf, hashOf(initial));
    }

    private Stamp withOptional(LogPosition last, long heard, long members) {
        return new Stamp(
                history, established, levels, supported, storeId, enrolledStore, readinessCode, last, heard, members);
    }

    /**
     * A hash of everything that a bootstrap takes from one node's list of initial members: their ids, roles, addresses
     * and priorities.
     */
    public static long hashOf(Membership initial) {
        long hash = 0;
        for (Member member : initial.members().values()) {
            long id = member.id().value();
            hash = mix(mix(hash, initial.isVoter(member.id()) ? id : -id), member.priority());
            hash = mix(hash, member.address().length());
            for (int i = 0; i < member.address().length(); i++) {
                hash = mix(hash, member.address().charAt(i));
            }
        }
        return hash;
    }

    private static long mix(long hash, long value) {
        return (hash + value) * 0x9E3779B97F4A7C15L;
    }

    @SuppressWarnings("ReferenceEquality") // a real stamp may have the same fields
    public boolean isAbsent() {
        return this == ABSENT;
    }

    public boolean requiresHistoryIds() {
        return LibraryFeature.HISTORY_IDS.isActiveAt(levels.library());
    }

    public ByteBuffer encode() {
        boolean hasHeardOf = initialMembers != 0 || heardOf != 0;
        boolean hasPosition = hasHeardOf || !voterLast.equals(LogPosition.ZERO);
        boolean hasReadiness = hasPosition || readinessCode != 0;
        int length = history.sizeBytes() + 1 + TAIL_BYTES + (hasReadiness ? 1 : 0) + (hasPosition ? POSITION_BYTES : 0);
        // Only a sender whose history has no forks sets these two fields, so the stamp has space for them.
        length += (hasHeardOf ? Long.BYTES : 0) + (initialMembers == 0 ? 0 : Long.BYTES);
        ByteBuffer out =
                ByteBuffer.allocate(2 + length).put(MessageCodec.STAMPED).put((byte) length);
        history.writeTo(out);
        out.put((byte) (established ? 1 : 0)).putInt(levels.library()).putInt(levels.application());
        out.putInt(supported.maxLibrary()).putInt(supported.minApplication()).putInt(supported.maxApplication());
        out.putLong(storeId).putLong(enrolledStore);
        if (hasReadiness) {
            out.put((byte) readinessCode);
        }
        if (hasPosition) {
            out.putLong(voterLast.index()).putInt((int) Math.min(voterLast.term(), Integer.MAX_VALUE));
        }
        if (hasHeardOf) {
            out.putLong(heardOf);
        }
        if (initialMembers != 0) {
            out.putLong(initialMembers);
        }
        return out.flip();
    }

    /**
     * Reads the stamp of a frame without moving the buffer's position.
     *
     * @throws MalformedMessageException if the stamp is invalid
     */
    public static Stamp of(ByteBuffer frame) {
        int size = MessageCodec.stampBytes(frame);
        if (size == 0) {
            return ABSENT;
        }
        ByteBuffer in = frame.slice(frame.position() + 2, size - 2);
        try {
            Stamp stamp = new Stamp(
                    History.readFrom(in),
                    in.get() != 0,
                    new Levels(in.getInt(), in.getInt()),
                    new SupportedLevels(in.getInt(), in.getInt(), in.getInt()),
                    in.getLong(),
                    in.getLong(),
                    readReadiness(in),
                    LogPosition.ZERO,
                    0,
                    0);
            if (in.remaining() < POSITION_BYTES) {
                return stamp;
            }
            return stamp.withOptional(new LogPosition(in.getLong(), in.getInt()), readOptional(in), readOptional(in));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new MalformedMessageException("invalid history stamp of " + size + " bytes", e);
        }
    }

    /** The library level and the application level in one long, as a stamp encodes them. */
    public static long packed(Levels levels) {
        return (long) levels.library() << Integer.SIZE | levels.application();
    }

    /** Whether the frame has a complete stamp with this history id and these {@linkplain #packed levels}. */
    public static boolean matches(ByteBuffer frame, long historyId, long levels) {
        int size = MessageCodec.stampBytes(frame);
        int historyAt = frame.position() + 2;
        if (size < 2 + History.NONE.sizeBytes() || frame.getLong(historyAt) != historyId) {
            return false;
        }
        int levelsAt = historyAt + History.sizeAt(frame, historyAt) + 1;
        return levelsAt + TAIL_BYTES <= frame.position() + size && frame.getLong(levelsAt) == levels;
    }

    private static long readOptional(ByteBuffer in) {
        return in.remaining() < Long.BYTES ? 0 : in.getLong();
    }

    /** An unknown code counts as ready: it is ignored, like any field that a later release adds. */
    private static int readReadiness(ByteBuffer in) {
        int code = in.hasRemaining() ? Byte.toUnsignedInt(in.get()) : 0;
        return code < READINESS.size() || (code > LOAD_OFFSET && code <= LOAD_OFFSET + FULL_LOAD) ? code : 0;
    }
}
