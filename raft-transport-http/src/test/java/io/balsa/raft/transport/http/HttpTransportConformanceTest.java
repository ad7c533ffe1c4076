package io.balsa.raft.transport.http;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.conformance.TransportConformance;
import io.balsa.raft.testkit.conformance.TransportUnderTest;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("HttpTransportConformanceTest: The HTTP transport conforms")
class HttpTransportConformanceTest {

    private record Http(String scheme, UnaryOperator<HttpTransport.Builder> settings) implements TransportUnderTest {

        @Override
        public Transport create(NodeId node) {
            return settings.apply(Server.builder().listen("127.0.0.1:0")).build();
        }

        @Override
        public String addressOf(NodeId node, Transport transport) {
            return scheme + ((HttpTransport) transport).address();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.balsa.raft.testkit.conformance.TransportConformance#checks")
    void withDefaults(TransportConformance.Check check) {
        check.run(new Http("", settings -> settings));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({
        "io.balsa.raft.testkit.conformance.TransportConformance#connectionChecks",
        "io.balsa.raft.testkit.conformance.TransportConformance#congestionChecks"
    })
    @Tag("long")
    void passesTheConnectionChecks(TransportConformance.Check check) {
        check.run(new Http("http://", settings -> settings));
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @MethodSource("io.balsa.raft.testkit.conformance.TransportConformance#checks")
    void withTlsAndSmallLimits(TransportConformance.Check check, @TempDir Path directory) throws IOException {
        Tls tls = Tls.sharedSecret(Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(2)));

        check.run(new Http(
                "", settings -> settings.tls(tls).maxFrameBytes(256 << 10).maxQueueBytes(Lane.ENTRIES, 64 << 10)));
    }
}
