package io.balsa.raft.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.StringReader;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.ObjectMapper;

/** The scanner finds the length and hash of the string that Jackson decodes. */
final class TextScannerTest {

    private static final String[] PARTS = {
        "a", "'", " ", "é", "😀", "\\\"", "\\\\", "\\/", "\\b", "\\f", "\\n", "\\r", "\\t", "\\u00e9", "\\uD83D"
    };

    @Test
    void agreesWithJacksonAcrossBuffersAndSkippedStrings() {
        Random random = new Random(1);
        String json = document(random);
        ObjectMapper mapper = Mappers.REQUESTS.current();
        TextScanner scanner = new TextScanner(new StringReader(json));
        int compared = 0;

        try (JsonParser skipping = mapper.createParser(new StringReader(json));
                JsonParser decoding = mapper.createParser(json)) {
            while (skipping.nextToken() != null) {
                if (decoding.nextToken() == JsonToken.VALUE_STRING && random.nextInt(4) > 0) {
                    String text = decoding.getString();
                    assertThat(scanner.stringAt(skipping.currentTokenLocation().getCharOffset()))
                            .isEqualTo(new TextScanner.Text(text.length(), text.hashCode()));
                    compared++;
                }
            }
        }

        assertThat(compared).isGreaterThan(10_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"a", "\"a\\", "\"a\\\"", "\"\\u00", "\"\\u00zz\""})
    void refusesAMalformedString(String json) {
        TextScanner scanner = new TextScanner(new StringReader(json));

        assertThatIllegalArgumentException().isThrownBy(() -> scanner.stringAt(0));
    }

    private static String document(Random random) {
        StringJoiner json = new StringJoiner(",\r\n ", "[", "]");
        for (int i = 0; i < 20_000; i++) {
            StringBuilder text = new StringBuilder("\"");
            for (int left = random.nextInt(i % 1000 == 0 ? 10_000 : 8); left > 0; left--) {
                text.append(PARTS[random.nextInt(PARTS.length)]);
            }
            text.append('"');
            json.add(random.nextBoolean() ? text : "{\"name\":" + " ".repeat(random.nextInt(3)) + text + "}");
        }
        return json.toString();
    }
}
