package io.balsa.raft.internal.shared.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowTreeTest {

    private enum Phase {
        ASCEND,
        MIX,
        DRAIN_ANYWHERE,
        DESCEND,
        DRAIN_FIRST,
        FILL_ANYWHERE,
        DRAIN_LAST
    }

    /** A tree, and the map that it must equal. */
    private record Pair(RowTree<Integer, Integer> tree, NavigableMap<Integer, Integer> model) {

        Pair() {
            this(new RowTree<>(), new TreeMap<>());
        }

        void put(int key, int value) {
            assertEquals(model.put(key, value) == null, tree.put(key, value));
        }

        void remove(int key) {
            assertEquals(model.remove(key) != null, tree.remove(key));
        }

        void putOrRemove(int key, Random random) {
            if (random.nextBoolean()) {
                put(key, random.nextInt());
            } else {
                remove(key);
            }
        }

        Pair capture() {
            return new Pair(tree.capture(), new TreeMap<>(model));
        }

        void assertSameAt(int key) {
            var rows = tree.rows(key, Map::entry).iterator();
            assertEquals(model.ceilingEntry(key), rows.hasNext() ? rows.next() : null);
            assertEquals(model.get(key), tree.get(key));
            assertEquals(model.size(), tree.size());
        }

        void assertSame() {
            assertIterableEquals(model.entrySet(), tree.rows(null, Map::entry));
            checkedLeaves(tree);
        }
    }

    /** The sizes give one, two and three levels. At 3,908 keys, the root has just been split. */
    @ParameterizedTest
    @ValueSource(ints = {40, 64, 700, 3_908, 20_000})
    @Tag("long")
    void treeAndItsCapturesAgreeWithTreeMap(int keys) {
        Random random = new Random(keys);
        Pair live = new Pair();
        List<Pair> captures = new ArrayList<>();

        for (Phase phase : Phase.values()) {
            for (int step = 0; step < keys; step++) {
                int key = random.nextInt(keys);
                switch (phase) {
                    case ASCEND -> live.put(step, key);
                    case MIX -> live.putOrRemove(key, random);
                    case DRAIN_ANYWHERE -> live.remove(Objects.requireNonNullElse(live.model.ceilingKey(key), key));
                    case DESCEND -> live.put(keys - 1 - step, key);
                    case DRAIN_FIRST -> live.remove(step);
                    case FILL_ANYWHERE -> live.put(key, step);
                    case DRAIN_LAST -> live.remove(keys - 1 - step);
                }
                live.assertSameAt(key);
                if (random.nextInt(keys / 8) == 0) {
                    Pair capture = live.capture();
                    capture.putOrRemove(key, random);
                    captures.add(capture);
                }
            }
            live.assertSame();
        }

        assertThat(captures).hasSizeGreaterThan(20);
        captures.forEach(Pair::assertSame);
    }

    @Test
    void aPlaceWritesItsOwnRowWhateverHasHappenedSince() {
        Random random = new Random(7);
        Pair live = new Pair();
        List<Pair> captures = new ArrayList<>();

        for (int step = 0; step < 20_000; step++) {
            int key = random.nextInt(300);
            RowTree.Place<Integer> place = live.tree.placeOf(key);
            switch (random.nextInt(40)) {
                case 0 -> captures.add(live.capture());
                case 1, 2, 3 -> live.remove(key);
                case 4, 5, 6, 7, 8, 9 -> live.putOrRemove(key - 1, random);
                default -> {}
            }
            assertEquals(live.model.put(key, step), live.tree.exchange(key, step, place));
        }

        live.assertSame();
        captures.forEach(Pair::assertSame);
    }

    @Test
    void newestRowsCanBeRemovedAfterEverySplit() {
        RowTree<Integer, Integer> tree = new RowTree<>();

        for (int key = 0; key < 4_000; key++) {
            tree.put(key, key);
            RowTree<Integer, Integer> shorter = tree.capture();
            IntStream.of(key, key - 1, key - 2).forEach(shorter::remove);

            assertEquals(
                    Math.max(0, key - 2),
                    checkedLeaves(shorter).stream().mapToInt(TreeNode::size).sum());
        }
    }

    @Test
    void iteratorContinuesBehindItsLastKeyAfterAnyChange() {
        Random random = new Random(1);
        Pair live = new Pair();
        IntStream.range(0, 10_000).forEach(key -> live.put(2 * key, key));
        int last = -1;

        for (Map.Entry<Integer, Integer> row : live.tree.rows(null, Map::entry)) {
            assertEquals(live.model.higherEntry(last), row);
            last = row.getKey();
            if (random.nextInt(10) == 0) {
                live.tree.capture();
            }
            for (int left = random.nextInt(3); left > 0; left--) {
                live.putOrRemove(last + random.nextInt(-3, 4), random);
            }
        }

        assertThat(live.model.higherKey(last)).isNull();
    }

    @Test
    void clearEndsAnIteratorButKeepsACapture() {
        RowTree<Integer, Integer> tree = ascending(3);
        RowTree<Integer, Integer> capture = tree.capture();
        Iterator<Integer> values = tree.from(0).iterator();
        values.next();

        tree.adopt(new RowTree<>());

        assertThatThrownBy(values::next).isInstanceOf(NoSuchElementException.class);
        assertThat(capture.from(0)).containsExactly(0, 1, 2);
    }

    @Test
    void ascendingKeysFillTheLeaves() {
        assertThat(checkedLeaves(ascending(62_000))).hasSize(1_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 63, 64, 65, 3_906, 3_907, 3_908, 3_909, 10_000})
    void appendedKeysFormAnOrdinaryTreeAndLeaveACaptureAlone(int keys) {
        Pair pair = new Pair();
        Pair half = pair.capture();
        for (int key = 0; key < keys; key++) {
            half = key == keys / 2 ? pair.capture() : half;
            pair.tree.append(key, -key);
            pair.model.put(key, -key);
        }

        pair.assertSame();
        assertThat(checkedLeaves(pair.tree)).hasSameSizeAs(checkedLeaves(ascending(keys)));
        for (int key = keys; key >= 0; key--) {
            pair.assertSameAt(key);
            pair.remove(key);
        }
        half.assertSame();
    }

    @Test
    void queueThatLeavesSomeRowsBehindKeepsNoThinLeaves() {
        RowTree<Integer, Integer> tree = ascending(50_000);

        IntStream.range(0, 50_000).filter(key -> key % 100 != 0).forEach(tree::remove);

        assertThat(checkedLeaves(tree)).hasSizeLessThanOrEqualTo(500 / RowTree.MIN_ENTRIES + 1);
    }

    private static RowTree<Integer, Integer> ascending(int keys) {
        RowTree<Integer, Integer> tree = new RowTree<>();
        IntStream.range(0, keys).forEach(key -> tree.put(key, key));
        return tree;
    }

    /** Asserts that the tree is balanced, and that only the last node of a level is thin. */
    private static List<TreeNode> checkedLeaves(RowTree<?, ?> tree) {
        List<TreeNode> level = List.of(tree.root());
        while (!level.stream().allMatch(TreeNode::isLeaf)) {
            assertTrue(level.stream().allMatch(node -> !node.isLeaf() && node.size() >= 2));
            level = level.stream()
                    .flatMap(node -> IntStream.range(0, node.size()).mapToObj(node::child))
                    .toList();
            assertTrue(level.stream().limit(level.size() - 1L).allMatch(node -> node.size() >= RowTree.MIN_ENTRIES));
        }
        return level;
    }
}
