package io.balsa.raft.typed;

import static io.balsa.raft.typed.TableMachines.DIGITS;
import static io.balsa.raft.typed.TableMachines.RAW;
import static io.balsa.raft.typed.TableMachines.inCommand;
import static io.balsa.raft.typed.TableMachines.restored;
import static io.balsa.raft.typed.TableMachines.saved;
import static io.balsa.raft.typed.TableMachines.written;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.FileCapture;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.SnapshotFiles;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.typed.TableMachines.Bare;
import io.balsa.raft.typed.TableMachines.OneTable;
import io.balsa.raft.typed.TableMachines.Tables;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateTableTest {

    private final OneTable<String, String> machine = new OneTable<>(Codec.utf8(), DIGITS);
    private final StateTable<String, String> rows = machine.rows;

    @Test
    void putAndRemoveReportWhetherTheKeyExisted() {
        assertThat(List.of(rows.put("a", "1"), rows.put("a", "2"), rows.put("b", "3")))
                .containsExactly(true, false, true);
        assertThat(List.of(rows.remove("b"), rows.remove("b"))).containsExactly(true, false);

        assertThat(rows.get("a")).contains("2");
        assertThat(rows.get("b")).isEmpty();
        assertThat(List.of("a", "b")).filteredOn(rows::contains).containsExactly("a");
        assertThat(rows.size()).isOne();
    }

    @Test
    void scanMayRemoveItsRows() {
        List.of("d", "a", "c").forEach(key -> rows.put(key, "1"));

        rows.from("b").forEach(row -> rows.remove(row.getKey()));

        assertThat(rows).containsExactly(Map.entry("a", "1"));
    }

    @Test
    void valuesAreCopiesEvenIfTheCodecPassesArraysThrough() {
        StateTable<Long, byte[]> blobs = new OneTable<>(Codec.int64(), RAW).rows;
        byte[] value = {1};
        blobs.put(1L, value);

        value[0] = 2;
        blobs.get(1L).orElseThrow()[0] = 3;

        assertThat(blobs.get(1L).orElseThrow()).containsExactly(1);
    }

    @Test
    void scanThatConsumesItsKeysLeavesTheTableIntact() throws IOException {
        var binary = new OneTable<ByteBuffer, Long>(
                Codec.of(key -> new byte[] {key.get(key.position())}, ByteBuffer::wrap), Codec.int64());
        IntStream.range(0, 3).forEach(key -> binary.rows.put(ByteBuffer.wrap(new byte[] {(byte) key}), 1L));
        byte[] before = saved(binary);

        for (var row : binary.rows) {
            row.getKey().get();
        }

        assertThat(saved(binary)).isEqualTo(before);
    }

    @Test
    void newKeyIsTheOneThatARestoreWouldGive() {
        Codec<BigDecimal> whole = Codec.of(key -> new byte[] {key.byteValue()}, bytes -> new BigDecimal(bytes[0]));
        StateTable<BigDecimal, Long> prices = new OneTable<>(whole, Codec.int64()).rows;

        prices.put(new BigDecimal("1.0"), 1L);
        prices.put(new BigDecimal("1.00"), 2L);

        assertThat(prices).containsExactly(Map.entry(BigDecimal.ONE, 2L));
    }

    @Test
    void nullIsRefusedEvenByAnEmptyTable() {
        assertThatThrownBy(() -> rows.get(null)).hasMessage("key");
        assertThatThrownBy(() -> rows.remove(null)).hasMessage("key");
        assertThatThrownBy(() -> rows.put(null, "1")).hasMessage("key");
        assertThatThrownBy(() -> rows.put("a", null)).hasMessage("value");
        assertThatThrownBy(() -> rows.from(null)).hasMessage("first");
    }

    @Test
    void outsideANodeAnUnreadableRowIsRefused() {
        rows.put("a", "1");

        assertThatThrownBy(() -> rows.put("a", "x"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("row a of table rows has a value that cannot be decoded");
        assertThatThrownBy(() -> new OneTable<>(DIGITS, DIGITS).rows.put("07", "1"))
                .hasMessageContaining("it is decoded as 7");

        assertThat(rows).containsExactly(Map.entry("a", "1"));
    }

    @Test
    void oneUnreadableRowAmongManyFailsEachSnapshotUntilItIsReplaced() throws IOException {
        inCommand(() -> IntStream.range(0, 30_000).forEach(key -> rows.put("key" + key, "1234567890")));
        saved(machine);

        inCommand(() -> rows.put("key9876", "x"));

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> saved(machine)).hasMessageStartingWith("row key9876 of table rows");
        }
        inCommand(() -> rows.put("key9876", "1"));
        assertThat(restored(machine, saved(machine)).rows.size()).isEqualTo(30_000);
    }

    @Test
    void keyThatItsCodecChangesReplacesNoOtherRow() throws IOException {
        OneTable<String, String> numbered = new OneTable<>(DIGITS, DIGITS);
        numbered.rows.put("7", "1");

        inCommand(() -> numbered.rows.put("07", "2"));

        assertThat(numbered.rows.get("07")).contains("2");
        assertThatThrownBy(() -> saved(numbered)).hasMessageContaining("a key that its codec does not give back");
        numbered.rows.remove("07");
        assertThat(restored(numbered, saved(numbered)).rows).containsExactly(Map.entry("7", "1"));
    }

    @Test
    void messageShowsAKeyAndItsCodecsErrorOnOneLine() {
        assertThatThrownBy(() -> rows.put("a\n\u2028\ud800 $1\\", "x\r\nERROR"))
                .hasMessageStartingWith("row a\\u000a\\u2028\\ud800 $1\\ of table rows")
                .hasMessageContaining("x\\u000d\\u000aERROR");
    }

    @Test
    void commandBelowLevel6GetsTheMessageOfEarlierReleases() {
        inCommand(() -> {
            rows.put("a\n", "x");

            assertThatThrownBy(() -> rows.get("a\n")).hasMessageStartingWith("row a\n of table rows");
        });
    }

    @Test
    void onlyTheFirstWriterDecodesARow() throws IOException {
        AtomicLong decodes = new AtomicLong();
        var counted = new OneTable<Long, Long>(
                Codec.int64(), Codec.of(value -> new byte[0], bytes -> decodes.incrementAndGet()));
        inCommand(() -> counted.rows.put(1L, 1L));
        SnapshotWriter first = counted.snapshot().orElseThrow();
        counted.captureContents().orElseThrow().close();
        assertThat(decodes).hasValue(0);

        written(first);
        saved(counted);

        assertThat(decodes).hasValue(1);
    }

    @Test
    void rowDuringConstructionIsRefused() {
        class Seeded extends Tables {
            Seeded() {
                counts.put("apples", 1L);
            }
        }

        assertThatThrownBy(Seeded::new).hasMessageContaining("table counts gets a row during construction");
    }

    @Test
    void tableAfterConstructionIsRefusedAndChangesNothing() {
        Bare bare = new Bare();

        assertThatThrownBy(() -> bare.declareTable("late", Codec.utf8(), RAW))
                .hasMessageContaining("after construction");

        assertThat(bare.snapshot()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"names, already declared", "'', 1 to 64", "two words, 1 to 64"})
    void takenOrInvalidNameIsRefused(String name, String message) {
        class Named extends Tables {
            Named() {
                declareTable(name, Codec.utf8(), RAW);
            }
        }

        assertThatThrownBy(Named::new).hasMessageContaining(message);
    }

    @Test
    void snapshotThatWouldLeaveTheRowsOutIsRefused() {
        class OwnWriter extends Tables {
            @Override
            public Optional<SnapshotWriter> snapshot() {
                return Optional.of(out -> out.write(1));
            }
        }
        class OwnField extends Tables {
            private final transient byte[] own = {1};

            @Override
            public Optional<SnapshotWriter> snapshot() {
                byte[] copy = own.clone();
                return Optional.of(out -> out.write(copy));
            }
        }

        assertThatThrownBy(OwnWriter::new).hasMessageContaining("would leave out table names");
        assertThatThrownBy(OwnField::new).hasMessageContaining("would leave out table names; set the fields");
    }

    @Test
    void fileSetThatWouldLeaveTheRowsOutIsRefused() {
        class OwnFiles extends Tables implements FileSnapshots {
            @Override
            public FileCapture capture() {
                throw new AssertionError("never constructed");
            }

            @Override
            public void restore(SnapshotFiles files) {}
        }

        assertThatThrownBy(OwnFiles::new).hasMessageContaining("would leave out table names");
    }

    @Test
    void snapshotThatReturnsTheInheritedWriterIsAccepted() throws IOException {
        AtomicLong captures = new AtomicLong();
        class Counting extends Tables {
            @Override
            public Optional<SnapshotWriter> snapshot() {
                captures.incrementAndGet();
                return super.snapshot();
            }
        }

        assertThat(saved(new Counting().filled())).isEqualTo(saved(new Tables().filled()));
    }

    @Test
    void subclassStillReachesAnOuterMethodNamedTable() {
        class Reporting extends Bare {
            final String source = table("orders");
        }

        assertThat(new Reporting().source).isEqualTo("shop.orders");
    }

    private static String table(String name) {
        return "shop." + name;
    }
}
