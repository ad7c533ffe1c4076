package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class PendingValuesTest {

    @Test
    void behavesLikeASortedMap() {
        SplittableRandom random = new SplittableRandom(1);
        PendingValues values = new PendingValues();
        NavigableMap<Long, Long> model = new TreeMap<>();

        for (long key = 1; key <= 20_000; key++) {
            int choice = random.nextInt(40);
            long value = random.nextLong(1000);
            if (choice == 0) {
                values.clear();
                model.clear();
            } else if (choice < 4) {
                values.capValues(value);
                model.replaceAll((any, old) -> Math.min(old, value));
            } else if (choice < 22 || model.isEmpty()) {
                values.add(key, value);
                model.put(key, value);
            } else {
                assertThat(values.remove()).isEqualTo(model.pollFirstEntry().getValue());
            }

            assertSameFirstEntry(values, model);
        }
    }

    private static void assertSameFirstEntry(PendingValues values, NavigableMap<Long, Long> model) {
        assertThat(values.size()).isEqualTo(model.size());
        assertThat(values.isEmpty()).isEqualTo(model.isEmpty());
        Map.Entry<Long, Long> first = model.firstEntry();
        if (first == null) {
            assertThat(values.hasUpTo(Long.MAX_VALUE)).isFalse();
        } else {
            assertThat(values.firstValue()).isEqualTo(first.getValue());
            assertThat(values.hasUpTo(first.getKey())).isTrue();
            assertThat(values.hasUpTo(first.getKey() - 1)).isFalse();
        }
    }
}
