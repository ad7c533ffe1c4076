package io.balsa.raft.runtime.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.Readiness;
import io.balsa.raft.message.HashReply;
import io.balsa.raft.message.MalformedMessageException;
import io.balsa.raft.message.MessageCodec;
import io.balsa.raft.runtime.history.Stamp;
import io.balsa.raft.runtime.state.History;
import io.balsa.raft.storage.LogPosition;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JoinMessageTest {

    private static final Stamp STAMP =
            new Stamp(History.NONE, false, Levels.BASELINE, new SupportedLevels(3, 1, 1), 7, 0, Readiness.READY);
    private static final JoinMessage GREETING = new JoinMessage.Greeting(Member.of(4, "a:1"), 5, 6, true, 8, 3, STAMP);
    private static final JoinMessage ANSWER = new JoinMessage.Answer(5, 6, true, 9, "no", true, new LogPosition(8, 2));

    private static HashReply envelopeOf(JoinMessage message) {
        return (HashReply)
                MessageCodec.decode(message.toFrame(NodeId.of(4), NodeId.of(1)).joined());
    }

    private static HashReply envelope(long kind, byte[] content) {
        return new HashReply(0, NodeId.of(4), NodeId.of(1), kind, content);
    }

    @Test
    void bothKindsKeepTheirBytes() {
        String start = "0000000000000005" + "0000000000000006" + "01";
        byte[] greeting = HexFormat.of()
                .parseHex(start + "0000000000000004" + "00000003613a31" + "0000000000000008" + "0000000000000003"
                        + HexFormat.of().formatHex(STAMP.encode().array()));
        byte[] answer = HexFormat.of()
                .parseHex(start + "0000000000000009" + "000000026e6f" + "01" + "0000000000000008" + "0000000000000002");

        assertThat(envelopeOf(GREETING)).isEqualTo(envelope(1, greeting));
        assertThat(envelopeOf(ANSWER)).isEqualTo(envelope(2, answer));
    }

    @Test
    void laterFieldsAndKindsAreIgnoredButEveryTruncationIsRefused() {
        for (JoinMessage message : List.of(GREETING, ANSWER)) {
            long kind = envelopeOf(message).incarnation();
            byte[] content = envelopeOf(message).span();

            assertThat(JoinMessage.of(envelope(kind, Arrays.copyOf(content, content.length + 3))))
                    .contains(message);
            assertThat(JoinMessage.of(envelope(3, content))).isEmpty();
            for (int length = 0; length < content.length; length++) {
                HashReply truncated = envelope(kind, Arrays.copyOf(content, length));
                assertThatThrownBy(() -> JoinMessage.of(truncated)).isInstanceOf(MalformedMessageException.class);
            }
        }
    }
}
