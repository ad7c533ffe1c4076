package io.balsa.raft.remote.client;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.remote.client.ScriptedEndpoints.Behaviour;
import io.balsa.raft.remote.protocol.Item;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnusedTargetsTest {

    private final ScriptedEndpoints endpoints = new ScriptedEndpoints(Behaviour.LACKS_GROUP, Behaviour.PROMPT);
    private final ClientCore client = endpoints.client(1000);

    @Test
    void theClientForgetsTheEndpointOnlyOfAGroupThatItNoLongerUses() {
        assertThat(receiversOfRead(1)).containsExactly(0, 1);
        assertThat(receiversOfRead(2)).containsExactly(0, 1);

        for (int i = 0; i < 5; i++) {
            endpoints.pass((int) NANOSECONDS.toMillis(Delivery.UNUSED_TARGET_NANOS) / 2);
            assertThat(receiversOfRead(1)).containsExactly(1);
        }

        assertThat(receiversOfRead(2)).containsExactly(0, 1);
    }

    private List<Integer> receiversOfRead(int group) {
        endpoints.receivers.clear();
        endpoints.finish(client.send(new Item(Item.Kind.LOCAL_READ, group, 0, new byte[1]), Completion.ON_EXECUTOR));
        return endpoints.receivers;
    }
}
