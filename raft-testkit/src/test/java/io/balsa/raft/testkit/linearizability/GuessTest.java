package io.balsa.raft.testkit.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("GuessTest: An order hint")
class GuessTest {

    private static final int WRITES = 16;
    private static final long LIMIT = 20_000;

    /**
     * All writes are concurrent, and return in the reverse order of their invocation. A reader sees them in invocation
     * order.
     */
    private static History<RegisterModel.Input, RegisterModel.Output> history(boolean withHints) {
        History<RegisterModel.Input, RegisterModel.Output> history = new History<>();
        long[] puts = new long[WRITES];
        for (int i = 0; i < WRITES; i++) {
            puts[i] = history.invoke("writer " + i, new RegisterModel.Put("k", "v" + i), 0);
        }
        for (int i = 0; i < WRITES; i++) {
            if (withHints) {
                history.guess(puts[i], 2L * i);
            }
            long get = history.invoke("reader", new RegisterModel.Get("k"), 0);
            if (withHints) {
                history.guess(get, 2L * i + 1);
            }
            history.complete(get, new RegisterModel.Value(Optional.of("v" + i)), 0);
        }
        for (int i = WRITES - 1; i >= 0; i--) {
            history.complete(puts[i], new RegisterModel.Done(), 0);
        }
        return history;
    }

    private static Verdict check(boolean withHints) {
        return LinearizabilityChecker.check(history(withHints), new RegisterModel(), LIMIT);
    }

    @Test
    @DisplayName("avoids a long search")
    void savesSteps() {
        assertThat(check(false)).isInstanceOf(Verdict.Inconclusive.class);
        assertThat(check(true))
                .isInstanceOfSatisfying(
                        Verdict.Linearizable.class,
                        verdict -> assertThat(verdict.steps()).isEqualTo(2 * WRITES));
    }

    @Test
    @DisplayName("is ignored by a plain search")
    void isIgnoredBySearch() {
        assertThat(LinearizabilityChecker.search(history(/* withHints= */ true), new RegisterModel(), LIMIT))
                .isInstanceOf(Verdict.Inconclusive.class);
    }

    @Test
    @DisplayName("may place some unknown operations and omit the others")
    void unknownOutcomes() {
        History<RegisterModel.Input, RegisterModel.Output> history = new History<>();
        long unknownPut = history.invoke("a", new RegisterModel.Put("k", "1"), 0);
        history.unknown(unknownPut);
        history.unknown(history.invoke("b", new RegisterModel.Put("k", "2"), 0));
        long get = history.invoke("c", new RegisterModel.Get("k"), 0);
        history.complete(get, new RegisterModel.Value(Optional.of("1")), 0);
        history.guess(unknownPut, 1);
        history.guess(get, 2);

        assertThat(LinearizabilityChecker.check(history, new RegisterModel(), LIMIT))
                .isEqualTo(new Verdict.Linearizable(2));
    }

    @Test
    @DisplayName("is not accepted if it contradicts real time")
    void contradictsRealTime() {
        History<RegisterModel.Input, RegisterModel.Output> history = new History<>();
        long get = history.invoke("a", new RegisterModel.Get("k"), 0);
        history.complete(get, new RegisterModel.Value(Optional.of("1")), 0);
        long put = history.invoke("b", new RegisterModel.Put("k", "1"), 0);
        history.complete(put, new RegisterModel.Done(), 0);
        history.guess(put, 1);
        history.guess(get, 2);

        assertThat(LinearizabilityChecker.check(history, new RegisterModel(), LIMIT))
                .isInstanceOf(Verdict.NotLinearizable.class);
    }

    @Test
    @DisplayName("does not change the verdict if it is wrong")
    void isHarmless() {
        assertThat(LinearizabilityChecker.check(wronglyHintedHistory("1"), new RegisterModel(), LIMIT))
                .isInstanceOf(Verdict.Linearizable.class);
        assertThat(LinearizabilityChecker.check(wronglyHintedHistory("3"), new RegisterModel(), LIMIT))
                .isInstanceOf(Verdict.NotLinearizable.class);
    }

    /** Two writes, one of which is hinted to be the last, and a final read of this value. */
    private static History<RegisterModel.Input, RegisterModel.Output> wronglyHintedHistory(String readValue) {
        History<RegisterModel.Input, RegisterModel.Output> history = new History<>();
        long first = history.invoke("a", new RegisterModel.Put("k", "1"), 0);
        long second = history.invoke("b", new RegisterModel.Put("k", "2"), 0);
        history.guess(first, 1);
        history.guess(second, 2);
        history.complete(first, new RegisterModel.Done(), 0);
        history.complete(second, new RegisterModel.Done(), 0);
        long get = history.invoke("c", new RegisterModel.Get("k"), 0);
        history.guess(get, 3);
        history.complete(get, new RegisterModel.Value(Optional.of(readValue)), 0);
        return history;
    }
}
