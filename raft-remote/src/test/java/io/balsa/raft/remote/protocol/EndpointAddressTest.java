package io.balsa.raft.remote.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.admin.ServerUrls;
import java.net.URI;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointAddressTest {

    @ParameterizedTest
    @CsvSource({
        "a:1/raft/, http://a:1/raft, http://a:1/raft",
        "https://a, https://a, https://a:443",
        "a:01, http://a:01, http://a:1",
        "a:0, http://a:0, refused",
        "http://a:, http://a:, refused",
        "a:1/x%20y, http://a:1/x%20y, refused",
        "HTTP://a:1, refused, http://a:1",
        "http://user@a:1, refused, http://a:1",
        "a, refused, refused"
    })
    void anEndpointAddressIsKeptAsWrittenAndAServerUrlIsNormalized(String text, String endpoint, String server) {
        assertThat(outcome(() -> EndpointAddress.parse(text, "http"))).isEqualTo(endpoint);
        assertThat(outcome(() -> ServerUrls.parse(text))).isEqualTo(server);
    }

    private static String outcome(Supplier<URI> parser) {
        try {
            return parser.get().toString();
        } catch (IllegalArgumentException e) {
            return "refused";
        }
    }
}
