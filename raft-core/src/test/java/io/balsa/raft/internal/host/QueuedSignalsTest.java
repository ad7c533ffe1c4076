package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.runtime.agent.Hosting.Signal;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("QueuedSignalsTest: Of two signals that a busy replica has not taken yet")
class QueuedSignalsTest {

    private final Signal acknowledgement = new Signal(Signal.Kind.ACKNOWLEDGE, 5, 39, 7);
    private final Signal offer = new Signal(Signal.Kind.QUIESCE, 5, 39, 7);

    @Test
    void aWakeUpOutlastsAnAcknowledgementInEitherOrder() {
        assertThat(HostedGroup.latest(Signal.WAKE, acknowledgement)).isEqualTo(Signal.WAKE);
        assertThat(HostedGroup.latest(acknowledgement, Signal.WAKE)).isEqualTo(Signal.WAKE);
    }

    @Test
    void anOfferReplacesAWakeUpBecauseItWakesTheFollowerToo() {
        assertThat(HostedGroup.latest(Signal.WAKE, offer)).isEqualTo(offer);
    }
}
