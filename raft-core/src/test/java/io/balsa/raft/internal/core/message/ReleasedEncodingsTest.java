package io.balsa.raft.internal.core.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The frames in this test were written by the jars of the release 145d76c5, apart from the fields that were appended since. */
final class ReleasedEncodingsTest {

    private static final NodeId ONE = NodeId.of(1);
    private static final NodeId TWO = NodeId.of(2);
    private static final String FROM_ONE_TO_TWO = "0000000000000001" + "0000000000000002";
    private static final String ZERO = "0000000000000000";
    private static final String STAMP =
            "532f0000000000000000000000000000010000000100000003000000010000000100000000000000070000000000000000";
    private static final String HASH_REPLY = "0146" + ZERO + FROM_ONE_TO_TWO;
    private static final JoinMessage JOIN_PROBE =
            new JoinProbe(Member.of(4, "a:1"), 5, 6, true, 8, 3, bytes(STAMP), new LogPosition(9, 2));
    private static final JoinMessage REPLY = new JoinProbeReply(5, 6, true, 9, "no", true, new LogPosition(8, 2));

    @Test
    void messagesAboutLevelsAndHistoriesKeepTheirFrames() {
        String reply = "0102" + ZERO + FROM_ONE_TO_TWO;
        long nonce = LevelProbe.nonceOf(5);

        assertFrame(new LevelProbe(ONE, TWO, nonce), "", "01012000000000000005" + FROM_ONE_TO_TWO + ZERO + ZERO);
        assertFrame(new LevelReply(ONE, TWO, nonce), STAMP, reply + "2000000000000005" + "01" + ZERO);
        assertFrame(new HistoryRefusal(ONE, TWO), STAMP, reply + "2000000000000000" + "00" + ZERO);
    }

    @Test
    void aRefusedProbeWithoutAStampIsTheReplyOfTheFirstRelease() {
        String frame = "0102" + "0000000000000003" + FROM_ONE_TO_TWO + "2000000000000005" + "00" + ZERO;

        assertThat(MessageCodec.decode(bytes(frame))).isEqualTo(new LevelReply(ONE, TWO, LevelProbe.nonceOf(5)));
    }

    @Test
    void messagesAboutRemovalsKeepTheirFrames() {
        long nonce = RemovalInquiry.nonceOf(5);

        assertFrame(new RemovalInquiry(ONE, TWO, nonce), "", "01011000000000000005" + FROM_ONE_TO_TWO + ZERO + ZERO);
        assertFrame(
                new RemovalReply(3, ONE, TWO, nonce, false, 9),
                "",
                "01020000000000000003" + FROM_ONE_TO_TWO + "1000000000000005" + "00" + "0000000000000009");
    }

    @Test
    void aVersionReportIsAValidSpanOfAnUnknownIncarnation() {
        String span = "0000000000000001" + "0000000000000005" + "ffffffffffffffff" + "00000007" + "00000002"
                + "6162000000000000";

        assertFrame(
                new VersionReport(0, ONE, TWO, 5, -1, 7, "ab"),
                "",
                HASH_REPLY + "8000000000000000" + "00000028" + span);
    }

    @Test
    void anAddressAnnouncementKeepsItsFrames() {
        for (boolean asksBack : List.of(false, true)) {
            AddressAnnouncement announcement = new AddressAnnouncement("h:1", asksBack);
            String frame = HASH_REPLY + "000000000000000" + (asksBack ? 2 : 1) + "00000003683a31";

            assertThat(hex(ReleasedEncodings.encode(ONE, TWO, announcement))).isEqualTo(frame);
            assertThat(ReleasedEncodings.decodeAnnouncement(bytes(frame))).contains(announcement);
        }
    }

    @Test
    void anAddressLookupKeepsItsFrameAndIsNoAnnouncement() {
        AddressLookup lookup = new AddressLookup(NodeId.of(9), "h:1");
        String frame = HASH_REPLY.substring(0, 4) + "0000000000000009" + HASH_REPLY.substring(20) + "0000000000000003"
                + "00000003683a31";

        assertThat(hex(ReleasedEncodings.encode(ONE, TWO, lookup))).isEqualTo(frame);
        assertThat(ReleasedEncodings.decodeLookup(bytes(frame))).contains(lookup);
        assertThat(ReleasedEncodings.decodeAnnouncement(bytes(frame))).isEmpty();
    }

    @Test
    void anAddressLookupForNoNodeIsMalformed() {
        String frame = HASH_REPLY + "0000000000000003" + "00000000";

        assertThatThrownBy(() -> ReleasedEncodings.decodeLookup(bytes(frame)))
                .isInstanceOf(MalformedMessageException.class);
    }

    @Test
    void joinMessagesKeepTheirFrames() {
        String start = "0000000000000005" + "0000000000000006" + "01";
        String joinProbe = HASH_REPLY + "0000000000000001" + "00000071" + start + "0000000000000004" + "00000003613a31"
                + "0000000000000008" + "0000000000000003" + STAMP + "0000000000000009" + "0000000000000002";
        String reply = HASH_REPLY + "0000000000000002" + "00000030" + start + "0000000000000009" + "000000026e6f" + "01"
                + "0000000000000008" + "0000000000000002";

        assertThat(hex(ReleasedEncodings.encode(ONE, TWO, JOIN_PROBE))).isEqualTo(joinProbe);
        assertThat(hex(ReleasedEncodings.encode(ONE, TWO, REPLY))).isEqualTo(reply);
        assertThat(ReleasedEncodings.decodeJoinMessage(bytes(joinProbe))).contains(JOIN_PROBE);
        assertThat(ReleasedEncodings.decodeJoinMessage(bytes(reply))).contains(REPLY);
    }

    @Test
    void laterFieldsAndKindsAreIgnoredButEveryTruncationIsRefused() {
        for (JoinMessage message : List.of(JOIN_PROBE, REPLY)) {
            HashReply carrier =
                    (HashReply) MessageCodec.decode(bytes(hex(ReleasedEncodings.encode(ONE, TWO, message))));
            long kind = carrier.incarnation();
            byte[] content = carrier.span();

            assertThat(ReleasedEncodings.decodeJoinMessage(frame(kind, Arrays.copyOf(content, content.length + 3))))
                    .contains(message);
            assertThat(ReleasedEncodings.decodeJoinMessage(frame(3, content))).isEmpty();
            assertThat(ReleasedEncodings.decodeAnnouncement(frame(3, content))).isEmpty();
            for (int length = 0; length < content.length; length++) {
                ByteBuffer truncated = frame(kind, Arrays.copyOf(content, length));
                assertThatThrownBy(() -> ReleasedEncodings.decodeJoinMessage(truncated))
                        .isInstanceOf(MalformedMessageException.class);
            }
        }
    }

    private static void assertFrame(Message message, String header, String body) {
        assertThat(hex(MessageCodec.encode(HexFormat.of().parseHex(header), message)))
                .isEqualTo(header + body);
        assertThat(MessageCodec.decode(bytes(header + body))).isEqualTo(message);
    }

    private static ByteBuffer frame(long kind, byte[] content) {
        return bytes(hex(MessageCodec.encode(new HashReply(0, ONE, TWO, kind, content))));
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }

    private static String hex(List<ByteBuffer> parts) {
        StringBuilder hex = new StringBuilder();
        for (ByteBuffer part : parts) {
            byte[] bytes = new byte[part.remaining()];
            part.duplicate().get(bytes);
            hex.append(HexFormat.of().formatHex(bytes));
        }
        return hex.toString();
    }
}
