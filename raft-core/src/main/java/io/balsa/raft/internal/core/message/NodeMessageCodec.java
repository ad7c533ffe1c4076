package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.SnapshotInfo;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of {@link MessageCodec} for {@link NodeMessage}s, whose kinds start at {@value #FIRST_KIND}. The record's
 * components follow the header in order. A proposal id is written as incarnation and number. A position is written as
 * index and term. An entry kind or a reason takes one byte. An optional server is its id or 0. A byte array is preceded
 * by its length (u32). A snapshot is written as in an {@link InstallSnapshot}. A text is a byte array in UTF-8.
 */
final class NodeMessageCodec {

    /** Lower kinds are the core's messages. */
    static final byte FIRST_KIND = 64;

    private static final byte FORWARDED_PROPOSAL = 64;
    private static final byte FORWARDED_RESULT = 65;
    private static final byte FORWARDED_FAILURE = 66;
    private static final byte HASH_REPORT = 68;
    private static final byte HASH_REQUEST = 69;
    private static final byte HASH_REPLY = 70;
    private static final byte STATE_DIVERGED = 71;
    private static final byte REPLACEMENT_REQUEST = 72;
    private static final byte CHUNK_REQUEST = 73;
    private static final byte SNAPSHOT_CHUNK = 74;
    private static final byte WITNESS_FLOOR = 75;
    private static final byte APPLY_REPORT = 76;

    private static final int ID_BYTES = 2 * Long.BYTES;

    /** A copy of this many bytes is smaller than the buffers that would share them. */
    private static final int MAX_COPIED_BYTES = 64;

    private NodeMessageCodec() {}

    static NodeMessage decode(byte kind, long term, NodeId from, NodeId to, ByteBuffer in) {
        return switch (kind) {
            case FORWARDED_PROPOSAL -> new ForwardedProposal(term, from, to, id(in), kindOf(in.get()), bytes(in));
            case FORWARDED_RESULT -> new ForwardedResult(term, from, to, id(in), MessageCodec.position(in), bytes(in));
            case FORWARDED_FAILURE -> forwardedFailure(term, from, to, in);
            case HASH_REPORT ->
                new HashReport(term, from, to, MessageCodec.notNegative(in.getLong()), in.getLong(), in.getLong());
            case HASH_REQUEST -> new HashRequest(term, from, to, MessageCodec.notNegative(in.getLong()));
            case HASH_REPLY -> ReleasedEncodings.contentOf(new HashReply(term, from, to, in.getLong(), bytes(in)));
            case STATE_DIVERGED -> stateDiverged(term, from, to, in);
            case REPLACEMENT_REQUEST -> new ReplacementRequest(term, from, to, MessageCodec.snapshot(in));
            case CHUNK_REQUEST -> new ChunkRequest(term, from, to, MessageCodec.snapshot(in), in.getLong());
            case SNAPSHOT_CHUNK ->
                new SnapshotChunk(term, from, to, MessageCodec.snapshot(in), in.getLong(), MessageCodec.chunk(in));
            case WITNESS_FLOOR -> new WitnessFloor(term, from, to, MessageCodec.notNegative(in.getLong()));
            case APPLY_REPORT ->
                new ApplyReport(term, from, to, in.getLong(), in.getLong(), in.getLong(), in.getLong(), terms(in));
            default -> throw new MalformedMessageException("message kind " + kind + " is not known");
        };
    }

    private static List<Long> terms(ByteBuffer in) {
        long count = MessageCodec.notNegative(in.getLong());
        return Stream.generate(in::getLong).limit(count).toList();
    }

    private static ForwardId id(ByteBuffer in) {
        return new ForwardId(in.getLong(), in.getLong());
    }

    private static Optional<NodeId> optionalNodeId(long id) {
        return id == 0 ? Optional.empty() : Optional.of(NodeId.of(id));
    }

    private static StateDiverged stateDiverged(long term, NodeId from, NodeId to, ByteBuffer in) {
        long incarnation = in.getLong();
        NodeId server = NodeId.of(in.getLong());
        long index = in.getLong();
        long firstIndex = in.getLong();
        long lastIndex = in.getLong();
        if (firstIndex < 1 || lastIndex < firstIndex) {
            throw new MalformedMessageException("invalid index range: " + firstIndex + " to " + lastIndex);
        }
        return new StateDiverged(term, from, to, incarnation, server, index, firstIndex, lastIndex);
    }

    private static EntryKind kindOf(byte code) {
        EntryKind kind = EntryKind.ofCode(code);
        if (kind != EntryKind.COMMAND && kind != EntryKind.SESSION) {
            throw new MalformedMessageException("cannot forward an entry of kind " + kind);
        }
        return kind;
    }

    private static ForwardedFailure forwardedFailure(long term, NodeId from, NodeId to, ByteBuffer in) {
        ForwardId id = id(in);
        ForwardedFailure.Reason reason = ForwardedFailure.Reason.ofCode(in.get());
        return new ForwardedFailure(
                term, from, to, id, reason, optionalNodeId(in.getLong()), reason.hasMessage() ? text(in) : "");
    }

    private static String text(ByteBuffer in) {
        byte[] bytes = bytes(in);
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (!Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))) {
            throw new MalformedMessageException("a text is not UTF-8");
        }
        return text;
    }

    /** Checks the length before allocating, so that a corrupt one cannot exhaust memory. */
    static byte[] bytes(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new MalformedMessageException(
                    "an array of " + length + " bytes, but only " + in.remaining() + " remain");
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    static List<ByteBuffer> encode(byte[] header, NodeMessage message) {
        Encoder encoder = new Encoder(header);
        encoder.write(message);
        return encoder.parts;
    }

    /** Writes the one message that is dispatched to it. */
    private static final class Encoder {

        private final byte[] header;
        private List<ByteBuffer> parts = List.of();

        Encoder(byte[] header) {
            this.header = header;
        }

        private ByteBuffer begin(byte kind, Message message, int moreBytes) {
            return MessageCodec.begin(header, kind, message, moreBytes);
        }

        /** The space that {@link #endWith} needs in the first buffer. */
        private static int spaceFor(byte[] last) {
            return Integer.BYTES + (last.length <= MAX_COPIED_BYTES ? last.length : 0);
        }

        private void endWith(ByteBuffer out, byte[] last) {
            out.putInt(last.length);
            parts = last.length <= MAX_COPIED_BYTES
                    ? List.of(out.put(last).flip())
                    : List.of(out.flip(), ByteBuffer.wrap(last).asReadOnlyBuffer());
        }

        void write(NodeMessage message) {
            switch (message) {
                case ForwardedProposal request -> onForwardedProposal(request);
                case ForwardedResult reply -> onForwardedResult(reply);
                case ForwardedFailure reply -> onForwardedFailure(reply);
                case HashReport report -> onHashReport(report);
                case HashRequest request -> onHashRequest(request);
                case HashReply reply -> onHashReply(reply);
                case WitnessFloor floor -> onWitnessFloor(floor);
                case ApplyReport report -> onApplyReport(report);
                case VersionReport report -> onVersionReport(report);
                case StateDiverged verdict -> onStateDiverged(verdict);
                case ReplacementRequest request -> onReplacementRequest(request);
                case ChunkRequest request -> onChunkRequest(request);
                case SnapshotChunk reply -> onSnapshotChunk(reply);
            }
        }

        private void onForwardedProposal(ForwardedProposal request) {
            ByteBuffer out = begin(FORWARDED_PROPOSAL, request, ID_BYTES + 1 + spaceFor(request.command()))
                    .putLong(request.id().incarnation())
                    .putLong(request.id().number())
                    .put((byte) request.kind().code());
            endWith(out, request.command());
        }

        private void onForwardedResult(ForwardedResult reply) {
            ByteBuffer out = begin(FORWARDED_RESULT, reply, ID_BYTES + 2 * Long.BYTES + spaceFor(reply.result()))
                    .putLong(reply.id().incarnation())
                    .putLong(reply.id().number())
                    .putLong(reply.entry().index())
                    .putLong(reply.entry().term());
            endWith(out, reply.result());
        }

        private void onForwardedFailure(ForwardedFailure reply) {
            byte[] text = reply.message().getBytes(StandardCharsets.UTF_8);
            ByteBuffer out = begin(FORWARDED_FAILURE, reply, ID_BYTES + 1 + Long.BYTES + Integer.BYTES + text.length)
                    .putLong(reply.id().incarnation())
                    .putLong(reply.id().number())
                    .put((byte) reply.reason().code())
                    .putLong(reply.leader().map(NodeId::value).orElse(0L));
            if (reply.reason().hasMessage()) {
                out.putInt(text.length).put(text);
            }
            parts = List.of(out.flip());
        }

        private void onHashReport(HashReport report) {
            parts = List.of(begin(HASH_REPORT, report, 3 * Long.BYTES)
                    .putLong(report.index())
                    .putLong(report.hash())
                    .putLong(report.incarnation())
                    .flip());
        }

        private void onHashRequest(HashRequest request) {
            parts = List.of(begin(HASH_REQUEST, request, Long.BYTES)
                    .putLong(request.index())
                    .flip());
        }

        private void onHashReply(HashReply reply) {
            parts = List.of(begin(HASH_REPLY, reply, Long.BYTES + Integer.BYTES + reply.span().length)
                    .putLong(reply.incarnation())
                    .putInt(reply.span().length)
                    .put(reply.span())
                    .flip());
        }

        private void onWitnessFloor(WitnessFloor floor) {
            parts = List.of(begin(WITNESS_FLOOR, floor, Long.BYTES)
                    .putLong(floor.index())
                    .flip());
        }

        private void onApplyReport(ApplyReport report) {
            ByteBuffer out = begin(APPLY_REPORT, report, (5 + report.ledTerms().size()) * Long.BYTES)
                    .putLong(report.openIndex())
                    .putLong(report.promisedIndex())
                    .putLong(report.shownIndex())
                    .putLong(report.commitIndex())
                    .putLong(report.ledTerms().size());
            report.ledTerms().forEach(out::putLong);
            parts = List.of(out.flip());
        }

        private void onVersionReport(VersionReport report) {
            onHashReply(ReleasedEncodings.carrierOf(report));
        }

        private void onStateDiverged(StateDiverged verdict) {
            parts = List.of(begin(STATE_DIVERGED, verdict, 5 * Long.BYTES)
                    .putLong(verdict.incarnation())
                    .putLong(verdict.server().value())
                    .putLong(verdict.index())
                    .putLong(verdict.firstIndex())
                    .putLong(verdict.lastIndex())
                    .flip());
        }

        private void onReplacementRequest(ReplacementRequest request) {
            parts = List.of(withSnapshot(REPLACEMENT_REQUEST, request, request.corrupt(), 0)
                    .flip());
        }

        private void onChunkRequest(ChunkRequest request) {
            parts = List.of(withSnapshot(CHUNK_REQUEST, request, request.snapshot(), Long.BYTES)
                    .putLong(request.offset())
                    .flip());
        }

        /** The data is not copied. */
        private void onSnapshotChunk(SnapshotChunk reply) {
            ByteBuffer out = withSnapshot(SNAPSHOT_CHUNK, reply, reply.snapshot(), Long.BYTES + Integer.BYTES);
            parts = List.of(
                    out.putLong(reply.offset()).putInt(reply.data().size()).flip(),
                    reply.data().buffer());
        }

        private ByteBuffer withSnapshot(byte kind, Message message, SnapshotInfo snapshot, int moreBytes) {
            byte[] encoded = MessageCodec.encode(snapshot);
            return begin(kind, message, encoded.length + moreBytes).put(encoded);
        }
    }
}
