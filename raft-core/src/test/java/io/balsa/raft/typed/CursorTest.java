package io.balsa.raft.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.typed.TableMachines.Bare;
import io.balsa.raft.typed.TableMachines.OneTable;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CursorTest {

    private static final String BY_TEXT = "index by-text of table rows";

    private static final class Machine extends Bare {
        final StateTable<Long, String> rows = declareTable("rows", Codec.int64(), Codec.utf8());
        final TableIndex<Long, String> byText = rows.index("by-text", (key, text) -> Key.of(text));
        final TableIndex<Long, String> twin = rows.index("twin", (key, text) -> Key.of(text));
        final StateTable<Key, String> parts = declareTable("parts", Key.codec(), Codec.utf8());
    }

    private final Machine machine = new Machine();
    private final StateTable<Long, String> rows = machine.rows;
    private final TableIndex<Long, String> byText = machine.byText;

    @BeforeEach
    void addRows() {
        rows.put(7L, "a");
        rows.put(8L, "b");
        rows.put(9L, "c");
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    private static String text(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** What a client that knows the format can send. */
    private static String forged(String order, byte[] fields) {
        CRC32C sum = new CRC32C();
        sum.update(order.getBytes(UTF_8));
        sum.update(fields);
        return text(ByteBuffer.allocate(Integer.BYTES + fields.length)
                .putInt((int) sum.getValue())
                .put(fields)
                .array());
    }

    /** The bytes follow from docs/internals/storage-format.md, and clients hold them: never change one. */
    @Test
    void bytesNeverChange() {
        String ofIndex = "MzphsAEAAAADoGEAAAAAAAAAAAc";

        assertThat(rows.range().page("", 1).cursor()).isEqualTo(text(hex("d79587c6 01 00000000 0000000000000007")));
        assertThat(rows.range().reversed().page("", 3).cursor())
                .isEqualTo(text(hex("8aa5c41c 01 00000000 0000000000000007")));
        assertThat(byText.page("", 1).cursor())
                .isEqualTo(text(hex("333a61b0 01 00000003 a06100 0000000000000007")))
                .isEqualTo(ofIndex);
        assertThat(byText.reversed().page("", 3).cursor())
                .isEqualTo(text(hex("ef8d7439 01 00000003 a06100 0000000000000007")));
        assertThat(byText.page(ofIndex, 5).values()).containsExactly("b", "c");
    }

    @Test
    void emptyPageKeepsItsCursorForLaterRows() {
        String end = byText.page(null, Integer.MAX_VALUE).cursor();

        assertThat(byText.page(end, 1)).isEqualTo(new Page<>(List.of(), end, false));
        assertThat(byText.with("z").page(null, 1)).isEqualTo(new Page<>(List.of(), "", false));
        rows.put(1L, "d");
        assertThat(byText.page(end, 1).values()).containsExactly("d");
        assertThatIllegalArgumentException().isThrownBy(() -> byText.page(end, 0));
    }

    private void assertRefused(String cursor) {
        String message = "the cursor is not from a page of " + BY_TEXT;
        assertThatIllegalArgumentException()
                .isThrownBy(() -> byText.checkCursor(cursor))
                .withMessage(message);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> byText.page(cursor, 1))
                .withMessage(message);
    }

    @Test
    void corruptOrForeignCursorIsRefused() {
        String cursor = byText.page("", 1).cursor();

        for (int at = 1; at < cursor.length(); at++) {
            assertRefused(cursor.substring(0, at));
            assertRefused(
                    cursor.substring(0, at - 1) + (cursor.charAt(at - 1) == 'x' ? 'y' : 'x') + cursor.substring(at));
        }
        assertRefused("\n");
        assertRefused(machine.twin.page("", 1).cursor());
        assertRefused(byText.reversed().page("", 1).cursor());
        assertRefused(rows.range().page("", 1).cursor());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "01",
                "02 00000003 a06100 0000000000000007",
                "01 ffffffff a06100 0000000000000007",
                "01 80000000 a06100 0000000000000007",
                "01 7fffffff a06100 0000000000000007",
                "01 0000000c a06100 0000000000000007",
                "01 00000003 a06100",
                "01 00000003 a06100 07"
            })
    void malformedCursorWithARightChecksumIsRefused(String fields) {
        assertRefused(forged(BY_TEXT, hex(fields)));
    }

    @Test
    void forgedKeyThatCannotBeComparedIsRefused() {
        record Name(String text) implements Comparable<Name> {
            @Override
            public int compareTo(Name other) {
                return text.compareTo(other.text);
            }
        }
        Codec<Name> names = Codec.of(name -> name.text.getBytes(UTF_8), bytes -> new Name(null));
        TableRange<Name, String> range = new OneTable<>(names, Codec.utf8()).rows.range();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> range.checkCursor(forged("table rows", hex("01 00000000"))));
    }

    @Test
    void forgedCursorThatPassesTheCheckGivesAPageWithinTheRange() {
        List.of("a", "b", "c").forEach(text -> machine.parts.put(Key.of(text, 1), text));
        TableRange<Long, String> range = rows.range().atLeast(8L).atMost(8L);

        forge("table rows", range::checkCursor, cursor -> range.page(cursor, 5));
        forge(
                "table rows, reversed",
                range.reversed()::checkCursor,
                cursor -> range.reversed().page(cursor, 5));
        forgeBothWays(BY_TEXT, byText.with("b"));
        forgeBothWays("table parts", machine.parts.with("b"));
    }

    private static void forgeBothWays(String order, TableIndex<?, String> index) {
        forge(order, index::checkCursor, cursor -> index.page(cursor, 5));
        forge(
                order + ", reversed",
                index.reversed()::checkCursor,
                cursor -> index.reversed().page(cursor, 5));
    }

    private static void forge(String order, Consumer<String> check, Function<String, Page<?, String>> page) {
        List<String> keys = List.of(
                "",
                "00",
                "ff",
                "a0",
                "a062",
                "a06200",
                "a06200ff",
                "a061009801",
                "e0",
                "0000000000000008",
                "8080808080808080");
        Random random = new Random(1);
        int accepted = 0;
        for (int i = 0; i < 200; i++) {
            String inIndex = keys.get(random.nextInt(keys.size()));
            String length = HexFormat.of().toHexDigits(inIndex.length() / 2 + (i % 4 == 0 ? random.nextInt(-1, 2) : 0));
            String cursor = forged(order, hex("01" + length + inIndex + keys.get(random.nextInt(keys.size()))));

            Throwable refusal = catchThrowable(() -> check.accept(cursor));

            if (refusal == null) {
                accepted++;
                assertThat(page.apply(cursor).values()).isSubsetOf("b");
            } else {
                assertThat(refusal).isInstanceOf(IllegalArgumentException.class);
            }
        }
        assertThat(accepted).isBetween(10, 190);
    }
}
