package io.balsa.raft.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("HashWindowTest: A window of hashes")
class HashWindowTest {

    private static final int INTERVAL = 4;

    @Test
    @DisplayName("hashes consecutive entries")
    void hashesConsecutiveEntries() {
        HashWindow window = HashWindow.atStart(INTERVAL);
        assertThat(window.lastHash()).hasValue(RollingHash.START);

        add(window, 1);

        long expected = RollingHash.next(RollingHash.START, 1, 0, command(1), result(1));
        assertThat(window.lastHash()).hasValue(expected);
        assertThat(window.hashAt(1)).hasValue(expected);
        assertThat(window.lastIndex()).isEqualTo(1);
    }

    @Test
    @DisplayName("rejects a gap")
    void refusesAGap() {
        HashWindow window = HashWindow.atStart(INTERVAL);

        assertThatIllegalArgumentException().isThrownBy(() -> add(window, 2));
    }

    @Test
    @DisplayName("keeps the last two intervals")
    void keepsTwoIntervals() {
        HashWindow window = windowAfter(11);

        assertThat(window.hashAt(3)).isEmpty();
        assertThat(window.hashAt(4)).isPresent();
        assertThat(window.hashAt(11)).isEqualTo(window.lastHash());
        assertThat(window.hashAt(12)).isEmpty();
        assertThat(window.span().firstIndex()).isEqualTo(4);
        assertThat(window.span().lastIndex()).isEqualTo(11);
        assertThat(window.span().hashAt(7)).isEqualTo(window.hashAt(7).getAsLong());
    }

    @Test
    @DisplayName("has a checkpoint at each multiple of the interval, and none at the start")
    void hasACheckpointAtEachMultipleOfTheInterval() {
        assertThat(IntStream.rangeClosed(0, 12)
                        .filter(entries -> windowAfter(entries).isAtCheckpoint()))
                .containsExactly(4, 8, 12);
    }

    @ParameterizedTest(name = "after {0} entries")
    @DisplayName("continues identically after a snapshot is restored")
    @ValueSource(ints = {0, 1, 4, 7, 8, 9, 50})
    void survivesASnapshot(int entries) throws IOException {
        HashWindow original = windowAfter(entries);
        HashWindow restored = read(encode(original), INTERVAL);
        assertThat(restored.span()).isEqualTo(original.span());
        assertThat(restored.lastHash()).isEqualTo(original.lastHash());

        for (int index = entries + 1; index < entries + 10; index++) {
            add(original, index);
            add(restored, index);
        }

        assertThat(restored.span()).isEqualTo(original.span());
        assertThat(encode(restored)).isEqualTo(encode(original));
    }

    @Test
    @DisplayName("makes independent copies")
    void copies() {
        HashWindow window = windowAfter(10);
        HashWindow copy = window.copy();
        HashSpan before = window.span();
        add(window, 11);

        assertThat(copy.span()).isEqualTo(before);
        assertThat(copy.lastIndex()).isEqualTo(10);
    }

    @Test
    @DisplayName("keeps only the newest hashes of a snapshot that was written with a larger interval")
    void readsASnapshotWithALargerInterval() throws IOException {
        HashWindow large = windowAfter(10);

        HashWindow small = read(encode(large), 2);

        assertThat(small.span())
                .isEqualTo(HashSpan.of(
                        7,
                        IntStream.rangeClosed(7, 10)
                                .mapToLong(index -> large.hashAt(index).getAsLong())
                                .toArray()));
    }

    @Test
    @DisplayName("has no hashes, and cannot be written, after a restore from a snapshot without hashes")
    void staysUnknown() {
        HashWindow window = HashWindow.unknownAfter(100, INTERVAL);
        for (int index = 101; index < 120; index++) {
            add(window, index);
        }

        assertThat(window.lastHash()).isEmpty();
        assertThat(window.hashAt(119)).isEqualTo(OptionalLong.empty());
        assertThat(window.span().firstIndex()).isEqualTo(120);
        assertThat(window.span().lastIndex()).isEqualTo(119);
        assertThatIllegalStateException()
                .isThrownBy(() -> window.writeTo(new DataOutputStream(new ByteArrayOutputStream())));
    }

    @Test
    @DisplayName("encodes to the golden bytes")
    void encodesToTheGoldenBytes() throws IOException {
        HashWindow window = windowAfter(2);
        String first = hex(window.hashAt(1).getAsLong());
        String second = hex(window.hashAt(2).getAsLong());

        assertThat(HexFormat.of().formatHex(encode(window)))
                .isEqualTo("01" + hex(2) + second + "00000002" + first + second);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @DisplayName("is rejected with an invalid field, before any allocation for it")
    @CsvSource({
        "02, unknown hash format version 2",
        "01ffffffffffffffff000000000000000000000000, 0 hashes up to index -1",
        "010000000000000001000000000000000000000002, 2 hashes up to index 1",
        "0100000000ffffffff00000000000000007fffffff, 2147483647 hashes up to index 4294967295",
        "0100000000000000010000000000000000ffffffff, -1 hashes up to index 1",
        "0100000000000000010000000000000007000000010000000000000008, the two copies of the last hash differ"
    })
    void rejectsInvalidFields(String hex, String message) {
        byte[] bytes = Arrays.copyOf(HexFormat.of().parseHex(hex), 29);

        assertThatThrownBy(() -> read(bytes, INTERVAL))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(message);
    }

    @Test
    @DisplayName("is rejected when truncated")
    void refusesTruncatedBytes() throws IOException {
        byte[] whole = encode(windowAfter(3));

        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> read(cut, INTERVAL)).isInstanceOf(IOException.class);
        }
    }

    static HashWindow windowAfter(int entries) {
        HashWindow window = HashWindow.atStart(INTERVAL);
        for (int index = 1; index <= entries; index++) {
            add(window, index);
        }
        return window;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 16, 40})
    @DisplayName("gives spans that later entries do not change, wherever it was resumed")
    void spansKeepTheirHashes(int interval) {
        for (int start = 1; start <= interval + 1; start++) {
            HashWindow window = HashWindow.resumedAfter(start, 7, interval);
            List<Long> hashes = new ArrayList<>(List.of(7L));
            List<HashSpan> spans = new ArrayList<>(List.of(window.span()));

            for (int index = start + 1; index <= start + 4 * interval; index++) {
                add(window, index);
                hashes.add(window.lastHash().orElseThrow());
                spans.add(window.span());
            }

            for (int last = 0; last < spans.size(); last++) {
                int first = Math.max(0, last + 1 - 2 * interval);
                long[] expected = hashes.subList(first, last + 1).stream()
                        .mapToLong(Long::longValue)
                        .toArray();
                assertThat(spans.get(last)).isEqualTo(HashSpan.of((long) start + first, expected));
            }
        }
    }

    private static void add(HashWindow window, long index) {
        window.add(index, 0, command(index), result(index));
    }

    private static ByteBuffer command(long index) {
        return ByteBuffer.allocate(Long.BYTES).putLong(index * 31).flip();
    }

    private static byte[] result(long index) {
        return new byte[] {(byte) index};
    }

    private static String hex(long number) {
        return HexFormat.of().toHexDigits(number);
    }

    private static byte[] encode(HashWindow window) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        window.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static HashWindow read(byte[] bytes, int interval) throws IOException {
        return HashWindow.readFrom(new DataInputStream(new ByteArrayInputStream(bytes)), interval);
    }
}
