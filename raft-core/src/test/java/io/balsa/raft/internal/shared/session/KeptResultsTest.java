package io.balsa.raft.internal.shared.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KeptResultsTest {

    @Test
    void behavesLikeASortedMapAndLeavesItsCopiesAlone() {
        Random random = new Random(1);
        NavigableMap<Long, KeptResult> model = new TreeMap<>();
        KeptResults kept = new KeptResults();
        for (long step = 0; step < 2000; step++) {
            KeptResults copy = kept.copy();
            var before = List.copyOf(kept);
            long sequence = step + random.nextInt(20);
            int upTo = model.headMap(sequence, true).size();
            assertThat(kept.find(sequence)).isSameAs(model.get(sequence));
            assertThat(kept.countUpTo(sequence)).isEqualTo(upTo);

            if (random.nextInt(20) == 0) {
                assertThat(kept.removeUpTo(sequence)).isEqualTo(3L * upTo);
                model.headMap(sequence, true).clear();
            } else {
                model.put(sequence, new KeptResult(step, 1, 0, false, new byte[3]));
                kept.put(sequence, model.get(sequence));
            }

            assertThat(kept).isEqualTo(List.copyOf(model.entrySet()));
            assertThat(copy).isEqualTo(before);
        }
    }
}
