package io.balsa.raft.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.explore.Scope.Budget;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Bounded exhaustive exploration: within a {@link Scope}, every order of messages, disk syncs, crashes, timers and
 * commands is tried, and every state that a cluster of real cores can reach is checked. Simulation samples large runs
 * at random; exploration covers small ones completely.
 *
 * <p>A message may stay in flight forever, so any number of them may be lost; a write may wait for its sync forever.
 * Reads, membership changes, snapshots and times between timer deadlines are not explored. Old entries are read from
 * the disk at once.
 *
 * <p>{@code -Dexplore.scope=large} explores larger scopes instead, which takes ten minutes and some gigabytes: {@code
 * JDK_JAVA_OPTIONS=-Xmx9g mvn verify -pl raft-core -am -Dtest=ExplorationTest -Dtest.tags=long -Dtest.jit=4
 * -Dexplore.scope=large}.
 */
@DisplayName("ExplorationTest: An exhaustive exploration")
class ExplorationTest {

    private static final boolean LARGE = "large".equals(System.getProperty("explore.scope"));
    private static final long MAX_STATES = LARGE ? 150_000_000 : 3_000_000;

    static Stream<Scope> scopes() {
        return LARGE ? Scopes.large() : Scopes.small();
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @MethodSource("scopes")
    @DisplayName("finds that Raft's safety properties hold in every state")
    void safetyHolds(Scope scope) {
        Explorer.Result result = new Explorer(scope, MAX_STATES).explore();
        System.out.println(result);

        assertThat(result.violation()).isEmpty();
        assertThat(result.isComplete()).as("all states were visited").isTrue();
        // Guards against an exploration that passes because nothing happens in it.
        assertThat(result.states()).isGreaterThan(500);
        assertThat(result.mostCommitted()).isGreaterThan(1);
    }

    @Tag("soak")
    @Test
    @DisplayName("finds that they also hold with proposals, crashes and duplicates together")
    void safetyHoldsInAMediumScope() {
        safetyHolds(Scopes.medium());
    }

    @Tag("soak")
    @Test
    @DisplayName("treats two states as equal only if every event has the same effect on both")
    void mergesAreSound() {
        Scope scope = Scope.of("merges", 2)
                .maxTerm(2)
                .atMost(2, Budget.ELECTIONS)
                .atMost(1, Budget.PROPOSALS)
                .atMost(1, Budget.CRASHES);
        Explorer explorer = new Explorer(scope, MAX_STATES);
        explorer.explore();

        assertThat(explorer.confirmMerges()).isGreaterThan(10_000);
    }

    @Test
    @DisplayName("visits each state once, and the same number of states on every run")
    void isDeterministic() {
        Scope scope = Scope.of("once", 2).atMost(1, Budget.ELECTIONS);

        Explorer.Result result = new Explorer(scope, MAX_STATES).explore();

        assertThat(result.isComplete()).isTrue();
        assertThat(new Explorer(scope, MAX_STATES).explore()).isEqualTo(result);
    }

    @Test
    @DisplayName("detects a reply that is sent before the state it acknowledges is durable")
    void detectsRepliesBeforeSync() {
        Scope scope = Scope.of("early replies", 2).atMost(1, Budget.ELECTIONS).with(RuntimeBehaviour.SENDS_BEFORE_SYNC);

        assertFinds(scope, "D3: ");
    }

    @Test
    @DisplayName("finds a committed entry on too few disks if replies are sent before the sync")
    void findsAnUndurableCommitAfterEarlyReplies() {
        Scope scope = Scope.of("early replies", 3)
                .atMost(2, Budget.ELECTIONS)
                .atMost(1, Budget.CRASHES)
                .with(RuntimeBehaviour.SENDS_BEFORE_SYNC)
                .withoutAcknowledgementCheck();

        assertFinds(scope, "S7: ");
    }

    @Test
    @DisplayName("finds a violation if a leader counts its own entries before they are durable")
    void findsCountingOfUnsyncedEntries() {
        Scope scope = Scope.of("early durability", 2)
                .atMost(1, Budget.ELECTIONS)
                .with(RuntimeBehaviour.REPORTS_DURABLE_TOO_EARLY)
                .withoutAcknowledgementCheck();

        assertFinds(scope, "S7: ");
    }

    @Test
    @DisplayName("finds two leaders in one term if a crash loses a vote")
    void findsForgottenVotes() {
        Scope scope = Scope.of("forgotten votes", 3)
                .atMost(2, Budget.ELECTIONS)
                .atMost(1, Budget.CRASHES)
                .with(RuntimeBehaviour.FORGETS_VOTES)
                .withoutAcknowledgementCheck();

        assertFinds(scope, "S1: ");
    }

    private static void assertFinds(Scope scope, String property) {
        Explorer.Result result = new Explorer(scope, MAX_STATES).explore();
        System.out.println(result);

        assertThat(result.isComplete()).isFalse();
        assertThat(result.violation())
                .hasValueSatisfying(trace -> assertThat(trace).contains("=> " + property));
    }
}
