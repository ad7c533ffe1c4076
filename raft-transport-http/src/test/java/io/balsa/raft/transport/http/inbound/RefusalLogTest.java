package io.balsa.raft.transport.http.inbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.http.LogCapture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("The log of those who are turned away")
class RefusalLogTest {

    private final LogCapture log = new LogCapture();
    private final RefusalLog refusals = new RefusalLog(NodeId.of(1));
    private long nowNanos = System.nanoTime();

    @AfterEach
    void close() {
        log.close();
    }

    private void refuse(String client) {
        refusals.refused(client, "why not", nowNanos);
    }

    @Test
    @DisplayName("has each of them once, until he was let in or ten minutes have passed")
    void logsEachClientOnce() {
        refuse("n2");
        refuse("n2");
        assertThat(log.linesWith("n1: rejected n2: why not")).hasSize(1);

        refusals.forget("n2");
        refuse("n2");
        assertThat(log.linesWith("n1: rejected n2: why not")).hasSize(2);

        nowNanos += TimeUnit.MINUTES.toNanos(11);
        refuse("n2");
        assertThat(log.linesWith("n1: rejected n2: why not")).hasSize(3);
    }

    @Test
    @DisplayName("cannot be filled by those who call themselves something new each time, but counts them")
    void limitsItsRate() {
        for (int i = 0; i < 1000; i++) {
            refuse("stranger " + i);
        }
        assertThat(log.linesWith("rejected stranger")).hasSize(20);

        nowNanos += TimeUnit.SECONDS.toNanos(10);
        refuse("another");
        refuse("yet another");

        assertThat(log.linesWith("another"))
                .containsExactly("n1: rejected another: why not (980 more rejections not logged)");
    }
}
