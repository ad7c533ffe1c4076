package io.balsa.raft.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("HashSpanTest: A span of hashes")
public class HashSpanTest {

    @Test
    @DisplayName("encodes to the golden bytes")
    void encodesToTheGoldenBytes() {
        HashSpan span = HashSpan.of(258, 1, -1);
        String hex = "0000000000000102" + "0000000000000001" + "ffffffffffffffff";

        assertThat(HexFormat.of().formatHex(span.encode())).isEqualTo(hex);
        assertThat(HashSpan.decode(HexFormat.of().parseHex(hex))).isEqualTo(span);
    }

    @Test
    @DisplayName("may be empty")
    void mayBeEmpty() {
        HashSpan none = HashSpan.of(1);

        assertThat(HashSpan.decode(none.encode())).isEqualTo(none);
        assertThat(none.lastIndex()).isZero();
    }

    @ParameterizedTest
    @DisplayName("is rejected when malformed")
    @ValueSource(ints = {0, 7, 8, 9, 15, 23, 8 * (HashSpan.MAX_COUNT + 2)})
    void rejectsInvalidFields(int length) {
        byte[] zeros = new byte[length]; // a span does not begin at index 0

        assertThatIllegalArgumentException().isThrownBy(() -> HashSpan.decode(zeros));
    }

    @ParameterizedTest(
            name = "ours {0}..{1}, theirs {2}..{3}, different from {4} on, equal up to {5}, differ at {6}: {7}..{8}")
    @DisplayName("finds its first difference from another span")
    @CsvSource({
        // both windows include the last agreed checkpoint
        "1, 16, 1, 16, 11, 8, 16, 11, 11",
        "1, 20, 5, 18, 11, 8, 16, 11, 11",
        "9, 24, 9, 24, 9, 8, 16, 9, 9", // at the first index of a window
        "9, 16, 9, 16, 16, 8, 16, 16, 16", // at its last index
        "1, 8, 1, 8, 1, 0, 8, 1, 1", // at index 1
        // a window begins after that checkpoint
        "12, 24, 9, 24, 10, 8, 16, 9, 12",
        "9, 24, 13, 24, 16, 8, 16, 16, 16",
        "9, 24, 13, 24, 13, 8, 16, 9, 13",
        // a window ends before the checkpoint
        "1, 12, 1, 16, 14, 8, 16, 13, 16",
        // they have no index in common
        "17, 30, 1, 16, 11, 8, 16, 9, 16",
        "20, 30, 20, 30, 11, 8, 16, 9, 16"
    })
    void findsTheFirstDifference(
            long ourFirst,
            long ourLast,
            long theirFirst,
            long theirLast,
            long divergesFrom,
            long equalUpTo,
            long differsAt,
            long from,
            long to) {
        HashSpan ours = span(ourFirst, ourLast, Long.MAX_VALUE);
        HashSpan theirs = span(theirFirst, theirLast, divergesFrom);

        assertThat(ours.firstDifference(theirs, equalUpTo, differsAt)).hasValue(new IndexRange(from, to));
        assertThat(theirs.firstDifference(ours, equalUpTo, differsAt)).hasValue(new IndexRange(from, to));
    }

    @Test
    @DisplayName("finds no difference from an equal span")
    void findsNoDifference() {
        HashSpan ours = span(1, 20, Long.MAX_VALUE);

        assertThat(ours.firstDifference(span(1, 20, Long.MAX_VALUE), 8, 16)).isEmpty();
    }

    @Test
    @DisplayName("prints an index range readably")
    void printsARange() {
        assertThat(Arrays.asList(new IndexRange(5, 5), new IndexRange(5, 9)))
                .map(IndexRange::toString)
                .containsExactly("at 5", "between 5 and 9");
    }

    public static HashSpan span(long first, long last, long divergesFrom) {
        return HashSpan.of(
                first,
                LongStream.rangeClosed(first, last)
                        .map(index -> index < divergesFrom ? index : -index)
                        .toArray());
    }
}
