package io.balsa.raft.transport.http.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("WireValuesTest: The wire protocol")
class WireValuesTest {

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:7001, 127.0.0.1:7001",
        "http://a.example:1, a.example:1",
        "http://a.example:1/, a.example:1",
        "https://a.example:1, a.example:1",
        "[::1]:65535, [::1]:65535",
        "localhost:0, localhost:0"
    })
    @DisplayName("accepts these spellings of an address")
    void parsesAnAddress(String text, String expected) {
        assertThat(Address.parse(text)).hasToString(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "host",
                "host:",
                ":7001",
                "host:65536",
                "host:-1",
                "ftp://host:1",
                "http://user@host:1",
                "host:1/path",
                "host:1?q",
                "host:1#f",
                "ho st:1",
                "http://",
                "::1:7001"
            })
    @DisplayName("refuses malformed addresses")
    void refusesAMalformedAddress(String text) {
        assertThatThrownBy(() -> Address.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + text.replace("http://user@", "***@") + "' is not an address");
    }

    @Test
    @DisplayName("uses the highest version that both ranges contain")
    void choosesTheHighestCommonVersion() {
        assertThat(new ProtocolRange(1, 3).highestCommon(new ProtocolRange(2, 5)))
                .contains(3);
        assertThat(new ProtocolRange(1, 1).highestCommon(new ProtocolRange(1, 1)))
                .contains(1);
        assertThat(new ProtocolRange(1, 1).highestCommon(new ProtocolRange(2, 3)))
                .isEmpty();
        assertThat(new ProtocolRange(4, 5).highestCommon(new ProtocolRange(2, 3)))
                .isEmpty();
    }

    @Test
    @DisplayName("decodes a keep-alive as it was encoded, and refuses other lengths")
    void readsKeepAlives() throws FrameException {
        KeepAlive keepAlive = new KeepAlive(
                5,
                List.of(
                        new KeepAlive.Ack(/* session= */ 1, /* echoNanos= */ 2, /* heldNanos= */ 3),
                        new KeepAlive.Ack(/* session= */ -4, /* echoNanos= */ 5, /* heldNanos= */ 6)));

        assertThat(KeepAlive.decode(keepAlive.encode())).isEqualTo(keepAlive);
        for (int length : new int[] {0, 7, 9, 24, 57}) {
            assertThatThrownBy(() -> KeepAlive.decode(ByteBuffer.allocate(length)))
                    .isInstanceOf(FrameException.class);
        }
    }
}
