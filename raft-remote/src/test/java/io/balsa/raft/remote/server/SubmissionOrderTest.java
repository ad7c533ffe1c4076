package io.balsa.raft.remote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.remote.protocol.Item;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The order in which a node gets the items of a batch. */
class SubmissionOrderTest {

    @Test
    void retriesGoBeforeNewerCommands() {
        assertThat(orderOf(command(0, 9), command(0, 3), command(0, 4))).containsExactly(1, 2, 0);
    }

    @Test
    void otherGroupsAndMalformedRequestsChangeNothing() {
        assertThat(orderOf(command(0, 9), command(1, 3), Item.session(1, new byte[1])))
                .containsExactly(0, 1, 2);
    }

    private static int[] orderOf(Item... items) {
        return IntStream.range(0, items.length)
                .map(SubmissionOrder.of(List.of(items)))
                .toArray();
    }

    private static Item command(int group, long sequence) {
        return Item.session(group, new SessionRequest.Command(1, sequence, 0, ByteBuffer.allocate(1)).encode());
    }
}
