package io.balsa.raft.testkit.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("LedgerTest: The ledger of client results")
class LedgerTest {

    private final Ledger ledger = new Ledger(ByteFormat::of);

    @Test
    @DisplayName("keeps an exception from a result check, which a future would swallow")
    void keepsExceptions() {
        ledger.runRecordingViolation(() -> {
            throw new IllegalStateException("unexpected");
        });

        assertThat(ledger.violation())
                .hasValueSatisfying(found ->
                        assertThat(found).hasMessageStartingWith("A1: ").hasMessageContaining("unexpected"));
    }

    @Test
    @DisplayName("does not treat an undocumented exception as an unknown outcome")
    void reportsAnUndocumentedException() {
        byte[] command = "p k v".getBytes(UTF_8);
        ledger.propose(command);

        ledger.runRecordingViolation(() -> ledger.onFailed(command, new NullPointerException("uncaught exception")));

        assertThat(ledger.violation())
                .hasValueSatisfying(found ->
                        assertThat(found).hasMessageStartingWith("A1: ").hasMessageContaining("uncaught exception"));
        assertThat(ledger.outcomes().of(OutcomeCounts.Kind.UNKNOWN)).isZero();
    }
}
