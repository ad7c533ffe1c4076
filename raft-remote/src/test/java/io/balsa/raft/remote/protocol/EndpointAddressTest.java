package io.balsa.raft.remote.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.remote.admin.ServerUrls;
import io.balsa.raft.text.Endpoint;
import java.net.URI;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointAddressTest {

    @ParameterizedTest
    @CsvSource({
        "a:1/raft/, http://a:1/raft, http://a:1/raft",
        "https://a, https://a, https://a:443",
        "https://[::1]/a/b, https://[::1]/a/b, https://[::1]:443/a/b",
        "a:01, http://a:1, http://a:1",
        "a:1/x%20y, http://a:1/x%20y, http://a:1/x%20y",
        "HTTP://a:1, http://a:1, http://a:1",
        "http://user@a:1, refused, http://a:1",
        "bücher.example:1, http://xn--bcher-kva.example:1, http://xn--bcher-kva.example:1",
        "a:0, refused, refused",
        "http://a:, refused, refused",
        "a:1/x y, refused, refused",
        "a:1/x?y, refused, refused",
        "ftp://a:1, refused, refused",
        "a, refused, refused"
    })
    void onlyAnAdvertisedAddressKeepsItsPortImplied(String text, String advertised, String server) {
        assertThat(outcome(() -> EndpointAddress.parse(text).toAdvertisedUri(/* tls= */ false)))
                .isEqualTo(advertised);
        assertThat(outcome(() -> ServerUrls.parse(text))).isEqualTo(server);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://u:secret@a:1", "u:secret@a:1", "http://u:secret/x@a:1", "https://secret@a/b?c"})
    void aPasswordIsRefusedAndNotRepeated(String text) {
        List<Function<String, ?>> parsers = List.of(EndpointAddress::parse, ServerUrls::parsePeer, Endpoint::parse);

        assertThat(parsers)
                .allSatisfy(parser -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> assertThat(parser.apply(text)).isNull())
                        .withMessageContaining("***@a")
                        .withMessageNotContaining("secret")
                        .withNoCause());
    }

    private static String outcome(Supplier<URI> parser) {
        try {
            return parser.get().toString();
        } catch (IllegalArgumentException e) {
            return "refused";
        }
    }
}
