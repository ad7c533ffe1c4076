package io.balsa.raft.internal.shared.adapter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WriteSetTest {

    private static final int REMOVED = -1;

    private final WriteSet set = new WriteSet();

    /** The rows with even keys exist before each change. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 9, 300})
    void twoChangesHaveTheSameHashExactlyIfTheyHaveTheSameEffect(int keys) {
        SplittableRandom random = new SplittableRandom(keys);
        Map<Long, Map<Integer, Integer>> effects = new HashMap<>();
        for (int change = 0; change < 300; change++) {
            Map<Integer, Integer> effect = new TreeMap<>();
            for (int left = random.nextInt(3 * keys); left > 0; left--) {
                int key = random.nextInt(keys);
                boolean exists = effect.getOrDefault(key, key % 2 == 0 ? 0 : REMOVED) != REMOVED;
                int value = random.nextInt(exists ? REMOVED : 0, 2);
                write(key, value, !exists);
                effect.put(key, value);
            }
            effect.entrySet().removeIf(row -> row.getKey() % 2 != 0 && row.getValue() == REMOVED);
            long hash = set.take();

            effect.forEach((key, value) -> write(key, value, key % 2 != 0));

            assertThat(set.take()).isEqualTo(hash);
            assertThat(effects.computeIfAbsent(hash, first -> effect)).isEqualTo(effect);
        }
    }

    private void write(int key, int value, boolean isNew) {
        if (value == REMOVED) {
            set.remove(WriteHash.of(0, key));
        } else {
            set.put(WriteHash.of(0, key), new byte[] {(byte) value}, 1, isNew);
        }
    }

    @Test
    void everyByteAndCharacterCountsAndSoDoesTheLength() {
        Set<Long> ofBytes = new HashSet<>();
        Set<Long> ofText = new HashSet<>();
        int inputs = 0;
        for (int length = 0; length < 100; length++) {
            for (int changed = -1; changed < length; changed++, inputs++) {
                byte[] bytes = new byte[length];
                if (changed >= 0) {
                    bytes[changed] = 1;
                }
                ofBytes.add(WriteHash.of(0, bytes, length));
                ofText.add(WriteHash.of(0, new String(bytes, UTF_8)));
            }
        }

        assertThat(ofBytes).hasSize(inputs);
        assertThat(ofText).hasSize(inputs);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"a":1,"b":null}                     | {"a":1}           | true
            {"b":null,"a":1}                     | {"a":1}           | true
            {"a":1,"b":null,"c":null,"d":"é"}    | {"a":1,"d":"é"}   | true
            {"a":1,"b":null,"c":null}            | {"a":1}           | true
            [{"b":null,"c":null},{"a":{"b":null}}] | [{},{"a":{}}]   | true
            [1,null]                             | [1]               | false
            {"a":"x,\\"b\\":null"}               | {"a":"x"}         | false
            {"a":"null"}                         | {}                | false
            {":null                              | {                 | false
            """)
    void onlyNullMembersOfJsonAreLeftOut(String one, String other, boolean areEqual) {
        assertThat(hashOf(one) == hashOf(other)).isEqualTo(areEqual);
    }

    @Test
    void aNullMemberIsLeftOutAtEveryOffset() {
        for (int before = 0; before < 20; before++) {
            for (int behind = 0; behind < 20; behind++) {
                String start = "[" + "1".repeat(before) + "{";
                String end = "}" + "]".repeat(behind);

                assertThat(hashOf(start + "\"b\":null" + end)).isEqualTo(hashOf(start + end));
            }
        }
    }

    private static long hashOf(String json) {
        byte[] bytes = json.getBytes(UTF_8);
        return WriteHash.of(0, bytes, bytes.length);
    }
}
