package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes messages. All numbers are big-endian:
 *
 * <pre>
 *   0  u8   version of this format, {@value #VERSION}
 *   1  u8   kind of message
 *   2  u64  term
 *  10  u64  from
 *  18  u64  to
 *  26  …    the kind's fields, in the order of the record's components; a position is index and term, 16 bytes;
 *           AppendEntries ends with its runs, up to the end of the frame, each encoded by {@link EntryRun};
 *           a snapshot is its position, size (u64), checksum (u32), index of its membership (u64), length of the
 *           membership (u32), the membership as encoded by {@link Membership#encode}; InstallSnapshot ends with the
 *           length of its data (u32), the data and any {@link TermStarts}; {@link NodeMessageCodec} has the kinds from 64 on
 * </pre>
 *
 * <p>{@link ReleasedEncodings} lists the messages that borrow the kind of another. Stateless and thread-safe.
 */
public final class MessageCodec {

    /** Version of the format. */
    public static final int VERSION = 1;

    /**
     * The first byte of a frame that has a <em>header</em> before its message. The header's length (u8) and the header
     * follow. This codec does not interpret the header. The runtime uses it for the sender's feature levels and its
     * history id, which identifies the bootstrap that its log comes from.
     */
    public static final byte WITH_HEADER = 'S';

    /** Higher terms are rejected: no real term comes close, and a server that adopted one could overflow its term. */
    private static final long MAX_TERM = 1L << 62;

    private static final byte[] NO_HEADER = {};
    private static final int COMMON_BYTES = 26;
    private static final int POSITION_BYTES = 16;

    private static final byte PRE_VOTE = 1;
    private static final byte PRE_VOTE_REPLY = 2;
    private static final byte REQUEST_VOTE = 3;
    private static final byte REQUEST_VOTE_REPLY = 4;
    private static final byte APPEND_ENTRIES = 5;
    private static final byte APPEND_ENTRIES_ACCEPTED = 6;
    private static final byte APPEND_ENTRIES_REJECTED = 7;
    private static final byte HEARTBEAT = 8;
    private static final byte HEARTBEAT_REPLY = 9;
    private static final byte READ_REQUEST = 10;
    private static final byte READ_REPLY = 11;
    private static final byte INSTALL_SNAPSHOT = 12;
    private static final byte INSTALL_SNAPSHOT_REPLY = 13;
    private static final byte TIMEOUT_NOW = 14;
    private static final byte REPAIR_REQUEST = 15;
    private static final byte REPAIR_REPLY = 16;

    private MessageCodec() {}

    /** Encodes a message as a list of buffers. Entries are not copied, so the messages to all followers share them. */
    public static List<ByteBuffer> encode(Message message) {
        return encode(NO_HEADER, message);
    }

    /** Like {@link #encode(Message)}, with a header ahead of the message in the first buffer. */
    public static List<ByteBuffer> encode(byte[] header, Message message) {
        Encoder encoder = new Encoder(header);
        encoder.write(message);
        return encoder.parts;
    }

    /**
     * Decodes a message. Entries are not copied, so the message takes ownership of the bytes.
     *
     * @throws MalformedMessageException if the bytes are not a valid message
     */
    public static Message decode(ByteBuffer bytes) {
        try {
            return decodeChecked(bytes.slice().position(headerBytes(bytes)));
        } catch (BufferUnderflowException e) {
            throw new MalformedMessageException("message truncated after " + bytes.remaining() + " bytes", e);
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException("inconsistent message: " + e.getMessage(), e);
        }
    }

    /**
     * How many bytes of the frame come before its message; 0 if it has no header.
     *
     * @throws MalformedMessageException if the header is longer than the frame
     */
    public static int headerBytes(ByteBuffer frame) {
        if (frame.remaining() < 2 || frame.get(frame.position()) != WITH_HEADER) {
            return 0;
        }
        int size = 2 + Byte.toUnsignedInt(frame.get(frame.position() + 1));
        if (size > frame.remaining()) {
            throw new MalformedMessageException("a header of " + size + " bytes in a frame of " + frame.remaining());
        }
        return size;
    }

    private static Message decodeChecked(ByteBuffer in) {
        boolean withHeader = in.position() > 0;
        int version = in.get();
        if (version != VERSION) {
            throw new MalformedMessageException("message format " + version + " is not known, only " + VERSION);
        }
        byte kind = in.get();
        long term = notNegative(in.getLong());
        if (term > MAX_TERM) {
            throw new MalformedMessageException("implausibly high term " + term);
        }
        NodeId from = NodeId.of(in.getLong());
        NodeId to = NodeId.of(in.getLong());
        Message message = switch (kind) {
            case PRE_VOTE -> ReleasedEncodings.contentOf(new PreVote(term, from, to, position(in)));
            case PRE_VOTE_REPLY -> ReleasedEncodings.contentOf(preVoteReply(term, from, to, in), withHeader);
            case REQUEST_VOTE -> ReleasedEncodings.voteRequest(term, from, to, position(in), flag(in));
            case REQUEST_VOTE_REPLY ->
                new RequestVoteReply(term, from, to, flag(in), in.getLong(), notNegative(in.getLong()));
            case APPEND_ENTRIES -> appendEntries(term, from, to, in);
            case APPEND_ENTRIES_ACCEPTED ->
                new AppendEntriesAccepted(term, from, to, notNegative(in.getLong()), in.getLong());
            case APPEND_ENTRIES_REJECTED ->
                new AppendEntriesRejected(term, from, to, notNegative(in.getLong()), position(in), flag(in));
            case HEARTBEAT -> new Heartbeat(term, from, to, notNegative(in.getLong()), notNegative(in.getLong()));
            case HEARTBEAT_REPLY ->
                new HeartbeatReply(term, from, to, notNegative(in.getLong()), in.getLong(), notNegative(in.getLong()));
            case READ_REQUEST -> new ReadRequest(term, from, to, in.getLong());
            case READ_REPLY -> new ReadReply(term, from, to, in.getLong(), notNegative(in.getLong()));
            case INSTALL_SNAPSHOT ->
                new InstallSnapshot(
                        term, from, to, snapshot(in), notNegative(in.getLong()), chunk(in), TermStarts.decode(in));
            case INSTALL_SNAPSHOT_REPLY ->
                new InstallSnapshotReply(term, from, to, position(in), notNegative(in.getLong()));
            case TIMEOUT_NOW -> new TimeoutNow(term, from, to);
            case REPAIR_REQUEST -> new RepairRequest(term, from, to, in.getLong());
            case REPAIR_REPLY -> new RepairReply(term, from, to, in.getLong(), notNegative(in.getLong()));
            default -> NodeMessageCodec.decode(kind, term, from, to, in);
        };
        if (in.hasRemaining()) {
            throw new MalformedMessageException(in.remaining() + " trailing bytes after a message of kind " + kind);
        }
        return message;
    }

    private static PreVoteReply preVoteReply(long term, NodeId from, NodeId to, ByteBuffer in) {
        return new PreVoteReply(term, from, to, notNegative(in.getLong()), flag(in), notNegative(in.getLong()));
    }

    private static AppendEntries appendEntries(long term, NodeId from, NodeId to, ByteBuffer in) {
        LogPosition previous = position(in);
        long leaderCommit = notNegative(in.getLong());
        List<EntryRun> runs = new ArrayList<>(1);
        while (in.hasRemaining()) {
            int length = in.remaining() < EntryRun.HEADER_BYTES ? 0 : in.getInt(in.position() + EntryRun.LENGTH_AT);
            if (length < EntryRun.HEADER_BYTES || length > in.remaining()) {
                throw new MalformedMessageException(
                        "a run of " + length + " bytes, but only " + in.remaining() + " remain");
            }
            runs.add(withValidMemberships(EntryRun.decode(in.slice(in.position(), length))));
            in.position(in.position() + length);
        }
        return new AppendEntries(
                term, from, to, previous, runs.size() == 1 ? List.of(runs.getFirst()) : runs, leaderCommit);
    }

    static SnapshotInfo snapshot(ByteBuffer in) {
        LogPosition last = position(in);
        long sizeBytes = notNegative(in.getLong());
        int checksum = in.getInt();
        long membershipIndex = notNegative(in.getLong());
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new MalformedMessageException(
                    "a membership of " + length + " bytes, but only " + in.remaining() + " remain");
        }
        byte[] membership = new byte[length];
        in.get(membership);
        return new SnapshotInfo(last, membershipIndex, Membership.decode(membership), sizeBytes, checksum);
    }

    static byte[] encode(SnapshotInfo snapshot) {
        byte[] membership = snapshot.membership().encode();
        return ByteBuffer.allocate(POSITION_BYTES + 2 * Long.BYTES + 2 * Integer.BYTES + membership.length)
                .putLong(snapshot.index())
                .putLong(snapshot.last().term())
                .putLong(snapshot.sizeBytes())
                .putInt(snapshot.checksum())
                .putLong(snapshot.membershipIndex())
                .putInt(membership.length)
                .put(membership)
                .array();
    }

    /** Reads the data that ends a message. */
    static SnapshotBytes chunk(ByteBuffer in) {
        int size = in.getInt();
        if (size < 0 || size > in.remaining()) {
            throw new MalformedMessageException(
                    "a chunk of " + size + " bytes, but only " + in.remaining() + " remain");
        }
        SnapshotBytes data = SnapshotBytes.of(in.slice(in.position(), size));
        in.position(in.position() + size);
        return data;
    }

    /** Validates membership entries here, because they take effect as soon as they are appended. */
    private static EntryRun withValidMemberships(EntryRun run) {
        for (long index = run.firstIndex(); run.kind() == EntryKind.MEMBERSHIP && index <= run.lastIndex(); index++) {
            Membership.decode(run.copyOfPayload(index));
        }
        return run;
    }

    static LogPosition position(ByteBuffer in) {
        return new LogPosition(in.getLong(), in.getLong());
    }

    private static boolean flag(ByteBuffer in) {
        int flag = in.get();
        if (flag != 0 && flag != 1) {
            throw new MalformedMessageException("a flag is 0 or 1, not " + flag);
        }
        return flag == 1;
    }

    static long notNegative(long value) {
        if (value < 0) {
            throw new MalformedMessageException("a number is negative: " + value);
        }
        return value;
    }

    static ByteBuffer begin(byte[] header, byte kind, Message message, int moreBytes) {
        return ByteBuffer.allocate(header.length + COMMON_BYTES + moreBytes)
                .put(header)
                .put((byte) VERSION)
                .put(kind)
                .putLong(message.term())
                .putLong(message.from().value())
                .putLong(message.to().value());
    }

    /** Writes one message. */
    private static final class Encoder {

        private final byte[] header;
        private List<ByteBuffer> parts = List.of();

        Encoder(byte[] header) {
            this.header = header;
        }

        private ByteBuffer begin(byte kind, Message message, int moreBytes) {
            return MessageCodec.begin(header, kind, message, moreBytes);
        }

        private static ByteBuffer put(ByteBuffer out, LogPosition position) {
            return out.putLong(position.index()).putLong(position.term());
        }

        private static byte flag(boolean value) {
            return (byte) (value ? 1 : 0);
        }

        /** Sets the result, for a message that fits in one buffer. */
        private void output(ByteBuffer out) {
            parts = List.of(out.flip());
        }

        void write(Message any) {
            switch (any) {
                case AppendEntries request -> onAppendEntries(request);
                case AppendEntriesAccepted reply -> onAppendEntriesAccepted(reply);
                case Heartbeat request -> onHeartbeat(request);
                case HeartbeatReply reply -> onHeartbeatReply(reply);
                case NodeMessage message -> parts = NodeMessageCodec.encode(header, message);
                case ReadRequest request -> onReadRequest(request);
                case ReadReply reply -> onReadReply(reply);
                case PreVote request -> onPreVote(request);
                case PreVoteReply reply -> onPreVoteReply(reply);
                case RequestVote request -> onRequestVote(request);
                case RequestVoteReply reply -> onRequestVoteReply(reply);
                case AppendEntriesRejected reply -> onAppendEntriesRejected(reply);
                case InstallSnapshot request -> onInstallSnapshot(request);
                case InstallSnapshotReply reply -> onInstallSnapshotReply(reply);
                case TimeoutNow request -> onTimeoutNow(request);
                case RepairRequest request -> onRepairRequest(request);
                case RepairReply reply -> onRepairReply(reply);
                case RemovalInquiry request -> onPreVote(ReleasedEncodings.carrierOf(request));
                case RemovalReply reply -> onPreVoteReply(ReleasedEncodings.carrierOf(reply));
                case HistoryMessage message -> write(ReleasedEncodings.carrierOf(message));
            }
        }

        private void onPreVote(PreVote request) {
            output(put(begin(PRE_VOTE, request, POSITION_BYTES), request.last()));
        }

        private void onPreVoteReply(PreVoteReply reply) {
            output(begin(PRE_VOTE_REPLY, reply, 2 * Long.BYTES + 1)
                    .putLong(reply.requestTerm())
                    .put(flag(reply.granted()))
                    .putLong(reply.removedAt()));
        }

        private void onRequestVote(RequestVote request) {
            output(put(begin(REQUEST_VOTE, request, POSITION_BYTES + 1), request.last())
                    .put(flag(request.isRequested())));
        }

        private void onRequestVoteReply(RequestVoteReply reply) {
            output(begin(REQUEST_VOTE_REPLY, reply, 1 + 2 * Long.BYTES)
                    .put(flag(reply.granted()))
                    .putLong(reply.storeId())
                    .putLong(reply.removedAt()));
        }

        private void onAppendEntries(AppendEntries request) {
            ByteBuffer out = begin(APPEND_ENTRIES, request, POSITION_BYTES + Long.BYTES);
            put(out, request.previous()).putLong(request.leaderCommit()).flip();
            if (request.runs().size() == 1) {
                parts = List.of(out, request.runs().getFirst().encoded());
                return;
            }
            List<ByteBuffer> all = new ArrayList<>(1 + request.runs().size());
            all.add(out);
            for (EntryRun run : request.runs()) {
                all.add(run.encoded());
            }
            parts = all;
        }

        private void onAppendEntriesAccepted(AppendEntriesAccepted reply) {
            output(begin(APPEND_ENTRIES_ACCEPTED, reply, 2 * Long.BYTES)
                    .putLong(reply.matchIndex())
                    .putLong(reply.storeId()));
        }

        private void onAppendEntriesRejected(AppendEntriesRejected reply) {
            ByteBuffer out = begin(APPEND_ENTRIES_REJECTED, reply, Long.BYTES + POSITION_BYTES + Byte.BYTES);
            output(put(out.putLong(reply.rejectedIndex()), reply.hint()).put(flag(reply.lost())));
        }

        private void onHeartbeat(Heartbeat request) {
            output(begin(HEARTBEAT, request, 2 * Long.BYTES)
                    .putLong(request.leaderCommit())
                    .putLong(request.round()));
        }

        private void onHeartbeatReply(HeartbeatReply reply) {
            output(begin(HEARTBEAT_REPLY, reply, 3 * Long.BYTES)
                    .putLong(reply.round())
                    .putLong(reply.storeId())
                    .putLong(reply.leasePromiseNanos()));
        }

        private void onReadRequest(ReadRequest request) {
            output(begin(READ_REQUEST, request, Long.BYTES).putLong(request.id()));
        }

        private void onReadReply(ReadReply reply) {
            output(begin(READ_REPLY, reply, 2 * Long.BYTES).putLong(reply.id()).putLong(reply.index()));
        }

        /** The data are not copied. */
        private void onInstallSnapshot(InstallSnapshot request) {
            byte[] snapshot = encode(request.snapshot());
            ByteBuffer out = begin(INSTALL_SNAPSHOT, request, snapshot.length + Long.BYTES + Integer.BYTES)
                    .put(snapshot);
            parts = List.of(
                    out.putLong(request.offset()).putInt(request.data().size()).flip(),
                    request.data().buffer(),
                    ByteBuffer.wrap(request.terms().encode()));
        }

        private void onInstallSnapshotReply(InstallSnapshotReply reply) {
            ByteBuffer out = begin(INSTALL_SNAPSHOT_REPLY, reply, POSITION_BYTES + Long.BYTES);
            output(put(out, reply.snapshot()).putLong(reply.received()));
        }

        private void onTimeoutNow(TimeoutNow request) {
            output(begin(TIMEOUT_NOW, request, 0));
        }

        private void onRepairRequest(RepairRequest request) {
            output(begin(REPAIR_REQUEST, request, Long.BYTES).putLong(request.id()));
        }

        private void onRepairReply(RepairReply reply) {
            output(begin(REPAIR_REPLY, reply, 2 * Long.BYTES)
                    .putLong(reply.id())
                    .putLong(reply.lastIndex()));
        }
    }
}
