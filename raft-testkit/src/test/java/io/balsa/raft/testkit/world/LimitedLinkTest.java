package io.balsa.raft.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A large frame takes one second. A socket buffer holds two of them, and so does a lane's queue. */
final class LimitedLinkTest {

    private static final Bandwidth CURRENT = new Bandwidth(1000, 0, 2000, 2000, true);
    private static final Bandwidth EARLIER_RELEASE = new Bandwidth(1000, 0, 2000, 2000, false);

    private final World world = new World(new Draws(1), Optional.empty());
    private final List<String> departed = new ArrayList<>();
    private LimitedLink link = new LimitedLink(world, new Draws(2), CURRENT);

    @Test
    void streamsShareTheRate() {
        offer(Lane.ENTRIES, "a");
        offer(Lane.BULK, "b");

        runToEnd();

        assertThat(world.nowNanos()).isEqualTo(2_000_000_000L);
    }

    @Test
    void theSenderDoesNotSeeTheSocketBuffer() {
        offer(Lane.ENTRIES, "a", "b", "c");

        assertThat(link.queuedBytes(Lane.ENTRIES)).isEqualTo(1000);
    }

    @Test
    void aFullLaneDropsTheNewestFrame() {
        offer(Lane.ENTRIES, "a", "b", "c", "d", "e");

        runToEnd();

        assertThat(departed).containsExactly("a", "b", "c", "d");
    }

    @Test
    void theControlStreamOvertakesTheSocketBuffer() {
        offer(Lane.ENTRIES, "a", "b");
        offer(Lane.HEARTBEAT, "heartbeat");

        runToEnd();

        assertThat(departed).containsExactly("heartbeat", "a", "b");
    }

    @Test
    void withoutAControlStreamTheNewestHeartbeatOvertakesOnlyTheQueue() {
        link = new LimitedLink(world, new Draws(2), EARLIER_RELEASE);
        offer(Lane.ENTRIES, "a", "b", "c");
        offer(Lane.HEARTBEAT, "older", "newer");

        runToEnd();

        assertThat(departed).containsExactly("a", "b", "newer", "c");
    }

    @Test
    void onlyTheSocketBufferOutlivesTheProcess() {
        offer(Lane.ENTRIES, "a", "b", "c");

        link.clearQueues();
        runToEnd();

        assertThat(departed).containsExactly("a", "b");
    }

    private void offer(Lane lane, String... names) {
        for (String name : names) {
            ByteBuffer payload = ByteBuffer.allocate(lane == Lane.HEARTBEAT ? 10 : 980);
            link.offer(new Frame(0, lane, List.of(payload)), () -> departed.add(name));
        }
    }

    private void runToEnd() {
        while (world.isDueBy(Long.MAX_VALUE)) {
            world.step();
        }
    }
}
