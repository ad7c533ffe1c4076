package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PersistentMapTest {

    @Test
    void agreesWithATreeMapAndKeepsOldVersions() {
        Random random = new Random(1);
        TreeMap<Integer, Integer> model = new TreeMap<>();
        PersistentMap<Integer, Integer> map = new PersistentMap<>();

        for (int round = 0; round < 100; round++) {
            PersistentMap<Integer, Integer> before = map;
            List<Integer> valuesBefore = List.copyOf(model.values());
            for (int i = 0; i < 200; i++) {
                int key = random.nextInt(500);
                if (random.nextBoolean()) {
                    map = map.with(key, round * 200 + i);
                    model.put(key, round * 200 + i);
                } else {
                    map = map.without(key);
                    model.remove(key);
                }
            }

            int first = random.nextInt(500);
            assertThat(map.size()).isEqualTo(model.size());
            assertThat(map.get(first)).isEqualTo(model.get(first));
            assertThat(map.from(first))
                    .containsExactlyElementsOf(model.tailMap(first).values());
            assertThat(map.height()).isLessThanOrEqualTo(11);
            assertThat(before.from(0)).containsExactlyElementsOf(valuesBefore);
        }
    }

    @Test
    void staysBalancedAsAQueue() {
        PersistentMap<Integer, Integer> map = new PersistentMap<>();

        for (int i = 0; i < 10_000; i++) {
            map = map.with(i, i).without(i - 1000);
        }

        assertThat(map.height()).isLessThanOrEqualTo(14);
    }
}
