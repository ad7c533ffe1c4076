package io.balsa.raft.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WatchRefusalsTest {

    private final AtomicLong requests = new AtomicLong();
    private final WatchRefusals refusals = new WatchRefusals(requests::get, () -> 0);

    @Test
    void aLimitIsReportedFromARefusalUntilTheRefusalsHaveEnded() {
        assertThat(refusals.sentences(0)).isEmpty();

        requests.incrementAndGet();

        assertThat(refusals.sentences(1)).singleElement().asString().contains("maxConcurrentRequests");
        assertThat(refusals.sentences(WatchRefusals.REPORT_NANOS)).hasSize(1);
        assertThat(refusals.sentences(WatchRefusals.REPORT_NANOS + 1)).isEmpty();
    }
}
