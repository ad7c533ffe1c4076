package io.balsa.raft.internal.core.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.ForwardedFailure.Reason;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Pins the wire format, and checks that the decoder handles arbitrary bytes. */
@DisplayName("MessageCodecTest: A message")
class MessageCodecTest {

    private static final NodeId ONE = NodeId.of(1);
    private static final NodeId TWO = NodeId.of(2);
    private static final LogPosition LAST = new LogPosition(9, 4);

    private static final String TERM_FROM_TO_HEX = "000000000000000500000000000000010000000000000002";
    private static final String LAST_HEX = "00000000000000090000000000000004";

    /** Each kind of message with its wire bytes, which must never change. */
    static Stream<Arguments> kinds() {
        EntryRun commands =
                EntryRun.of(10, 4, EntryKind.COMMAND, List.of(new byte[] {1, 2}, new byte[0], new byte[] {3}));
        EntryRun noOp = EntryRun.of(13, 5, EntryKind.NO_OP, List.of(new byte[0]));
        return Stream.of(
                Arguments.of(new PreVote(5, ONE, TWO, LAST), "0101" + TERM_FROM_TO_HEX + LAST_HEX),
                Arguments.of(
                        new PreVoteReply(5, ONE, TWO, 7, /* granted= */ true, /* removedAt= */ 6),
                        "0102" + TERM_FROM_TO_HEX + "000000000000000701" + "0000000000000006"),
                Arguments.of(
                        new RequestVote(5, ONE, TWO, LAST, RequestVote.Cause.TRANSFER),
                        "0103" + TERM_FROM_TO_HEX + LAST_HEX + "01"),
                Arguments.of(
                        new RequestVoteReply(
                                /* term= */ 5, ONE, TWO, /* granted= */ false, /* storeId= */ -2, /* removedAt= */ 6),
                        "0104" + TERM_FROM_TO_HEX + "00" + STORE_HEX + "0000000000000006"),
                Arguments.of(
                        new AppendEntries(5, ONE, TWO, LAST, List.of(), 8),
                        "0105" + TERM_FROM_TO_HEX + LAST_HEX + "0000000000000008"),
                Arguments.of(
                        new AppendEntries(5, ONE, TWO, LAST, List.of(commands, noOp), 8),
                        "0105" + TERM_FROM_TO_HEX + LAST_HEX + "0000000000000008" + COMMANDS_HEX + NO_OP_HEX),
                Arguments.of(
                        new AppendEntriesAccepted(/* term= */ 5, ONE, TWO, /* matchIndex= */ 7, /* storeId= */ -2),
                        "0106" + TERM_FROM_TO_HEX + "0000000000000007" + STORE_HEX),
                Arguments.of(
                        new AppendEntriesRejected(5, ONE, TWO, 12, LAST),
                        "0107" + TERM_FROM_TO_HEX + "000000000000000c" + LAST_HEX + "00"),
                Arguments.of(
                        new AppendEntriesRejected(5, ONE, TWO, 12, LAST, /* lost= */ true),
                        "0107" + TERM_FROM_TO_HEX + "000000000000000c" + LAST_HEX + "01"),
                Arguments.of(
                        new Heartbeat(5, ONE, TWO, 7, 3),
                        "0108" + TERM_FROM_TO_HEX + "00000000000000070000000000000003"),
                Arguments.of(
                        new HeartbeatReply(
                                /* term= */ 5,
                                ONE,
                                TWO,
                                /* round= */ 3,
                                /* storeId= */ -2,
                                /* leasePromiseNanos= */ 1000),
                        "0109" + TERM_FROM_TO_HEX + "0000000000000003" + STORE_HEX + "00000000000003e8"),
                Arguments.of(new ReadRequest(5, ONE, TWO, -3), "010a" + TERM_FROM_TO_HEX + "fffffffffffffffd"),
                Arguments.of(
                        new ReadReply(/* term= */ 5, ONE, TWO, /* id= */ -3, /* index= */ 7),
                        "010b" + TERM_FROM_TO_HEX + "fffffffffffffffd0000000000000007"),
                Arguments.of(new RepairRequest(5, ONE, TWO, -3), "010f" + TERM_FROM_TO_HEX + "fffffffffffffffd"),
                Arguments.of(
                        new RepairReply(/* term= */ 5, ONE, TWO, /* id= */ -3, /* lastIndex= */ 7),
                        "0110" + TERM_FROM_TO_HEX + "fffffffffffffffd0000000000000007"),
                Arguments.of(
                        new InstallSnapshot(
                                5, ONE, TWO, SNAPSHOT, 16, SnapshotBytes.of(ByteBuffer.wrap(new byte[] {1, 2, 3}))),
                        "010c" + TERM_FROM_TO_HEX + SNAPSHOT_HEX + "0000000000000010" + "00000003" + "010203"),
                Arguments.of(
                        new InstallSnapshotReply(5, ONE, TWO, LAST, 19),
                        "010d" + TERM_FROM_TO_HEX + LAST_HEX + "0000000000000013"),
                Arguments.of(
                        InstallSnapshotReply.announcingWindow(5, ONE, TWO, 1 << 20),
                        "010d" + TERM_FROM_TO_HEX + "00".repeat(16) + "0000000000100000"),
                Arguments.of(new TimeoutNow(5, ONE, TWO), "010e" + TERM_FROM_TO_HEX),
                Arguments.of(
                        new ForwardedProposal(5, ONE, TWO, FORWARDED, EntryKind.SESSION, new byte[] {1, 2, 3}),
                        "0140" + TERM_FROM_TO_HEX + FORWARDED_HEX + "03" + "00000003" + "010203"),
                Arguments.of(
                        new ForwardedResult(5, ONE, TWO, FORWARDED, LAST, new byte[] {1, 2, 3}),
                        "0141" + TERM_FROM_TO_HEX + FORWARDED_HEX + LAST_HEX + "00000003" + "010203"),
                Arguments.of(
                        new ForwardedFailure(5, ONE, TWO, FORWARDED, Reason.NOT_LEADER, Optional.of(TWO)),
                        "0142" + TERM_FROM_TO_HEX + FORWARDED_HEX + "01" + "0000000000000002"),
                Arguments.of(
                        new ForwardedFailure(5, ONE, TWO, FORWARDED, Reason.UNKNOWN, Optional.empty()),
                        "0142" + TERM_FROM_TO_HEX + FORWARDED_HEX + "00" + "0000000000000000"),
                Arguments.of(
                        new ForwardedFailure(5, ONE, TWO, FORWARDED, Reason.FAILED, Optional.empty(), "no"),
                        "0142" + TERM_FROM_TO_HEX + FORWARDED_HEX + "06" + "0000000000000000" + "00000002" + "6e6f"),
                Arguments.of(
                        new HashReport(/* term= */ 5, ONE, TWO, /* index= */ 7, /* hash= */ -3, /* incarnation= */ -2),
                        "0144" + TERM_FROM_TO_HEX + "0000000000000007" + "fffffffffffffffd" + "fffffffffffffffe"),
                Arguments.of(new ReplacementRequest(5, ONE, TWO, SNAPSHOT), "0148" + TERM_FROM_TO_HEX + SNAPSHOT_HEX),
                Arguments.of(
                        new ChunkRequest(5, ONE, TWO, SNAPSHOT, 16),
                        "0149" + TERM_FROM_TO_HEX + SNAPSHOT_HEX + "0000000000000010"),
                Arguments.of(
                        new SnapshotChunk(
                                5, ONE, TWO, SNAPSHOT, 16, SnapshotBytes.of(ByteBuffer.wrap(new byte[] {1, 2, 3}))),
                        "014a" + TERM_FROM_TO_HEX + SNAPSHOT_HEX + "0000000000000010" + "00000003" + "010203"),
                Arguments.of(new WitnessFloor(5, ONE, TWO, 7), "014b" + TERM_FROM_TO_HEX + "0000000000000007"),
                Arguments.of(
                        new ApplyReport(5, ONE, TWO, 7, 8, 6, 9, List.of(4L)),
                        "014c" + TERM_FROM_TO_HEX + "0000000000000007" + "0000000000000008" + "0000000000000006"
                                + "0000000000000009" + "0000000000000001" + "0000000000000004"),
                Arguments.of(new HashRequest(5, ONE, TWO, 7), "0145" + TERM_FROM_TO_HEX + "0000000000000007"),
                Arguments.of(
                        new HashReply(5, ONE, TWO, -2, new byte[] {1, 2, 3}),
                        "0146" + TERM_FROM_TO_HEX + "fffffffffffffffe" + "00000003" + "010203"),
                Arguments.of(
                        new StateDiverged(
                                /* term= */ 5,
                                ONE,
                                TWO,
                                /* incarnation= */ -2,
                                TWO,
                                /* index= */ 8,
                                /* firstIndex= */ 3,
                                /* lastIndex= */ 4),
                        "0147" + TERM_FROM_TO_HEX + "fffffffffffffffe" + "0000000000000002" + "0000000000000008"
                                + "0000000000000003" + "0000000000000004"));
    }

    private static final ForwardId FORWARDED = new ForwardId(-3, 4);
    private static final String FORWARDED_HEX = "fffffffffffffffd" + "0000000000000004";

    private static final String STORE_HEX = "fffffffffffffffe";

    private static final SnapshotInfo SNAPSHOT = new SnapshotInfo(
            LAST,
            /* membershipIndex= */ 3,
            Membership.ofVoters(List.of(new Member(ONE, "a", 2, -2))),
            /* sizeBytes= */ 1000,
            /* checksum= */ 0x12345678);

    // position, size, checksum, membership index and length, then format, count, id, role, priority, store, address
    private static final String SNAPSHOT_HEX = LAST_HEX + "00000000000003e8" + "12345678" + "0000000000000003"
            + "0000001a" + "02" + "00000001" + "0000000000000001" + "01" + "02" + "fffffffffffffffe" + "000161";

    // checksum, length, index, term, kind and count, ends of the payloads, payloads
    private static final String COMMANDS_HEX = "27bd2690" + "0000002b" + "000000000000000a" + "0000000000000004"
            + "00000003" + "000000020000000200000003" + "010203";
    private static final String NO_OP_HEX =
            "a9b4cbc4" + "00000020" + "000000000000000d" + "0000000000000005" + "01000001" + "00000000";

    private static byte[] bytesOf(Message message) {
        List<ByteBuffer> parts = MessageCodec.encode(message);
        ByteBuffer all = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(all::put);
        return all.array();
    }

    @Test
    @DisplayName("carries a forwarded command or result of any length behind its header")
    void forwardsEveryLength() {
        byte[] header = {MessageCodec.WITH_HEADER, 2, 7, 8};
        for (int length = 0; length < 200; length++) {
            byte[] bytes = HexFormat.of().parseHex("a5".repeat(length));
            for (Message message : List.of(
                    new ForwardedProposal(5, ONE, TWO, FORWARDED, EntryKind.COMMAND, bytes),
                    new ForwardedResult(5, ONE, TWO, FORWARDED, LAST, bytes))) {
                ByteBuffer frame = new Frame(0, Lane.ENTRIES, MessageCodec.encode(header, message)).joined();

                assertThat(frame.slice(0, header.length)).isEqualTo(ByteBuffer.wrap(header));
                assertThat(MessageCodec.decode(frame)).isEqualTo(message);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("kinds")
    @DisplayName("encodes to its golden bytes")
    void hasPinnedBytes(Message message, String hex) {
        byte[] bytes = bytesOf(message);

        assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(hex);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    @DisplayName("decodes from its golden bytes")
    void decodesTheGoldenBytes(Message message, String hex) {
        Message decoded = MessageCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));

        assertThat(decoded).isEqualTo(message);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    @DisplayName("decodes from an offset in a direct buffer")
    void decodesFromADirectBuffer(Message message, String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);
        ByteBuffer direct = ByteBuffer.allocateDirect(bytes.length + 7)
                .position(5)
                .put(bytes)
                .flip()
                .position(5);

        Message decoded = MessageCodec.decode(direct);

        assertThat(decoded).isEqualTo(message);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    @DisplayName("is malformed when truncated, unless an AppendEntries is cut between two runs")
    void rejectsTruncatedBytes(Message message, String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);

        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            boolean decodes = isMessage(cut);
            assertThat(decodes)
                    .as("cut to %d bytes", length)
                    .isEqualTo(message instanceof AppendEntries && (length == 50 || length == 93));
        }
    }

    @ParameterizedTest
    @MethodSource("kinds")
    @DisplayName("with a trailing byte is malformed")
    void rejectsTrailingBytes(Message message, String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);

        byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);

        assertThat(isMessage(longer)).isFalse();
    }

    @Test
    @DisplayName("of another format or an unknown kind is malformed")
    void rejectsAnUnknownFormatOrKind() {
        byte[] bytes = bytesOf(new PreVote(5, ONE, TWO, LAST));
        byte[] otherFormat = bytes.clone();
        byte[] otherKind = bytes.clone();
        otherFormat[0] = 2;
        otherKind[1] = 99;

        assertThat(isMessage(otherFormat)).isFalse();
        assertThatThrownBy(() -> MessageCodec.decode(ByteBuffer.wrap(otherKind)))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageContaining("99");
    }

    @Tag("long")
    @Test
    @DisplayName("either decodes or is reported as malformed when corrupted")
    void survivesCorruption() {
        Random random = new Random(20_261_122);
        List<byte[]> messages =
                kinds().map(kind -> bytesOf((Message) kind.get()[0])).toList();
        int malformed = 0;

        for (int i = 0; i < 200_000; i++) {
            byte[] corrupted = corrupt(messages.get(random.nextInt(messages.size())), random);
            malformed += isMessage(corrupted) ? 0 : 1;
        }

        assertThat(malformed).isBetween(50_000, 199_000);
    }

    private static byte[] corrupt(byte[] bytes, Random random) {
        byte[] corrupted =
                Arrays.copyOf(bytes, random.nextInt(4) == 0 ? random.nextInt(2 * bytes.length) : bytes.length);
        int changes = 1 + random.nextInt(4);
        for (int i = 0; i < changes && corrupted.length > 0; i++) {
            int at = random.nextInt(corrupted.length);
            corrupted[at] =
                    random.nextBoolean() ? (byte) random.nextInt() : (byte) (corrupted[at] ^ 1 << random.nextInt(8));
        }
        return corrupted;
    }

    /** Whether the bytes decode and encode to the same bytes. Any unexpected exception fails the test. */
    private static boolean isMessage(byte[] bytes) {
        try {
            Message decoded = MessageCodec.decode(ByteBuffer.wrap(bytes));
            return Arrays.equals(bytesOf(decoded), bytes);
        } catch (MalformedMessageException e) {
            return false;
        }
    }

    @Test
    @DisplayName("is encoded without copying its entries")
    void sharesEntries() {
        EntryRun run = EntryRun.of(10, 4, EntryKind.COMMAND, List.of(new byte[100]));

        List<ByteBuffer> parts = MessageCodec.encode(new AppendEntries(5, ONE, TWO, LAST, List.of(run), 8));

        assertThat(parts).hasSize(2);
        assertThat(parts.get(1)).isEqualTo(run.encoded());
    }

    @Test
    @DisplayName("rejects entries with a gap, a decreasing term or a term above its own")
    void rejectsInconsistentEntries() {
        EntryRun gap = EntryRun.of(11, 4, EntryKind.COMMAND, List.of(new byte[1]));
        EntryRun decreasingTerm = EntryRun.of(10, 3, EntryKind.COMMAND, List.of(new byte[1]));
        EntryRun termTooHigh = EntryRun.of(10, 6, EntryKind.COMMAND, List.of(new byte[1]));

        for (EntryRun wrong : List.of(gap, decreasingTerm, termTooHigh)) {
            assertThatThrownBy(() -> new AppendEntries(5, ONE, TWO, LAST, List.of(wrong), 8))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
