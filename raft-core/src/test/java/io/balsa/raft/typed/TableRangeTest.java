package io.balsa.raft.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.typed.TableMachines.OneTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TableRangeTest {

    private final StateTable<String, Long> files = new OneTable<>(Codec.utf8(), Codec.int64()).rows;

    private void add(String... keys) {
        List.of(keys).forEach(key -> files.put(key, 1L));
    }

    @Test
    void prefixCoversEveryKeyThatStartsWithIt() {
        List<String> keys =
                List.of("", "a", "a/", "a/\uffff", "a/\uffff\uffffz", "a0", "\ud83d\udcf7", "\uffff", "\uffff\uffff");
        add(keys.toArray(String[]::new));

        for (String prefix : List.of("", "a", "a/", "a/\uffff", "b", "\ud83d", "\uffff")) {
            assertThat(files.range().startingWith(prefix).keys())
                    .containsExactlyElementsOf(
                            keys.stream().filter(key -> key.startsWith(prefix)).toList());
        }
    }

    @Test
    void boundNeverWidensARange() {
        add("a", "b/1", "b/2", "c");

        TableRange<String, Long> directory = files.range().startingWith("b/");

        assertThat(directory.above("").atMost("z").keys()).containsExactly("b/1", "b/2");
        assertThat(directory.above("b/1").atLeast("b/1").keys()).containsExactly("b/2");
        assertThat(directory.above("c").first()).isEmpty();
        assertThat(directory.reversed().first()).contains(Map.entry("b/2", 1L));
    }

    @Test
    void prefixOfAnotherTypeIsRefused() {
        StateTable<Long, Long> numbers = new OneTable<>(Codec.int64(), Codec.int64()).rows;

        assertThatThrownBy(() -> numbers.range().startingWith(1L)).hasMessageStartingWith("only a string");
    }

    @Test
    void movingADirectoryIntoItselfEnds() {
        add("a/1", "a/2");

        for (var row : files.range().startingWith("a/")) {
            files.remove(row.getKey());
            files.put("a/old/" + row.getKey().substring(2), row.getValue());
        }

        assertThat(files.range().keys()).containsExactly("a/old/1", "a/old/2");
    }

    @Test
    void scanSeesWhatItsLoopDoesToLaterRows() {
        add("a", "b", "c");
        List<Map.Entry<String, Long>> seen = new ArrayList<>();

        for (var row : files.range()) {
            seen.add(row);
            files.remove("b");
            files.put("c", 2L);
        }

        assertThat(seen).containsExactly(Map.entry("a", 1L), Map.entry("c", 2L));
    }

    @Test
    void workListStillVisitsTheRowsThatItAdds() {
        add("a");
        List<String> seen = new ArrayList<>();

        for (var row : files.from("a")) {
            seen.add(row.getKey());
            if (seen.size() < 3) {
                add(row.getKey() + "+");
            }
        }

        assertThat(seen).containsExactly("a", "a+", "a++");
    }

    @Test
    void keysDecodeNoValue() {
        AtomicInteger decoded = new AtomicInteger();
        StateTable<Long, Integer> rows = new OneTable<Long, Integer>(
                        Codec.int64(), Codec.of(v -> new byte[0], b -> decoded.incrementAndGet()))
                .rows;
        rows.put(1L, 1);
        decoded.set(0);

        assertThat(rows.range().keys()).containsExactly(1L);

        assertThat(decoded).hasValue(0);
    }
}
