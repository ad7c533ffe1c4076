package io.balsa.raft.storage;

import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.node.SteppedNode;
import java.nio.ByteBuffer;
import java.nio.ReadOnlyBufferException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("EntryRunTest: A run of entries")
class EntryRunTest {

    /** Entries 10, 11, 12 and 13 of term 3, of which 11 and 13 have no payload. */
    private static final EntryRun RUN = run(10, 3, "first", "", "third", "");

    @Test
    @DisplayName("reports its first and last index, term, kind and count")
    void reportsItsMetadata() {
        assertThat(RUN.firstIndex()).isEqualTo(10);
        assertThat(RUN.lastPosition()).isEqualTo(new LogPosition(13, 3));
        assertThat(RUN.kind()).isEqualTo(EntryKind.COMMAND);
        assertThat(RUN.count()).isEqualTo(4);
    }

    @Test
    @DisplayName("returns the entries that it was built from")
    void returnsItsEntries() {
        assertThat(RUN.entries())
                .containsExactly(entry(10, 3, "first"), entry(11, 3, ""), entry(12, 3, "third"), entry(13, 3, ""));
    }

    @Test
    @DisplayName("reports the length of each payload")
    void reportsPayloadLengths() {
        assertThat(Stream.of(10, 11, 12, 13).map(RUN::payloadBytes)).containsExactly(5, 0, 5, 0);
    }

    @Test
    @DisplayName("returns a view of a payload")
    void returnsAPayloadView() {
        assertThat(RUN.payload(12)).isEqualTo(ByteBuffer.wrap(bytes("third")));
    }

    @Test
    @DisplayName("exposes its payloads in any order through one reused view")
    void showsPayloadsThroughOneView() {
        ByteBuffer view = RUN.encoded();

        assertThat(Stream.of(10, 12, 11, 13, 10)
                        .map(index -> StandardCharsets.UTF_8
                                .decode(RUN.showPayload(index, view))
                                .toString()))
                .containsExactly("first", "third", "", "", "first");
    }

    @ParameterizedTest
    @DisplayName("may have a single entry, of any kind")
    @EnumSource(EntryKind.class)
    void mayHaveASingleEntry(EntryKind kind) {
        LogEntry entry = new LogEntry(new LogPosition(1, 1), kind, bytes("x"));

        assertThat(EntryRun.of(entry).entries()).containsExactly(entry);
    }

    @Test
    @DisplayName("may end at Long.MAX_VALUE - 1")
    void mayEndAtTheLargestIndex() {
        assertThat(run(Long.MAX_VALUE - 1, Long.MAX_VALUE, "x").lastIndex()).isEqualTo(Long.MAX_VALUE - 1);
    }

    @ParameterizedTest(name = "{0}/{1} is refused")
    @DisplayName("refuses an index or term below 1, and an index that would overflow")
    @CsvSource({"0, 1", "1, 0", "-1, 1", "1, -1", "9223372036854775807, 1"})
    void refusesAnIllegalPosition(long firstIndex, long term) {
        assertThatIllegalArgumentException().isThrownBy(() -> run(firstIndex, term, "x"));
    }

    @Test
    @DisplayName("is never empty")
    void isNeverEmpty() {
        assertThatIllegalArgumentException().isThrownBy(() -> run(1, 1));
    }

    @Test
    @DisplayName("has at most 16777215 entries")
    void refusesTooManyEntries() {
        List<byte[]> payloads = Collections.nCopies(EntryRun.MAX_COUNT + 1, new byte[0]);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> EntryRun.of(1, 1, EntryKind.COMMAND, payloads))
                .withMessage("a run has 1 to 16777215 entries, not 16777216");
    }

    @Test
    @DisplayName("is shorter than 2 GiB")
    void refusesTooManyBytes() {
        List<byte[]> payloads = Collections.nCopies(1 << 11, new byte[1 << 20]);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> EntryRun.of(1, 1, EntryKind.COMMAND, payloads))
                .withMessage("a run cannot be 2147491868 bytes long");
    }

    @ParameterizedTest(name = "entry {0} of 10..13 is refused")
    @DisplayName("refuses an index out of bounds")
    @CsvSource({"9", "14", "0", "-1", "9223372036854775807", "4294967306"})
    void refusesAnIndexOutOfBounds(long index) {
        assertThat(RUN.contains(index)).isFalse();
        assertThatExceptionOfType(IndexOutOfBoundsException.class).isThrownBy(() -> RUN.payload(index));
        assertThatExceptionOfType(IndexOutOfBoundsException.class).isThrownBy(() -> RUN.copyOfPayload(index));
        assertThatExceptionOfType(IndexOutOfBoundsException.class).isThrownBy(() -> RUN.payloadBytes(index));
    }

    @ParameterizedTest(name = "{0}..{1}")
    @DisplayName("can be sliced into a run equal to one built from those entries")
    @CsvSource({"10, 10", "10, 12", "11, 11", "11, 13", "13, 13", "10, 13"})
    void canBeSliced(long from, long to) {
        List<byte[]> payloads = RUN.entries().subList((int) from - 10, (int) to - 9).stream()
                .map(LogEntry::data)
                .toList();

        assertThat(RUN.slice(from, to)).isEqualTo(EntryRun.of(from, 3, EntryKind.COMMAND, payloads));
    }

    @Test
    @DisplayName("is not copied for a slice of all its entries")
    void returnsItselfForAFullSlice() {
        assertThat(RUN.slice(10, 13)).isSameAs(RUN);
    }

    @ParameterizedTest(name = "{0}..{1} of 10..13 is refused")
    @DisplayName("refuses a slice that is empty or out of bounds")
    @CsvSource({"9, 13", "10, 14", "12, 11", "14, 14", "9, 9"})
    void cannotBeSlicedOutOfBounds(long from, long to) {
        assertThatExceptionOfType(IndexOutOfBoundsException.class).isThrownBy(() -> RUN.slice(from, to));
    }

    @Test
    @DisplayName("copies the payloads that it is built from")
    void copiesItsPayloads() {
        byte[] payload = bytes("before");
        EntryRun run = EntryRun.of(1, 1, EntryKind.COMMAND, List.of(payload));

        Arrays.fill(payload, (byte) 0);

        assertThat(run.copyOfPayload(1)).isEqualTo(bytes("before"));
    }

    @Test
    @DisplayName("returns only read-only views")
    void isReadOnly() {
        assertThatThrownBy(() -> RUN.encoded().put(0, (byte) 0)).isInstanceOf(ReadOnlyBufferException.class);
        assertThatThrownBy(() -> RUN.payload(10).put(0, (byte) 0)).isInstanceOf(ReadOnlyBufferException.class);
    }

    @Test
    @DisplayName("returns an independent view of its encoding at each call")
    void returnsIndependentViews() {
        ByteBuffer read = RUN.encoded();
        read.position(read.limit());

        assertThat(RUN.encoded().remaining()).isEqualTo(RUN.sizeBytes());
    }

    @Test
    @DisplayName("equals another run with the same bytes")
    void equalsByBytes() {
        assertThat(run(10, 3, "first", "", "third", "")).isEqualTo(RUN).hasSameHashCodeAs(RUN);
    }

    @Test
    @DisplayName("differs from a run with the same payload bytes but other boundaries")
    void differsByBoundaries() {
        assertThat(run(1, 1, "a", "bc")).isNotEqualTo(run(1, 1, "ab", "c"));
    }

    @Test
    @DisplayName("prints its indexes, term, kind and size")
    void printsASummary() {
        assertThat(RUN).hasToString("10..13/3 COMMAND (54 bytes)");
        assertThat(run(7, 2, "x")).hasToString("7/2 COMMAND (33 bytes)");
    }

    static EntryRun run(long firstIndex, long term, String... payloads) {
        return EntryRun.of(
                firstIndex,
                term,
                EntryKind.COMMAND,
                Stream.of(payloads).map(SteppedNode::bytes).toList());
    }

    static LogEntry entry(long index, long term, String payload) {
        return new LogEntry(new LogPosition(index, term), EntryKind.COMMAND, bytes(payload));
    }
}
