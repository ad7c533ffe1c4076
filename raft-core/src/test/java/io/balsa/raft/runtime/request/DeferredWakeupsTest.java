package io.balsa.raft.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DeferredWakeupsTest {

    private final List<String> woken = new ArrayList<>();

    @Test
    void eachAgentIsWokenOnceAfterTheAction() {
        DeferredWakeups.during(() -> {
            assertThat(List.of("a", "b", "a")).allMatch(this::defer);
            assertThat(woken).isEmpty();
        });

        assertThat(woken).containsExactly("a", "b");
    }

    @Test
    void anActionThatThrowsStillWakesItsAgentsAndDefersNoMore() {
        assertThatIllegalStateException()
                .isThrownBy(() -> DeferredWakeups.during(() -> {
                    assertThat(defer("a")).isTrue();
                    throw new IllegalStateException();
                }));

        assertThat(defer("b")).isFalse();
        assertThat(woken).containsExactly("a");
    }

    @Test
    void anotherThreadIsNotAffected() {
        DeferredWakeups.during(() -> assertThat(
                        CompletableFuture.supplyAsync(() -> defer("a"), task -> new Thread(task).start())
                                .join())
                .isFalse());

        assertThat(woken).isEmpty();
    }

    private boolean defer(String agent) {
        return DeferredWakeups.defer(agent, () -> woken.add(agent));
    }
}
