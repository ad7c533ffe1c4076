package io.balsa.raft.transport.http.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.http.support.HttpTransportOptions;
import io.balsa.raft.transport.http.wire.ProtocolRange;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("DialerTest: A dialer")
class DialerTest {

    private static final HttpTransportOptions OPTIONS = new HttpTransportOptions(
            Optional.empty(),
            OptionalInt.empty(),
            new HttpTransportOptions.Security(/* tls= */ false, /* plainAllowed= */ false, Duration.ofSeconds(10)),
            ProtocolRange.SUPPORTED,
            new HttpTransportOptions.Limits(Map.of(), 1024, true, true),
            Duration.ofSeconds(1),
            new HttpTransportOptions.Reconnect(Duration.ofMillis(50), Duration.ofSeconds(2)),
            Duration.ofSeconds(1),
            new SplittableRandom(1));

    @Test
    @DisplayName("skips the slow TLS initialization for plain HTTP")
    void loadsNoTls() {
        NodeIdentity self = new NodeIdentity("test", NodeId.of(1), 1);
        ExecutorService threads = Executors.newCachedThreadPool();
        Dialer dialer = new Dialer(self, OPTIONS, Optional.empty(), threads);

        try {
            assertThat(dialer.client().sslContext().getSupportedSSLParameters().getProtocols())
                    .isEmpty();
        } finally {
            dialer.close();
            threads.shutdown();
        }
    }
}
