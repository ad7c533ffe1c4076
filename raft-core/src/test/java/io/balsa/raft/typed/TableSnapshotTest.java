package io.balsa.raft.typed;

import static io.balsa.raft.typed.TableMachines.DIGITS;
import static io.balsa.raft.typed.TableMachines.RAW;
import static io.balsa.raft.typed.TableMachines.compared;
import static io.balsa.raft.typed.TableMachines.parts;
import static io.balsa.raft.typed.TableMachines.restored;
import static io.balsa.raft.typed.TableMachines.saved;
import static io.balsa.raft.typed.TableMachines.written;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import io.balsa.raft.typed.TableMachines.Both;
import io.balsa.raft.typed.TableMachines.OneTable;
import io.balsa.raft.typed.TableMachines.StateOnly;
import io.balsa.raft.typed.TableMachines.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The golden files are a released format: add files, and never change one. */
class TableSnapshotTest {

    private static final Codec<String> CANONICAL_TEXT = new Codec<>() {
        @Override
        public byte[] encode(String value) {
            return Codec.utf8().encode(value);
        }

        @Override
        public String decode(byte[] bytes) {
            return Codec.utf8().decode(bytes);
        }

        @Override
        public Optional<byte[]> canonicalForm(String value) {
            return Optional.of(encode(value));
        }
    };

    private static byte[] golden(String name) throws IOException {
        return Files.readAllBytes(Path.of("src", "test", "resources", "tables", "v1-" + name + ".bin"));
    }

    @Test
    void snapshotsMatchTheGoldenFiles() throws IOException {
        assertThat(saved(new Tables())).isEqualTo(golden("no-rows"));
        assertThat(saved(new Tables().filled())).isEqualTo(golden("tables"));
        assertThat(saved(new Both<>("note", Codec.utf8()).filled())).isEqualTo(golden("state-and-tables"));
    }

    @Test
    void comparedPartsMatchTheGoldenFiles() throws IOException {
        assertThat(compared(new Both<>(9L, Codec.int64()).filled()))
                .containsOnly(
                        Map.entry("state", "0000000000000009"),
                        Map.entry("table counts", HexFormat.of().formatHex(golden("part-counts"))),
                        Map.entry("table names", HexFormat.of().formatHex(golden("part-names"))));
    }

    @Test
    void goldenFileReplacesTheStateAndAllRows() throws IOException {
        Both<String> machine = new Both<>("old", Codec.utf8());
        machine.spare.put(1L, 1L);
        machine.counts.put("pears", 1L);

        restored(machine, golden("state-and-tables"));

        assertThat(machine.value.get()).isEqualTo("note");
        assertThat(machine.spare).isEmpty();
        assertThat(machine.counts).containsExactly(Map.entry("", 0L), Map.entry("apples", 5L));
        assertThat(machine.names).containsExactly(Map.entry(-1L, "Zo\u00eb"), Map.entry(7L, ""));
    }

    @Test
    void snapshotWithoutRowsClearsTheTables() throws IOException {
        assertThat(restored(new Tables().filled(), golden("no-rows")).names).isEmpty();
        assertThat(restored(new Both<>("", Codec.utf8()).filled(), new byte[0]).names)
                .isEmpty();
    }

    @Test
    void emptyTablesChangeNeitherSnapshotsNorComparisons() throws IOException {
        StateMachine before = new StateOnly<>("note", CANONICAL_TEXT);

        StateMachine after = restored(new Both<>("", CANONICAL_TEXT), saved(before));

        assertThat(saved(after)).isEqualTo(saved(before));
        assertThat(compared(after)).isEqualTo(compared(before));
    }

    @Test
    void stateThatStartsWithTheMarkerIsStillAState() throws IOException {
        byte[] value = golden("tables");

        assertThat(saved(restored(new StateOnly<>(new byte[0], RAW), value))).isEqualTo(value);
        assertThat(restored(new Both<>(new byte[0], RAW), saved(new Both<>(value, RAW)))
                        .value
                        .get())
                .isEqualTo(value);
    }

    @Test
    void capturesOutliveChangesAndARestore() throws IOException {
        Tables machine = new Tables().filled();
        SnapshotWriter snapshot = machine.snapshot().orElseThrow();
        StateContents contents = machine.captureContents().orElseThrow();

        machine.counts.put("apples", 6L);
        machine.names.remove(7L);
        restored(machine, golden("no-rows"));

        assertThat(written(snapshot)).isEqualTo(golden("tables"));
        assertThat(parts(contents)).isEqualTo(compared(new Tables().filled()));
    }

    @Test
    void comparisonIgnoresHowAnEarlierBuildEncodedAValue() throws IOException {
        var earlier = new OneTable<>(Codec.int64(), Codec.utf8());
        earlier.rows.put(1L, "007");
        var replayed = new OneTable<>(Codec.int64(), DIGITS);
        replayed.rows.put(1L, "7");

        StateMachine upgraded = restored(new OneTable<>(Codec.int64(), DIGITS), saved(earlier));

        assertThat(compared(upgraded)).isEqualTo(compared(replayed));
    }

    @Test
    void stateWithoutACanonicalFormIsNotSilentlyLeftOut() throws IOException {
        assertThat(new Both<>(new byte[0], RAW).filled().captureContents()).isEmpty();
    }

    @Test
    void numberIsNotTakenForTheWholeStateOfAClassWithItsOwnSnapshots() throws IOException {
        class SavesMore extends TableMachines.Bare {
            SavesMore() {
                state(0L, Codec.int64());
            }

            @Override
            public Optional<SnapshotWriter> snapshot() {
                return Optional.of(out -> out.write(7));
            }
        }

        assertThat(new SavesMore().captureContents()).isEmpty();
        assertThat(compared(new Both<>(0L, Codec.int64()))).containsOnlyKeys("state");
    }

    @Test
    void otherDeclarationsAreRefused() throws IOException {
        assertRefused(new OneTable<>(Codec.utf8(), RAW), golden("tables"), "rows of table counts");
        assertRefused(new Tables(), golden("state-and-tables"), "which this build does not declare");
        assertRefused(new Tables(), new byte[] {'{', '}'}, "which this build does not declare");
        assertRefused(new Both<>("", Codec.utf8()), golden("tables"), "the snapshot has none");
        assertRefused(new StateOnly<>("", Codec.utf8()), golden("state-and-tables"), "cannot decode the state");
    }

    @Test
    void incompatibleCodecsAreRefused() throws IOException {
        var earlier = new OneTable<>(Codec.utf8(), Codec.utf8());
        earlier.rows.put("01", "1");
        earlier.rows.put("1", "x");

        assertRefused(new OneTable<>(Codec.utf8(), DIGITS), saved(earlier), "row 1 of table rows has a value");
        assertRefused(new OneTable<>(Codec.int64(), RAW), saved(earlier), "cannot restore table rows");
        assertRefused(new OneTable<>(DIGITS, RAW), saved(earlier), "reads two of its keys as 1");
    }

    @Test
    void everyOtherLengthIsRefused() throws IOException {
        byte[] whole = golden("state-and-tables");

        IntStream.rangeClosed(1, whole.length + 1)
                .filter(length -> length != whole.length)
                .forEach(length ->
                        assertRefused(new Both<>("", Codec.utf8()), Arrays.copyOf(whole, length), "snapshot"));
    }

    @ParameterizedTest
    @CsvSource({
        "19, 2, format version 2",
        "21, -1, does not end after",
        "33, -1, is empty or listed twice",
        "41, -1, a length is",
        "41, 127, ends early"
    })
    void invalidNumberIsRefused(int offset, byte value, String message) throws IOException {
        byte[] snapshot = golden("tables");

        snapshot[offset] = value;

        assertRefused(new Tables(), snapshot, message);
    }

    private static void assertRefused(StateMachine machine, byte[] snapshot, String message) {
        assertThatThrownBy(() -> restored(machine, snapshot))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(message);
    }
}
