package io.balsa.raft.examples.kvstore.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("GlobTest: A glob pattern")
class GlobTest {

    @ParameterizedTest(name = "{0} {1} {2}")
    @CsvSource(
            quoteCharacter = '`',
            value = {
                "abc,        abc,       true",
                "abc,        abcd,      false",
                "``,         ``,        true",
                "*,          ``,        true",
                "*,          a/b,       true",
                "a*,         abc,       true",
                "*c,         abc,       true",
                "*b*,        abc,       true",
                "a**c,       ac,        true",
                "a*b*c,      acb,       false",
                "?,          ä,         true",
                "?,          😀,        true",
                "?,          ``,        false",
                "a?c,        abc,       true",
                "[a-c]x,     bx,        true",
                "[a-c]x,     dx,        false",
                "[!a-c]x,    dx,        true",
                "[!a-c]x,    bx,        false",
                "[^a]x,      bx,        true",
                "[]]x,       ]x,        true",
                "[!]]x,      ]x,        false",
                "[a-]x,      -x,        true",
                "[a\\]b]x,   ]x,        true",
                "[α-ω]x,     βx,        true",
                "a\\*c,      a*c,       true",
                "a\\*c,      abc,       false",
                "\\[a],      [a],       true",
                "\\\\,       \\,        true",
                "user:*:[0-9], user:x:y:7, true",
            })
    @DisplayName("supports *, ?, character classes, ranges and backslash escapes")
    void matches(String pattern, String text, boolean expected) {
        assertThat(Glob.of(pattern).matches(text)).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"[a, needs a ']'", "[, needs a ']'", "[], needs a ']'", "a\\, backslash", "[z-a], must ascend"})
    @DisplayName("is refused with a reason if it is malformed")
    void refusesMalformedPatterns(String pattern, String reason) {
        assertThatThrownBy(() -> Glob.of(pattern))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"user:*, user:", "us\\*er?, us*er", "*a, ''", "[a]b, ''", "abc, abc"})
    @DisplayName("finds the literal prefix of all its matches")
    void findsItsLiteralPrefix(String pattern, String prefix) {
        assertThat(Glob.of(pattern).prefix()).isEqualTo(prefix);
    }

    @Test
    @DisplayName("of any length matches the same texts as the equivalent regular expression")
    void agreesWithRegularExpressions() {
        SplittableRandom random = new SplittableRandom(11);
        for (int i = 0; i < 3_000; i++) {
            String pattern = text(random, "ab*?", random.nextInt(i % 10 == 0 ? 150 : 8));
            String text = text(random, "ab", random.nextInt(i % 10 == 0 ? 200 : 10));
            String regex = pattern.replaceAll("\\*+", "*").replace("*", ".*").replace('?', '.');
            // With more stars, the regular expression may run for too long.
            if (regex.chars().filter(c -> c == '*').count() < 5) {
                assertThat(Glob.of(pattern).matches(text))
                        .as("%s on %s", pattern, text)
                        .isEqualTo(Pattern.matches(regex, text));
            }
        }
    }

    private static String text(SplittableRandom random, String letters, int length) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < length; i++) {
            text.append(letters.charAt(random.nextInt(letters.length())));
        }
        return text.toString();
    }

    @Test
    @DisplayName("stays fast on a pattern that would make a regular expression backtrack exponentially")
    void doesNotBacktrack() {
        Glob glob = Glob.of("*a".repeat(500) + "b");

        assertThat(glob.matches("a".repeat(1_024))).isFalse();
        assertThat(glob.matches("a".repeat(1_023) + "b")).isTrue();
    }
}
