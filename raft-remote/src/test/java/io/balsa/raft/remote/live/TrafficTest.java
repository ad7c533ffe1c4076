package io.balsa.raft.remote.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.EntryEvent;
import io.balsa.raft.event.LogEvent;
import io.balsa.raft.event.MessageEvent;
import io.balsa.raft.event.Origin;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("TrafficTest: The traffic of a node")
class TrafficTest {

    private final Origin origin = Origin.now(NodeId.of(1));
    private final Traffic traffic = new Traffic();

    @Test
    @DisplayName("is counted by peer and kind, from one sample to the next")
    void messages() {
        for (int i = 0; i < 3; i++) {
            traffic.accept(new MessageEvent.Sending(origin, "Heartbeat", NodeId.of(2), 1));
        }
        traffic.accept(new MessageEvent.Received(origin, "HeartbeatReply", NodeId.of(2), 1));
        traffic.accept(new LogEvent.Committed(origin, 5, 1, Duration.ofMillis(7)));

        assertThat(traffic.take())
                .containsEntry("sent", List.of(Map.of("peer", 2L, "kind", "Heartbeat", "count", 3L)))
                .containsEntry("received", List.of(Map.of("peer", 2L, "kind", "HeartbeatReply", "count", 1L)))
                .containsEntry("commitMillis", List.of(7.0));
        assertThat(traffic.take()).containsEntry("sent", List.of()).containsEntry("commitMillis", List.of());
    }

    @Test
    @DisplayName("has the terms of the entries, and forgets those that a new leader replaced")
    void terms() {
        received(4, 1);
        received(5, 1);
        received(6, 3);
        received(7, 3);
        assertThat(traffic.take()).containsEntry("terms", List.of(List.of(4L, 1L), List.of(6L, 3L)));

        received(6, 2); // a leader of term 4 has this one from term 2
        received(7, 4);
        assertThat(traffic.take()).containsEntry("terms", List.of(List.of(4L, 1L), List.of(6L, 2L), List.of(7L, 4L)));
    }

    private void received(long index, long term) {
        traffic.accept(new EntryEvent.Received(origin, index, term, 10));
    }
}
