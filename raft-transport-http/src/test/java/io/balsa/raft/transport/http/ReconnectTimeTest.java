package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.CapturedLog;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("ReconnectTimeTest: The time that a peer may need to reconnect")
class ReconnectTimeTest {

    private static final String TTL = "sun.net.inetaddr.ttl";
    private static final String NEGATIVE_TTL = "networkaddress.cache.negative.ttl";

    private final String negativeTtl = Objects.requireNonNullElse(Security.getProperty(NEGATIVE_TTL), "");
    private final HttpTransport transport = HttpTransport.builder().mounted().build();

    /** The JDK reads its settings once, and must not see those of a test. */
    @BeforeAll
    static void initializeTheCache() throws UnknownHostException {
        assertThat(InetAddress.getByName("localhost").isLoopbackAddress()).isTrue();
    }

    @AfterEach
    void restoreSettings() {
        System.clearProperty(TTL);
        Security.setProperty(NEGATIVE_TTL, negativeTtl);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:7001, 3",
        "http://127.8.9.10:7001, 3",
        "[::1]:7001, 3",
        "LocalHost:7001, 3",
        "192.0.2.1:7001, 10",
        "[2001:db8::1]:7001, 10",
        "node.test:7001, 40",
        "127.0.0.1.test:7001, 40",
        "no address, 0"
    })
    void dependsOnTheKindOfAddress(String address, int seconds) {
        assertThat(transport.reconnectTime(address)).hasSeconds(seconds);
    }

    @Test
    void followsTheTransportsSettings() {
        HttpTransport slow = HttpTransport.builder()
                .mounted()
                .reconnect(Duration.ofSeconds(1), Duration.ofSeconds(20))
                .connectTimeout(Duration.ofSeconds(3))
                .silenceTimeout(Duration.ofSeconds(10))
                .build();

        assertThat(slow.reconnectTime("127.0.0.1:7001")).hasSeconds(20 + 3);
        assertThat(slow.reconnectTime("192.0.2.1:7001")).hasSeconds(2 * (11 + 20) + 6);
    }

    @ParameterizedTest
    @CsvSource({"2, 1, 12", "2, 10, 20", "0x78, 10, 130", "0, 0, 10", "soon, 10, 40", "2, never, 12"})
    void coversTheLongerOfTheTwoCachesOfNames(String ttl, String negative, int seconds) {
        System.setProperty(TTL, ttl);
        Security.setProperty(NEGATIVE_TTL, negative);

        assertThat(transport.reconnectTime("node.test:7001")).hasSeconds(seconds);
    }

    @Test
    void staysFiniteAndWarnsIfNamesAreCachedForever() {
        System.setProperty(TTL, "-1");

        try (CapturedLog log = CapturedLog.ofWarnings()) {
            assertThat(transport.reconnectTime("one.test:7001")).hasSeconds(40);
            assertThat(transport.reconnectTime("two.test:7001")).hasSeconds(40);

            assertThat(log.containing("networkaddress.cache.ttl never expires")).hasSize(1);
        }
    }
}
