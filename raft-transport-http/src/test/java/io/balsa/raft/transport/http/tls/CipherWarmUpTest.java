package io.balsa.raft.transport.http.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("CipherWarmUpTest: The warm-up of AES-GCM")
class CipherWarmUpTest {

    @Test
    @DisplayName("runs to its end with the JDK's provider")
    void runsToItsEnd() {
        assertThat(CipherWarmUp.encryptSingleBlocks(() -> false)).isEqualTo(CipherWarmUp.CALLS);
    }

    @Test
    @DisplayName("ends when the transport closes")
    void endsEarly() {
        AtomicInteger checks = new AtomicInteger();

        assertThat(CipherWarmUp.encryptSingleBlocks(() -> checks.incrementAndGet() > 3))
                .isEqualTo(3);
    }
}
