package io.balsa.raft.internal.shared.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class SmallCollectionsTest {

    private final Random random = new Random(1);

    @Test
    void aSmallMapBehavesLikeATreeMap() {
        SortedMap<Integer, Integer> small = new SmallMap<>();
        SortedMap<Integer, Integer> tree = new TreeMap<>();

        for (int step = 0; step < 1000; step++) {
            int key = random.nextInt(8);
            assertThat(small.get(key)).isEqualTo(tree.get(key));
            assertThat(small.containsKey(key)).isEqualTo(tree.containsKey(key));
            switch (random.nextInt(10)) {
                case 0 -> List.of(small, tree).forEach(Map::clear);
                case 1 -> List.of(small, tree).forEach(map -> map.keySet().removeIf(other -> other < key));
                case 2, 3 -> assertThat(small.remove(key)).isEqualTo(tree.remove(key));
                default -> assertThat(small.put(key, step)).isEqualTo(tree.put(key, step));
            }

            assertThat(small).isEqualTo(tree).hasSameHashCodeAs(tree).isEqualTo(SmallMap.copyOf(tree));
            assertThat(small.entrySet()).containsExactlyElementsOf(tree.entrySet());
            assertThat(small.values()).containsExactlyElementsOf(tree.values());
            assertThat(small.tailMap(key)).isEqualTo(tree.tailMap(key));
        }
    }

    @Test
    void aSmallSetBehavesLikeATreeSet() {
        Set<Integer> small = new SmallSet<>();
        Set<Integer> tree = new TreeSet<>();

        for (int step = 0; step < 1000; step++) {
            int element = random.nextInt(8);
            assertThat(small.contains(element)).isEqualTo(tree.contains(element));
            switch (random.nextInt(10)) {
                case 0 -> List.of(small, tree).forEach(Set::clear);
                case 1 -> List.of(small, tree).forEach(set -> set.removeIf(other -> other < element));
                case 2, 3 -> assertThat(small.remove(element)).isEqualTo(tree.remove(element));
                default -> assertThat(small.add(element)).isEqualTo(tree.add(element));
            }

            assertThat(small).containsExactlyElementsOf(tree);
        }
    }
}
