package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.shared.session.SessionAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SessionRetryTest {

    private static final SessionChannel NO_LEADER =
            request -> CompletableFuture.failedFuture(new NotLeaderException(Optional.empty()));

    private final List<Long> delays = new ArrayList<>();
    private final SessionRetry oneSecond = SessionRetry.backoff(Duration.ofSeconds(1), delay -> {
        delays.add(delay.toMillis());
        return CompletableFuture.completedFuture(delay);
    });

    @Test
    void delaysDoubleUpToACapAndAddUpToTheTotal() {
        assertThat(RaftSession.open(NO_LEADER, 10, oneSecond)).isCompletedExceptionally();

        assertThat(delays).containsExactly(10L, 20L, 40L, 80L, 160L, 320L, 320L, 50L);
    }

    @Test
    void aPermanentRefusalIsNotRetried() {
        var refusal = new ProposalRefusedException(ProposalRefusedException.Reason.TOO_LARGE, "too large");

        assertThat(oneSecond.after(NO_LEADER, 1, refusal)).isEmpty();
    }

    @Test
    void routingMovesTheSession() {
        SessionChannel leader = request -> CompletableFuture.completedFuture(new SessionAnswer.Opened(7).encode());

        var opened = RaftSession.open(NO_LEADER, 10, SessionRetry.backoff().routing((channel, failure) -> leader));

        assertThat(opened.thenApply(RaftSession::id))
                .succeedsWithin(Duration.ofSeconds(10))
                .isEqualTo(7L);
    }
}
