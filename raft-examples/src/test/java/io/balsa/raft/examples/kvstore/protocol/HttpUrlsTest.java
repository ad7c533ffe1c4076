package io.balsa.raft.examples.kvstore.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpUrlsTest {

    @ParameterizedTest
    @CsvSource({
        "a b+c, a%20b%2Bc",
        "a/b?c#d;e&f=%, a%2Fb%3Fc%23d%3Be%26f%3D%25",
        "., %2E",
        ".., %2E%2E",
        "..., ...",
        "é😀, %C3%A9%F0%9F%98%80",
        "\uFFFD, %EF%BF%BD"
    })
    void keySurvivesEncoding(String key, String encoded) {
        assertThat(HttpUrls.encodeKey(key)).isEqualTo(encoded);
        assertThat(HttpUrls.decodeKey(encoded)).isEqualTo(key);
    }

    @Test
    void punctuationStandsForItself() {
        assertThat(HttpUrls.decodeKey("a+b;c=d*~%2b")).isEqualTo("a+b;c=d*~+");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "%", "%4", "%zz", "%+1", "%-0", "%%41", "%u20ac", "%ff", "%C3", "%C0%80", "%ED%A0%80", "Ã©"})
    void malformedKeyIsRefused(String segment) {
        assertThatIllegalArgumentException().isThrownBy(() -> HttpUrls.decodeKey(segment));
    }

    @Test
    void unpairedSurrogateIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> HttpUrls.encodeKey("a\uD800"));
        assertThatIllegalArgumentException().isThrownBy(() -> HttpUrls.checkedKey("a\uD800"));
    }
}
