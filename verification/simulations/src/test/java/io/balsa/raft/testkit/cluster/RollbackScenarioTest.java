package io.balsa.raft.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class RollbackScenarioTest {

    private static final int SEEDS = Integer.getInteger("lifecycle.seeds", 3);

    @Test
    void noRollbackOrCorruptLastWriteSilentlyLosesACommittedEntry() {
        Coverage coverage = new Coverage();
        List<String> violations = new ArrayList<>();

        for (long seed = 1; seed <= SEEDS; seed++) {
            try {
                new RollbackScenario(seed, Optional.empty()).run(coverage);
            } catch (Violation found) {
                violations.add("seed " + seed + ": " + found.getMessage());
            }
        }

        assertThat(violations).isEmpty();
        assertThat(coverage.of(Counter.CONTRADICTIONS_KEPT)).isEqualTo(SEEDS);
    }
}
