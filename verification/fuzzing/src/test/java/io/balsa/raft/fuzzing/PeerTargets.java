package io.balsa.raft.fuzzing;

import static io.balsa.raft.fuzzing.Samples.ONE;
import static io.balsa.raft.fuzzing.Samples.POSITION;
import static io.balsa.raft.fuzzing.Samples.TWO;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.ApplyReport;
import io.balsa.raft.internal.core.message.ChunkRequest;
import io.balsa.raft.internal.core.message.ForwardId;
import io.balsa.raft.internal.core.message.ForwardedFailure;
import io.balsa.raft.internal.core.message.ForwardedProposal;
import io.balsa.raft.internal.core.message.ForwardedResult;
import io.balsa.raft.internal.core.message.HashReply;
import io.balsa.raft.internal.core.message.HashReport;
import io.balsa.raft.internal.core.message.HashRequest;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.HistoryMessage;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.InstallSnapshotReply;
import io.balsa.raft.internal.core.message.JoinMessage;
import io.balsa.raft.internal.core.message.JoinProbe;
import io.balsa.raft.internal.core.message.JoinProbeReply;
import io.balsa.raft.internal.core.message.MalformedMessageException;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.internal.core.message.ReleasedEncodings;
import io.balsa.raft.internal.core.message.RemovalInquiry;
import io.balsa.raft.internal.core.message.RepairReply;
import io.balsa.raft.internal.core.message.RepairRequest;
import io.balsa.raft.internal.core.message.ReplacementRequest;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.core.message.SnapshotBytes;
import io.balsa.raft.internal.core.message.SnapshotChunk;
import io.balsa.raft.internal.core.message.StateDiverged;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.internal.core.message.VersionReport;
import io.balsa.raft.internal.core.message.WitnessFloor;
import io.balsa.raft.internal.host.HostTargets;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.HashSpan;
import io.balsa.raft.internal.runtime.state.HistoryCodec;
import io.balsa.raft.internal.runtime.state.TimeEntry;
import io.balsa.raft.internal.runtime.state.VerdictEntry;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.transport.http.wire.FrameEncoder;
import io.balsa.raft.transport.http.wire.FrameException;
import io.balsa.raft.transport.http.wire.FrameReader;
import io.balsa.raft.transport.http.wire.FrameType;
import io.balsa.raft.transport.http.wire.Hello;
import io.balsa.raft.transport.http.wire.KeepAlive;
import io.balsa.raft.transport.http.wire.ProtocolRange;
import io.balsa.raft.transport.http.wire.StreamKind;
import io.balsa.raft.transport.http.wire.WireFrame;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The parsers of what one server sends to another. */
final class PeerTargets {

    private static final int APPEND_ENTRIES_KIND = 5;
    private static final int APPEND_ENTRIES_RUNS_AT = 50;

    /** More than twice the reader's buffer, which larger frames bypass. */
    private static final int MAX_FRAME_BYTES = 160 << 10;

    private static final List<String> HELLO_HEADERS = List.of(
            Hello.CLUSTER,
            Hello.FROM,
            Hello.STORE,
            Hello.PROTOCOL,
            Hello.TO,
            Hello.STREAM,
            Hello.INCARNATION,
            Hello.SESSION,
            Hello.ADDRESS);

    private PeerTargets() {}

    static List<Target<?>> all() {
        return List.of(
                message(),
                entryRun(),
                verdictEntry(),
                joinMessage(),
                frames(),
                hello(),
                HostTargets.bundle(),
                HostTargets.survey(),
                Target.ofBuffer("stamp", MessageHeader::of)
                        .throwing(MalformedMessageException.class)
                        .roundTrip(header -> Bytes.of(header.encode()))
                        .seededWith(Bytes.of(header().encode())),
                Target.ofBytes("membership", Membership::decode)
                        .throwing(IllegalArgumentException.class)
                        .canonical(Membership::encode)
                        .seededWith(Samples.MEMBERSHIP.encode()),
                Target.ofBuffer("group-state", GroupState::decode)
                        .throwing(IllegalArgumentException.class)
                        .canonical(GroupState::encode)
                        .seededWith(Samples.GROUP_STATE.encode(), GroupState.BASELINE.encode()),
                Target.ofBytes("hash-span", HashSpan::decode)
                        .throwing(IllegalArgumentException.class)
                        .canonical(HashSpan::encode)
                        .seededWith(HashSpan.of(4, 11, 12).encode()),
                Target.ofBuffer("keep-alive", KeepAlive::decode)
                        .throwing(FrameException.class)
                        .canonical(keepAlive -> Bytes.of(keepAlive.encode()))
                        .seededWith(Bytes.of(new KeepAlive(1, List.of(new KeepAlive.Ack(2, 3, 4))).encode())));
    }

    private static Target<Message> message() {
        byte[] header = Bytes.of(header().encode());
        return Target.ofBuffer("message", MessageCodec::decode)
                .throwing(MalformedMessageException.class)
                .checksummedBy(input -> {
                    int at = input.length > 1 && input[0] == MessageCodec.WITH_HEADER
                            ? 2 + Byte.toUnsignedInt(input[1])
                            : 0;
                    boolean hasRuns = at + 1 < input.length && input[at + 1] == APPEND_ENTRIES_KIND;
                    return hasRuns ? Bytes.putRunChecksums(input, at + APPEND_ENTRIES_RUNS_AT) : input;
                })
                .checking((input, message) -> {
                    byte[] prefix = Arrays.copyOf(input, MessageCodec.headerBytes(ByteBuffer.wrap(input)));
                    byte[] encoded = Bytes.of(MessageCodec.encode(prefix, message));
                    // These messages borrow the encoding of another, and ignore some of its fields.
                    boolean ignoresFields = message instanceof HistoryMessage
                            || message instanceof RemovalInquiry
                            || message instanceof VersionReport;
                    Target.require(
                            ignoresFields
                                    ? message.equals(MessageCodec.decode(ByteBuffer.wrap(encoded)))
                                    : Arrays.equals(input, encoded),
                            "the encoding differs from the input");
                })
                .seededWith(messages().map(message -> Bytes.of(MessageCodec.encode(message))))
                .seededWith(Bytes.of(MessageCodec.encode(header, new TimeoutNow(2, ONE, TWO))));
    }

    private static Stream<Message> messages() {
        ForwardId id = new ForwardId(4, 5);
        return Stream.of(
                new PreVote(2, ONE, TWO, POSITION),
                new PreVoteReply(2, ONE, TWO, 3, true, 0),
                new RequestVote(2, ONE, TWO, POSITION),
                new RequestVoteReply(2, ONE, TWO, true, 77, 0),
                new AppendEntries(2, ONE, TWO, LogPosition.ZERO, Samples.runs(), 1),
                new AppendEntriesAccepted(2, ONE, TWO, 9, 77),
                new AppendEntriesRejected(2, ONE, TWO, 10, POSITION, false),
                new Heartbeat(2, ONE, TWO, 9, 3),
                new HeartbeatReply(2, ONE, TWO, 3, 77, 1000),
                new ReadRequest(2, ONE, TWO, 4),
                new ReadReply(2, ONE, TWO, 4, 9),
                new InstallSnapshot(2, ONE, TWO, Samples.SNAPSHOT, 10, SnapshotBytes.of(ByteBuffer.allocate(8))),
                new InstallSnapshotReply(2, ONE, TWO, POSITION, 18),
                new TimeoutNow(2, ONE, TWO),
                new RepairRequest(2, ONE, TWO, 4),
                new RepairReply(2, ONE, TWO, 4, 9),
                new ForwardedProposal(2, ONE, TWO, id, EntryKind.COMMAND, Samples.payload()),
                new ForwardedResult(2, ONE, TWO, id, POSITION, Samples.payload()),
                ForwardedFailure.invalid(2, ONE, TWO, id),
                new HashReport(2, ONE, TWO, 9, 11, 4),
                new VersionReport(2, ONE, TWO, 4, -1, 1, "SQLite 3"),
                new ReplacementRequest(2, ONE, TWO, Samples.SNAPSHOT),
                new ChunkRequest(2, ONE, TWO, Samples.SNAPSHOT, 10),
                new SnapshotChunk(2, ONE, TWO, Samples.SNAPSHOT, 10, SnapshotBytes.of(ByteBuffer.allocate(8))),
                new WitnessFloor(2, ONE, TWO, 9),
                new ApplyReport(2, ONE, TWO, 9, 9, 8, 10, List.of(1L, 2L)),
                new HashRequest(2, ONE, TWO, 9),
                new HashReply(2, ONE, TWO, 4, HashSpan.of(4, 11).encode()),
                new StateDiverged(2, ONE, TWO, 4, TWO, 9, 5, 6));
    }

    /** Has only the fields of the first release with headers, to which the search appends the later ones. */
    private static MessageHeader header() {
        ByteBuffer out = ByteBuffer.allocate(256).put(MessageCodec.WITH_HEADER).put((byte) 0);
        HistoryCodec.write(Samples.HISTORY, out);
        out.put((byte) 1)
                .putInt(2)
                .putInt(1)
                .putInt(3)
                .putInt(1)
                .putInt(1)
                .putLong(77)
                .putLong(78);
        return MessageHeader.of(out.put(1, (byte) (out.position() - 2)).flip());
    }

    /** Also reads the library's own entries, as the apply thread does. */
    private static Target<EntryRun> entryRun() {
        return Target.ofBuffer("entry-run", in -> {
                    EntryRun run = EntryRun.decode(in);
                    for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
                        if (TimeEntry.isAt(run, index)) {
                            TimeEntry.elapsedMillis(run, index);
                        } else if (Samples.GROUP_STATE.after(run, index, 1).isPresent()) {
                            Target.require(!GroupState.isUnchangedBy(run), "a change of the group's state is missed");
                        }
                    }
                    return run;
                })
                .throwing(IllegalArgumentException.class)
                .checksummedBy(input -> Bytes.putRunChecksums(input, 0))
                .canonical(run -> {
                    List<byte[]> payloads =
                            run.entries().stream().map(LogEntry::data).toList();
                    return Bytes.of(EntryRun.of(run.firstIndex(), run.term(), run.kind(), payloads)
                            .encoded());
                })
                .seededWith(Samples.runs().stream().map(run -> Bytes.of(run.encoded())));
    }

    private static Target<Optional<VerdictEntry>> verdictEntry() {
        return Target.ofBytes(
                        "verdict-entry",
                        payload -> VerdictEntry.at(EntryRun.of(9, 1, EntryKind.SESSION, List.of(payload)), 9))
                .throwing(IllegalArgumentException.class)
                .roundTrip(entry -> entry.orElseThrow().encode())
                .seededWith(
                        new VerdictEntry.Verdict(new TreeMap<>(
                                        Map.of(3L, "a.Bug", 4L, VerdictEntry.Verdict.SKIPPED, 6L, "a.Bug")))
                                .encode(),
                        new VerdictEntry.Resignation(8, List.of(1L, 2L)).encode());
    }

    private static Target<Optional<JoinMessage>> joinMessage() {
        return Target.ofBuffer("join-message", ReleasedEncodings::decodeJoinMessage)
                .throwing(MalformedMessageException.class)
                .roundTrip(message -> encode(message.orElseThrow()))
                .seededWith(
                        encode(new JoinProbe(Member.of(1, "a"), 4, 5, true, 6, 9, header().encode(), POSITION)),
                        encode(new JoinProbeReply(4, 5, true, 6, "no", false, POSITION)));
    }

    private static byte[] encode(JoinMessage message) {
        return Bytes.of(ReleasedEncodings.encode(ONE, TWO, message));
    }

    private static Target<List<WireFrame>> frames() {
        WireFrame small = new WireFrame(FrameType.URGENT, 0, Samples.payload());
        byte[] large = encodeFrames(List.of(new WireFrame(FrameType.BULK, 7, new byte[MAX_FRAME_BYTES])));
        return Target.ofStream("frames", PeerTargets::readFrames)
                .throwing(FrameException.class)
                .checksummedBy(PeerTargets::completeRuns)
                .roundTrip(PeerTargets::encodeFrames)
                .seededWith(
                        encodeFrames(List.of(small, small, new WireFrame(FrameType.KEEP_ALIVE, 0, new byte[8]))),
                        Arrays.copyOf(large, WireFrame.OVERHEAD_BYTES));
    }

    private static List<WireFrame> readFrames(InputStream in) throws IOException {
        FrameReader reader = new FrameReader(in, MAX_FRAME_BYTES);
        List<WireFrame> frames = new ArrayList<>();
        for (WireFrame first = reader.next(); first != null; first = reader.next()) {
            for (WireFrame frame = first; frame != null; frame = reader.nextBuffered()) {
                Target.require(frame.payload().length <= MAX_FRAME_BYTES, "a frame exceeds the limit");
                frames.add(frame);
            }
        }
        return frames;
    }

    private static byte[] encodeFrames(List<WireFrame> frames) {
        ByteBuffer out = ByteBuffer.allocate(frames.stream()
                .mapToInt(frame -> frame.payload().length + WireFrame.OVERHEAD_BYTES)
                .sum());
        FrameEncoder encoder = new FrameEncoder();
        for (WireFrame frame : frames) {
            encoder.write(
                    frame.type(),
                    frame.group(),
                    List.of(ByteBuffer.wrap(frame.payload())),
                    frame.payload().length,
                    out);
        }
        encoder.finishRunOfFrames(out);
        return Bytes.of(out.flip());
    }

    /** Also pads the last run to its announced length, so that a short input can describe a large frame. */
    private static byte[] completeRuns(byte[] input) {
        byte[] wire = input;
        for (long at = 0; at < input.length; ) {
            long end = at + WireFrame.HEADER_BYTES + Bytes.u32(wire, at) + WireFrame.TRAILER_BYTES;
            if (end > wire.length && end < 2 * MAX_FRAME_BYTES) {
                wire = Arrays.copyOf(wire, (int) end);
            }
            Bytes.putChecksumAfter(wire, at, end - WireFrame.TRAILER_BYTES);
            at = end;
        }
        return wire;
    }

    /** The input has one header's value on each line. */
    private static Target<Hello> hello() {
        return Target.ofText("hello", text -> {
                    List<String> values = text.lines().toList();
                    return Hello.read(name ->
                            values.stream().skip(HELLO_HEADERS.indexOf(name)).findFirst());
                })
                .throwing(IllegalArgumentException.class)
                .seededWith(String.join(
                        "\n",
                        "shop",
                        "1",
                        Hello.hex(-77),
                        ProtocolRange.SUPPORTED.toString(),
                        "2",
                        StreamKind.MAIN.label(),
                        Hello.hex(4),
                        Hello.hex(5),
                        "http://a:1"));
    }
}
