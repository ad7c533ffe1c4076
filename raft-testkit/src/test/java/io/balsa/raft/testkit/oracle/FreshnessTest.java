package io.balsa.raft.testkit.oracle;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ReadPolicy;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("FreshnessTest: A read")
final class FreshnessTest {

    private final Freshness freshness = new Freshness();

    @Test
    @DisplayName("may see an earlier command if no later one was committed at its start")
    void skipsOtherEntries() {
        freshness.onCommand(/* version= */ 1, /* index= */ 3);

        assertThatCode(() -> {
                    freshness.onRead(ReadPolicy.LEASE, /* version= */ 1, /* committed= */ 5);
                    freshness.onCommand(2, 6);
                    freshness.onRead(ReadPolicy.LEASE, 1, 5);
                    freshness.onCommand(1, 3); // on another replica
                })
                .doesNotThrowAnyException();
    }

    @Test
    @DisplayName("must not miss a committed command that another replica has applied")
    void missesAnAppliedCommand() {
        freshness.onCommand(1, 3);
        freshness.onCommand(2, 5);

        assertThatThrownBy(() -> freshness.onRead(ReadPolicy.LEASE, 1, 5))
                .hasMessageContaining("R3")
                .hasMessageContaining("misses the command at 5");
    }

    @Test
    @DisplayName("must not miss a committed command that is applied only later")
    void missesAnUnappliedCommand() {
        freshness.onCommand(1, 3);
        freshness.onRead(ReadPolicy.LINEARIZABLE, 1, 5);
        freshness.onRead(ReadPolicy.LEASE, 1, 4);

        assertThatThrownBy(() -> freshness.onCommand(2, 5))
                .hasMessageContaining("R2")
                .hasMessageContaining("misses the command at 5");
    }
}
