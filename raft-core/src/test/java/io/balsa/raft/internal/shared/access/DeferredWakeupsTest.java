package io.balsa.raft.internal.shared.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeferredWakeupsTest {

    @Test
    void closingWakesEachAgentOnce() {
        List<String> woken = new ArrayList<>();

        try (DeferredWakeups wakeups = new DeferredWakeups()) {
            List.of("a", "b", "a").forEach(agent -> wakeups.defer(agent, () -> woken.add(agent)));
            assertThat(woken).isEmpty();
        }

        assertThat(woken).containsExactly("a", "b");
    }
}
