package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.TimeoutNow;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Log time when an idle leader gives up its leadership. */
final class HandoverTimeTest {

    /** The last idle time entry is appended after 16 seconds, and the next would be after 32. */
    private static final Duration IDLE = Duration.ofSeconds(20);

    private static final Duration TICK = Duration.ofMillis(50);

    private final List<DistantDeadline> machines =
            List.of(new DistantDeadline(), new DistantDeadline(), new DistantDeadline());

    @AutoClose
    private final SteppedCluster cluster = new SteppedCluster(
            SteppedNode.voters(1, 2, 3),
            SteppedNode.config().transferToPreferred(true).build(),
            parts -> SteppedNode.replacing(parts, machine(parts.self().value()), parts.options()));

    private final long leader = cluster.awaitLeader();
    private final long follower = cluster.follower();

    @Test
    void aTransferLosesNoTime() {
        long now = idleWithDeadline();

        var _ = cluster.node(leader).transferLeadership();

        assertThat(successorsTime()).isEqualTo(now);
    }

    @Test
    void theLeadersRemovalLosesNoTime() {
        long now = idleWithDeadline();

        var _ = cluster.node(leader).membership().remove(leader);

        assertThat(successorsTime()).isEqualTo(now);
    }

    @Test
    void anAutomaticHandoverLosesNoTime() {
        long now = idleWithDeadline();

        var _ = cluster.node(leader).membership().setPriority(follower, 9);
        for (int i = 0; i < 1000 && cluster.node(leader).status().isLeader(); i++) {
            cluster.advance(TICK);
            now += TICK.toMillis();
        }

        assertThat(successorsTime()).isEqualTo(now);
    }

    @Test
    void aCloseWithoutATransferLosesNoTime() {
        long now = idleWithDeadline();

        cluster.stop(leader);
        cluster.awaitLeader();

        assertThat(successorsTime()).isEqualTo(now);
    }

    @Test
    void withoutADeadlineNothingIsRecorded() {
        cluster.advance(IDLE);

        var _ = cluster.node(leader).transferLeadership();

        assertThat(successorsTime()).isZero();
    }

    @Test
    void aClosingLeaderWaitsOnlyUntilTheCommit() {
        long now = idleWithDeadline();

        assertThat(finish()).isCompleted();
        assertThat(machine(leader).time()).isEqualTo(now);
    }

    @Test
    void aClosingLeaderGivesUpAfterTwoHeartbeats() {
        idleWithDeadline();
        cluster.loses = AppendEntries.class::isInstance;
        CompletableFuture<Void> finished = finish();
        assertThat(finished).isNotDone();

        cluster.advance(Duration.ofMillis(200));

        assertThat(finished).isCompleted();
    }

    @Test
    void aRefusedEntryDelaysNoClose() {
        idleWithDeadline();
        cluster.loses = TimeoutNow.class::isInstance;
        var _ = cluster.node(leader).transferLeadership();

        cluster.advance(Duration.ofMillis(200));

        assertThat(finish()).isCompleted();
    }

    /** Returns the log time that a command would get afterwards. */
    private long idleWithDeadline() {
        cluster.advance(Duration.ofSeconds(1));
        assertThat(cluster.propose(leader, "x")).isCompleted();
        long now = machine(leader).time() + IDLE.toMillis();
        cluster.advance(IDLE);
        assertThat(machine(leader).time()).isLessThan(now - 1000);
        return now;
    }

    private CompletableFuture<Void> finish() {
        CompletableFuture<Void> finished = cluster.server(leader).node.finishLogTime();
        cluster.settle();
        return finished;
    }

    private long successorsTime() {
        cluster.settle();
        long successor =
                cluster.node(follower).status().leader().orElseThrow().id().value();
        assertThat(successor).isNotEqualTo(leader);
        return machine(successor).time();
    }

    private DistantDeadline machine(long id) {
        return machines.get((int) id - 1);
    }
}
