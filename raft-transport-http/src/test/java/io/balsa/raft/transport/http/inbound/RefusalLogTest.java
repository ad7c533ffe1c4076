package io.balsa.raft.transport.http.inbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.CapturedLog;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("RefusalLogTest: The refusal log")
class RefusalLogTest {

    @AutoClose
    private final CapturedLog log = CapturedLog.ofWarnings();

    private final RefusalLog refusals = new RefusalLog(NodeId.of(1));
    private long nowNanos = System.nanoTime();

    private void refuse(String client) {
        refusals.onRefused(client, "a reason", nowNanos);
    }

    @Test
    @DisplayName("logs a client once, until it is accepted or ten minutes pass")
    void logsEachClientOnce() {
        refuse("n2");
        refuse("n2");
        assertThat(log.containing("node=1 rejected n2: a reason")).hasSize(1);

        refusals.forget("n2");
        refuse("n2");
        assertThat(log.containing("node=1 rejected n2: a reason")).hasSize(2);

        nowNanos += TimeUnit.MINUTES.toNanos(11);
        refuse("n2");
        assertThat(log.containing("node=1 rejected n2: a reason")).hasSize(3);
    }

    @Test
    @DisplayName("limits its rate if clients keep changing their names, and counts the omitted lines")
    void limitsItsRate() {
        for (int i = 0; i < 1000; i++) {
            refuse("client " + i);
        }
        assertThat(log.containing("rejected client")).hasSize(20);

        nowNanos += TimeUnit.SECONDS.toNanos(10);
        refuse("another");
        refuse("yet another");

        assertThat(log.containing("another"))
                .containsExactly("WARN node=1 rejected another: a reason (980 more rejections not logged)");
    }
}
