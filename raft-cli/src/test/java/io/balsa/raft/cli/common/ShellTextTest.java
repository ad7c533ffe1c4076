package io.balsa.raft.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ShellTextTest {

    private static final String CONTROL = "[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]";

    @Test
    void escapesExactlyTheControlCharactersAndInJsonTheUnpairedSurrogates() {
        Pattern inText = Pattern.compile(CONTROL);
        Pattern inJson = Pattern.compile(CONTROL + "|\\p{Cs}");

        assertThat(IntStream.range(0, 0x20000)
                        .mapToObj(Character::toString)
                        .filter(text -> ShellText.escaped(text).equals(text)
                                        == inText.matcher(text).matches()
                                || ShellText.escapedJson(text).equals(text)
                                        == inJson.matcher(text).matches()))
                .isEmpty();
    }

    @Test
    void keepsTheTextAroundAnEscape() {
        assertThat(ShellText.escaped("\na\ud83d\ude00\u2028\u009bé"))
                .isEqualTo("\\na\ud83d\ude00\\xe2\\x80\\xa8\\xc2\\x9bé");
        assertThat(ShellText.escapedJson("\ude00\ud83d\ud83d\ude00a\ud83d"))
                .isEqualTo("\\ude00\\ud83d\ud83d\ude00a\\ud83d");
    }
}
