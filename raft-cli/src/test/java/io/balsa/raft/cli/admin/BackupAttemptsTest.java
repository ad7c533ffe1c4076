package io.balsa.raft.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Outcome;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.waiting.Waits;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("long")
class BackupAttemptsTest {

    @Test
    void theWaitForALeaderEndsLongBeforeTheTimeout() {
        AtomicInteger asked = new AtomicInteger();
        BackupAttempts.Download refused = (server, onData) -> {
            asked.incrementAndGet();
            HttpCallException failure = new HttpCallException(Outcome.NOT_APPLIED, "refused");
            failure.initCause(new ConnectException());
            throw failure;
        };
        BackupAttempts attempts = new BackupAttempts(refused, List::of, new Waits(), /* anyAnswered= */ true);

        assertThatThrownBy(() -> attempts.run(URI.create("http://a:1"), Duration.ofHours(1), Duration.ofSeconds(1)))
                .isInstanceOf(CommandFailure.class)
                .hasMessage("refused");
        assertThat(asked).hasValueGreaterThan(1);
    }
}
