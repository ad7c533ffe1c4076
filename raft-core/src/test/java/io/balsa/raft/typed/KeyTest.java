package io.balsa.raft.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.math.BigDecimal;
import java.nio.CharBuffer;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyTest {

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    /** In ascending order. The bytes follow from docs/internals/storage-format.md, and snapshots hold them: never change one. */
    static List<Arguments> parts() {
        return List.of(
                arguments(LocalDate.of(1969, 12, 31), "70 7fffffffffffffff"),
                arguments(LocalDate.of(1970, 1, 2), "70 8000000000000001"),
                arguments(false, "80"),
                arguments(true, "81"),
                arguments(Long.MIN_VALUE, "90 8000000000000000"),
                arguments(-257L, "96 feff"),
                arguments(-256L, "97 00"),
                arguments(-1L, "97 ff"),
                arguments(0L, "98 00"),
                arguments(255L, "98 ff"),
                arguments(256L, "99 0100"),
                arguments(1L << 32, "9c 0100000000"),
                arguments(Long.MAX_VALUE, "9f 7fffffffffffffff"),
                arguments("", "a0 00"),
                arguments("a", "a0 61 00"),
                arguments("a\0", "a0 61 0101 00"),
                arguments("a\1", "a0 61 0102 00"),
                arguments("a\2", "a0 61 02 00"),
                arguments("\u007f\u0080", "a0 7f c280 00"),
                arguments("\u07ff\u0800", "a0 dfbf e0a080 00"),
                arguments("\ud800", "a0 eda080 00"),
                arguments("\ud83d\ude00", "a0 eda0bd edb880 00"),
                arguments("\uffff", "a0 efbfbf 00"),
                arguments(new byte[0], "b0 00"),
                arguments(new byte[] {0, 1, 2}, "b0 0101 0102 02 00"),
                arguments(new byte[] {-1}, "b0 ff 00"),
                arguments(new UUID(1, -2), "c0 0000000000000001 fffffffffffffffe"),
                arguments(new UUID(-1, 2), "c0 ffffffffffffffff 0000000000000002"),
                arguments(Instant.EPOCH.minusNanos(1), "d0 7fffffffffffffff 3b9ac9ff"),
                arguments(Instant.ofEpochSecond(1, 2), "d0 8000000000000001 00000002"),
                arguments(null, "e0"));
    }

    @ParameterizedTest
    @MethodSource("parts")
    void bytesNeverChange(Object part, String bytes) {
        assertThat(Key.codec().encode(Key.of(part))).isEqualTo(hex(bytes));
        assertThat(Key.codec().encode(Key.of(part, part))).isEqualTo(hex(bytes + bytes));
        assertThat(Key.codec().decode(hex(bytes + bytes)).parts().toArray()).isEqualTo(new Object[] {part, part});
    }

    @Test
    void keysSortPartByPartAndAPrefixComesFirst() {
        List<Key> ascending = new ArrayList<>();
        for (Arguments first : parts()) {
            ascending.add(Key.of(first.get()[0]));
            parts().forEach(second -> ascending.add(Key.of(first.get()[0], second.get()[0])));
        }

        assertThat(ascending).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void equivalentPartsGiveEqualKeys() {
        Key key = Key.of(7L, 7L, 7L, "MONDAY", "a", null, "b", "c");

        assertThat(Key.of(
                        7, (short) 7, (byte) 7, DayOfWeek.MONDAY, Optional.of("a"), Optional.empty(), Key.of("b", "c")))
                .isEqualTo(key)
                .hasSameHashCodeAs(key);
        assertThat(Key.of("a", (Object[]) null).parts()).containsExactly("a", null);
        assertThat(Key.of(7)).isNotEqualTo(Key.of("7"));
    }

    @Test
    void noArrayOfTheCallerIsShared() {
        byte[] part = {5};
        byte[] encoded = hex("b0 05 00");
        Key key = Key.of(part);
        Key decoded = Key.codec().decode(encoded);

        part[0] = 6;
        encoded[1] = 6;
        Key.codec().encode(key)[1] = 6;
        ((byte[]) key.parts().get(0))[0] = 6;

        assertThat(List.of(key, decoded)).containsOnly(Key.of(new byte[] {5}));
    }

    @Test
    void partOfAnotherTypeIsRefused() {
        Stream.of(1.5, 'c', BigDecimal.ONE, List.of("a"), CharBuffer.wrap("a"), new int[0], Optional.of(1.5f))
                .forEach(part -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> Key.of("a", part))
                        .withMessageContaining("use a string, whole number"));
    }

    @Test
    void partsAreReadByPositionAndType() {
        Key key = Key.of("a", 7, null, new byte[] {-1});

        assertThat(key.text(0)).isEqualTo("a");
        assertThat(key.number(1)).isEqualTo(7);
        assertThat(key).hasToString("(a, 7, null, ff)");
        Stream.of(-1, 1, 2, 4)
                .forEach(position -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> key.text(position))
                        .withMessage("key (a, 7, null, ff) has no text at position " + position));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "00",
                "82",
                "e1",
                "f0",
                "98",
                "99 0001",
                "96 ffff",
                "9f 8000000000000000",
                "a0 61",
                "a0 0103 00",
                "a0 c181 00",
                "a0 f09f9880 00",
                "a1 00",
                "b0 01",
                "c0 00",
                "d0 8000000000000000 3b9aca00",
                "d0 ffffffffffffffff 7fffffff",
                "80 ff"
            })
    void bytesThatNoKeyHasAreRefused(String bytes) {
        assertThatIllegalArgumentException().isThrownBy(() -> Key.codec().decode(hex(bytes)));
    }
}
