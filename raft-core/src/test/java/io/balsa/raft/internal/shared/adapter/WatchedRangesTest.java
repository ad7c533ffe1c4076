package io.balsa.raft.internal.shared.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.shared.adapter.KeyRange.Bound;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("WatchedRangesTest: The watched ranges of a store")
class WatchedRangesTest {

    private final WatchedRanges<Cell> ranges = new WatchedRanges<>();
    private final List<Integer> woken = new ArrayList<>();
    private long comparisons;

    /** A mutable key, which cannot be compared while it is negative. */
    private final class Cell implements Comparable<Cell> {
        int value;

        Cell(int value) {
            this.value = value;
        }

        @Override
        public int compareTo(Cell other) {
            comparisons++;
            if (value < 0 || other.value < 0) {
                throw new AssertionError("negative");
            }
            return Integer.compare(value, other.value);
        }
    }

    private WatchedRanges<Cell>.Entry add(int id, KeyRange<Cell> range) {
        return ranges.add(range, () -> woken.add(id));
    }

    @Test
    @DisplayName("wake exactly those that hold a key, once")
    void model() {
        Random random = new Random(1);
        Map<Integer, IntPredicate> live = new HashMap<>();
        List<WatchedRanges<Cell>.Entry> entries = new ArrayList<>();

        for (int id = 0; id < 3000; id++) {
            int low = random.nextInt(300);
            int high = low + random.nextInt(1 << random.nextInt(7));
            int lowKind = random.nextInt(30); // 0 is no bound, and an odd kind is inclusive
            int highKind = random.nextInt(30);
            entries.add(add(id, new KeyRange<>(bound(low, lowKind), bound(high, highKind), false)));
            live.put(
                    id,
                    key -> (lowKind == 0 || key > low - lowKind % 2) && (highKind == 0 || key < high + highKind % 2));
            int removed = random.nextInt(entries.size());
            entries.get(removed).remove();
            live.remove(removed);

            if (random.nextInt(5) == 0) {
                int key = random.nextInt(330);
                woken.clear();
                ranges.onWritten(new Cell(key));
                assertThat(woken)
                        .containsExactlyInAnyOrderElementsOf(live.keySet().stream()
                                .filter(one -> live.get(one).test(key))
                                .toList());
                woken.forEach(live::remove);
            }
        }

        entries.forEach(entry -> entry.remove());
        assertThat(ranges.isEmpty()).isTrue();
    }

    private Bound<Cell> bound(int key, int kind) {
        return kind == 0 ? null : new Bound<>(new Cell(key), kind % 2 == 1);
    }

    @Test
    @DisplayName("cost a write few comparisons, although they were added in order")
    void logarithmic() {
        for (int id = 0; id < 10_000; id++) {
            var _ = add(id, KeyRange.only(new Cell(2 * id)));
        }
        comparisons = 0;

        for (int id = 0; id < 10_000; id++) {
            ranges.onWritten(new Cell(2 * id + 1));
        }

        assertThat(woken).isEmpty();
        assertThat(comparisons / 10_000).isLessThan(100);
    }

    @Test
    @DisplayName("are dropped if a comparison throws, and are noted again by the next evaluation")
    void throwingKey() {
        KeyRange<Cell> range = KeyRange.only(new Cell(1));
        WatchedRanges<Cell>.Entry entry = add(1, range);

        ranges.onWritten(new Cell(-1));

        assertThat(ranges.isEmpty()).isTrue();
        assertThat(ranges.holds(entry, range)).isFalse();
    }

    @Test
    @DisplayName("keep nothing of a key that has changed")
    void changedKey() {
        List<Cell> keys = new ArrayList<>();
        List<WatchedRanges<Cell>.Entry> entries = new ArrayList<>();
        for (int id = 0; id < 20; id++) {
            keys.add(new Cell(id));
            entries.add(add(id, KeyRange.only(keys.get(id))));
        }
        keys.forEach(key -> key.value = 20 - key.value);

        entries.forEach(entry -> entry.remove());

        assertThat(ranges.isEmpty()).isTrue();
    }
}
