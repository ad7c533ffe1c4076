package io.balsa.raft.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SequenceWindowTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 1024, 1L << 62})
    void acknowledgesAllNumbersBelowTheOldestUnresolvedOne(long first) {
        Random random = new Random(first);
        SequenceWindow window = new SequenceWindow(first);
        List<Long> unresolved = new ArrayList<>();
        long next = first;
        int timesFull = 0;
        for (int step = 0; step < 20_000; step++) {
            long oldest = unresolved.isEmpty() ? next : unresolved.get(0);
            assertThat(window.acknowledgedUpTo()).isEqualTo(oldest - 1);
            assertThat(window.isFull()).isEqualTo(next - oldest == RaftSession.MAX_UNACKNOWLEDGED);

            timesFull += window.isFull() ? 1 : 0;
            if (unresolved.isEmpty() || (!window.isFull() && random.nextInt(4) > 0)) {
                assertThat(window.next()).isEqualTo(next);
                unresolved.add(next++);
            } else {
                window.resolve(unresolved.remove(random.nextInt(unresolved.size())));
            }
        }
        assertThat(timesFull).isPositive();
    }
}
