package io.balsa.raft.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.typed.TableMachines.OneTable;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LongIndexKeysTest {

    private static final class Texts extends OneTable<Long, String> {
        final TableIndex<Long, String> byText = rows.index("by-text", (_, text) -> Key.of(text));

        Texts() {
            super(Codec.int64(), Codec.utf8());
        }
    }

    @Test
    void aRestoreSortsKeysThatDifferOnlyAtTheirEnds() throws IOException {
        String start = "x".repeat(1 << 18);
        List<String> texts = List.of(start + "b", start + "a", start, start + "b", "y", start + "aaaa");
        Texts original = new Texts();
        texts.forEach(text -> original.rows.put(original.rows.size(), text));

        Texts restored = TableMachines.restored(new Texts(), TableMachines.saved(original));

        assertThat(restored.byText.keys()).containsExactly(2L, 1L, 5L, 0L, 3L, 4L);
    }
}
