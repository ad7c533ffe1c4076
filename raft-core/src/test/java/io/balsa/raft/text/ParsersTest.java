package io.balsa.raft.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("ParsersTest: Settings given as text")
class ParsersTest {

    @ParameterizedTest
    @CsvSource({
        "' 42 ', 42",
        "+7, 7",
        "-1, -1",
        "010, 10",
        "10_000, 10000",
        "100.0, 100",
        "1e+06, 1000000",
        "9223372036854775807, 9223372036854775807",
        "-9223372036854775808, -9223372036854775808"
    })
    void parsesNumbers(String text, long expected) {
        assertThat(Numbers.parseLong(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "x",
                "1.5",
                "1,000",
                "1.000",
                "1 000",
                "1_",
                "0x10",
                "10k",
                "1e999999999",
                "9223372036854775808"
            })
    void rejectsBadNumbers(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Numbers.parseLong(text))
                .withMessageStartingWith("'" + text + "' is not a whole number");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2147483648", "-2147483649"})
    void rejectsIntOverflow(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Numbers.parseInt(text))
                .withMessageStartingWith("'" + text + "' is not a whole number from");
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "+4096, 4096",
        "12 bytes, 12",
        "64MiB, 67108864",
        "64Mi, 67108864",
        "64m, 67108864",
        "64 MB, 64000000",
        "1kb, 1000",
        "1.5GiB, 1610612736",
        "1T, 1099511627776",
        "0.0001k, 1",
        "9223372036854775807, 9223372036854775807"
    })
    void parsesSizes(String text, long expected) {
        assertThat(Sizes.parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "MiB", "-1", "1.5", "1.5B", "1,5GB", "1iB", "1Mbit", "8388608TiB"})
    void rejectsBadSizes(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Sizes.parse(text))
                .withMessageStartingWith("'" + text + "' is not a size");
    }

    @ParameterizedTest
    @CsvSource({
        "0, PT0S",
        "100ms, PT0.1S",
        "0.001ms, PT0.000001S",
        "5us, PT0.000005S",
        "0.1ns, PT0.000000001S",
        "1.500s, PT1.5S",
        ".5s, PT0.5S",
        "2m, PT2M",
        "1d, P1D",
        "1w, P7D",
        "1h30m, PT90M",
        "1H 30M, PT90M",
        "' 2 days ', P2D",
        "PT30S, PT30S",
        "p1dt2h, PT26H",
        "999999999h, PT9223372036.854775807S",
        "P999999D, PT9223372036.854775807S"
    })
    void parsesDurations(String text, Duration expected) {
        assertThat(Durations.parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "s", "-1s", "PT-1S", "1h30", "1s1s", "1s1h", "1M", "P1M", "1y", "1,5s"})
    void rejectsBadDurations(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Durations.parse(text))
                .withMessageStartingWith("'" + text + "' is not a duration");
    }

    @ParameterizedTest
    @CsvSource({"a, a", "'a,b', a;b", "' a , b, ', a;b", "'a\tb\r\nc', a;b;c", "'1 = a:1, 2= b:1', 1=a:1;2=b:1"})
    void parsesLists(String text, String expected) {
        assertThat(String.join(";", Lists.parse(text))).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", ",", ",a", "a,,b", "a, ,b", "a,,"})
    void rejectsEmptyItems(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Lists.parse(text))
                .withMessageStartingWith("'" + text + "' is not a list");
    }

    @ParameterizedTest
    @CsvSource({
        "' a:0 ', a:0",
        "HTTP://Node.Example.:080/, http://Node.Example.:80",
        "https://10.0.0.1:65535, https://10.0.0.1:65535",
        "kv_1:7001, kv_1:7001",
        "[::]:1, [::]:1",
        "[::ffff:10.0.0.1]:1, [::ffff:10.0.0.1]:1",
        "[fe80::1%br-0]:1, [fe80::1%br-0]:1",
        "[localhost]:1, localhost:1",
        "127.1:1, 127.1:1"
    })
    void parsesAddresses(String text, String expected) {
        assertThat(Endpoint.parse(text).toString()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a",
                "a:",
                ":1",
                "http://a",
                "a:65536",
                "a:-1",
                "::1:7001",
                "[:::]:1",
                "10.0.0.256:1",
                "a..b:1",
                "a b:1",
                "ftp://a:1",
                "http:/a:1",
                "http:a://b",
                "a:1/raft",
                "a:1?x",
                "a:1,b:2"
            })
    void rejectsBadAddresses(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Endpoint.parse(text))
                .withMessageStartingWith("'" + text + "' is not an address");
    }

    @Test
    void rejectsAUserWithoutRepeatingIt() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Endpoint.parse("http://u@a:1"))
                .withMessageStartingWith("'***@a:1' is not an address");
    }

    @ParameterizedTest
    @CsvSource({
        "a:1, http://a:1",
        "http://a, http://a:80",
        "HTTPS://[::1]/, https://[::1]:443",
        "http://u:p@a:1, http://a:1"
    })
    void parsesUrls(String text, URI expected) {
        assertThat(Endpoint.parseUrl(text).toUri()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "https://", "https://a/kv"})
    void rejectsBadUrls(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Endpoint.parseUrl(text))
                .withMessageStartingWith("'" + text + "' is not an address");
    }

    @ParameterizedTest
    @CsvSource({
        "a:1, ' HTTP://A:01/ ', true",
        "a:1, https://a:1, true",
        "[::1]:1, [0:0:0:0:0:0:0:01]:1, true",
        "[FE80::1%eth0]:1, [fe80:0::1%eth0]:1, true",
        "[::ffff:10.0.0.1]:1, 10.0.0.001:1, true",
        "bücher.example:1, xn--bcher-kva.example:1, true",
        "a:1, a:2, false",
        "a:1, a.:1, false",
        "10.0.0.1:1, 10.0.0.100:1, false",
        "[fe80::1%eth0]:1, [fe80::1%eth1]:1, false",
        "localhost:1, 127.0.0.1:1, false",
        "queue/a, queue/A, false"
    })
    void comparesAddresses(String one, String other, boolean same) {
        assertThat(Endpoint.isSame(one, other)).isEqualTo(same);
    }

    @ParameterizedTest
    @CsvSource({"a, 64, too long", "ü, 64, too long", "ü, 2000, too long", "ȡ, 1, unassigned code point"})
    void aNameWithoutAnAsciiFormIsRefusedWithTheCause(String letter, int count, String cause) {
        String text = letter.repeat(count) + ".example:1";

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Endpoint.parse(text))
                .withMessageContainingAll("is not a host name", cause);
        assertThat(Endpoint.canonical(text)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({
        "0.0.0.0:1, true",
        "0:1, true",
        "http://[::]:1, true",
        "[0:0::0]:1, true",
        "[::ffff:0.0.0.0]:1, true",
        "10.0.0.0:1, false",
        "[::1]:1, false",
        "0.example:1, false"
    })
    void recognisesWildcards(String text, boolean wildcard) {
        assertThat(Endpoint.parse(text).isWildcard()).isEqualTo(wildcard);
    }

    @Test
    void namesAHostThatAUriCannotHold() {
        assertThatIllegalArgumentException()
                .isThrownBy(Endpoint.parse("kv_1:7001")::toUri)
                .withMessageContaining("'kv_1'");
    }
}
