package io.balsa.raft.testkit.linearizability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("HistoryTest: A history")
class HistoryTest {

    private final History<String, String> history = new History<>();

    @Test
    @DisplayName("holds the operations and their responses in invocation order")
    void holdsOperations() {
        long first = history.invoke("a", "ask", 10);
        long second = history.invoke("b", "ask", 10);
        history.complete(second, "yes", 20);
        history.complete(first, "no", 20);

        assertThat(history.operations())
                .containsExactly(
                        new Operation<>(
                                "a",
                                "ask",
                                Optional.of("no"),
                                /* begin= */ 1,
                                /* end= */ 4,
                                /* invokedAt= */ 10,
                                /* returnedAt= */ 20),
                        new Operation<>(
                                "b",
                                "ask",
                                Optional.of("yes"),
                                /* begin= */ 2,
                                /* end= */ 3,
                                /* invokedAt= */ 10,
                                /* returnedAt= */ 20));
    }

    @Test
    @DisplayName("gives an unknown or pending operation no return time")
    void unknownOperationsNeverReturn() {
        history.unknown(history.invoke("a", "ask", 10));
        history.invoke("a", "ask again", 11);

        assertThat(history.operations())
                .allSatisfy(operation -> {
                    assertThat(operation.output()).isEmpty();
                    assertThat(operation.end()).isEqualTo(Operation.NEVER);
                })
                .extracting(Operation::toString)
                .containsExactly("a: ask -> unknown [10..]", "a: ask again -> unknown [11..]");
    }

    @Test
    @DisplayName("drops an operation that is known to have had no effect")
    void failedIsDropped() {
        history.failed(history.invoke("a", "ask", 10));

        assertThat(history.operations()).isEmpty();
    }

    @Test
    @DisplayName("allows each client only one pending operation")
    void oneAtATime() {
        history.invoke("a", "ask", 10);

        assertThatThrownBy(() -> history.invoke("a", "ask more", 11))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("a invokes ask more before the end of a: ask");
    }

    @Test
    @DisplayName("lets an operation end only once, and only after it began")
    void endsOnce() {
        long completed = history.invoke("a", "ask", 10);
        history.complete(completed, "yes", 11);
        long unknown = history.invoke("a", "ask", 12);
        history.unknown(unknown);
        long failed = history.invoke("a", "ask", 13);
        history.failed(failed);

        for (long id : new long[] {completed, unknown, failed, 99}) {
            assertThatThrownBy(() -> history.complete(id, "late", 20)).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> history.unknown(id)).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> history.failed(id)).isInstanceOf(IllegalStateException.class);
        }
        assertThat(history.operations()).hasSize(2);
    }

    @Test
    @DisplayName("rejects decreasing timestamps")
    void timeIsMonotonic() {
        long id = history.invoke("a", "ask", 10);

        assertThatThrownBy(() -> history.complete(id, "yes", 9))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("time goes back from 10 to 9");
        assertThatThrownBy(() -> history.invoke("b", "ask", 9)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    @DisplayName("is unchanged by a rejected call")
    void rejectedCallsChangeNothing() {
        long id = history.invoke("a", "ask", 10);
        assertThatThrownBy(() -> history.complete(id, "yes", 9)).isInstanceOf(IllegalArgumentException.class);

        history.complete(id, "yes", 10);

        assertThat(history.operations())
                .containsExactly(new Operation<>(
                        "a",
                        "ask",
                        Optional.of("yes"),
                        /* begin= */ 1,
                        /* end= */ 2,
                        /* invokedAt= */ 10,
                        /* returnedAt= */ 10));
    }
}
