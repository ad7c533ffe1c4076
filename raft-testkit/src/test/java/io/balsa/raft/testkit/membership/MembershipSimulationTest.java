package io.balsa.raft.testkit.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.world.Trace;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs self-managed clusters under faults. The invariants are N1 to N10 in {@code docs/correctness.md}. */
class MembershipSimulationTest {

    /** Fewer seeds than this need not reach the floors. */
    private static final int FEW_SEEDS = 50;

    @Test
    @Tag("long")
    void aFewSeedsPass() {
        sweep(1, FEW_SEEDS);
    }

    @Test
    void aSeedRepeatsItsRun() {
        MembershipRun first = new MembershipRun(1, Optional.empty());
        MembershipRun second = new MembershipRun(1, Optional.empty());

        assertThat(first.run()).isEqualTo(second.run());

        assertThat(first.hash()).isEqualTo(second.hash());
    }

    /** The mutants name this test, which stops at the first seed that fails. */
    @Test
    @Tag("soak")
    void fixedSeedsPass() {
        for (long seed = 1; seed <= 300; seed++) {
            new MembershipRun(seed, Optional.empty()).run();
        }
    }

    /** With {@code -Dmembership.trace=true}, it prints what happens in each run. */
    @Test
    @Tag("soak")
    void manySeedsPass() {
        System.out.println(sweep(Long.getLong("membership.from", 1000), Integer.getInteger("membership.seeds", 300)));
    }

    private static Map<Seen, Integer> sweep(long from, int seeds) {
        Optional<Trace> trace = Optional.<Trace>of(
                        (nanos, actor, what) -> System.out.println(Trace.line(nanos, actor, what)))
                .filter(unused -> Boolean.getBoolean("membership.trace"));
        Map<Seen, Integer> totals = new EnumMap<>(Seen.class);
        List<String> violations = new ArrayList<>();

        for (long seed = from; seed < from + seeds; seed++) {
            try {
                new MembershipRun(seed, trace).run().forEach((seen, count) -> totals.merge(seen, count, Integer::sum));
            } catch (Violation found) {
                violations.add("seed " + seed + ": " + found.getMessage());
            }
        }

        assertThat(violations).isEmpty();
        assertThat(Seen.values())
                .as(totals.toString())
                .allMatch(seen -> seeds < FEW_SEEDS || totals.getOrDefault(seen, 0) >= seen.floor * seeds / 100);
        return totals;
    }
}
