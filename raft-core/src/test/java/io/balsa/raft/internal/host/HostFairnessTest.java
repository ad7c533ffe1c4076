package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Groups that share one apply thread. */
final class HostFairnessTest {

    private static final byte[] FAST = {0};
    private static final byte[] SLOW = {1};

    @AutoClose
    private final Hosts hosts = new Hosts();

    private final CountDownLatch inBacklog = new CountDownLatch(1);
    private volatile boolean slow;

    @Test
    void aBacklogOfSlowCommandsDoesNotStarveAnotherGroup() throws InterruptedException {
        hosts.settings = builder -> builder.applyThreads(1).stateMachines(group -> this::apply);
        RaftHost host = hosts.start(1);
        host.create(1, List.of(Hosts.member(1))).join();
        host.create(2, List.of(Hosts.member(1))).join();
        RaftNode busy = hosts.leader(1);
        RaftNode other = hosts.leader(2);
        IntStream.range(0, 2000).mapToObj(i -> busy.propose(SLOW)).toList().forEach(CompletableFuture::join);
        long lastIndex = busy.status().appliedIndex();
        slow = true;
        RaftNode replaying = host.restart(1).join(); // loads the whole backlog at once
        assertThat(inBacklog.await(20, TimeUnit.SECONDS)).isTrue();

        CompletableFuture<Applied> command = other.propose(FAST);

        assertThat(command).succeedsWithin(Duration.ofSeconds(10));
        assertThat(replaying.status().appliedIndex()).isLessThan(lastIndex);
    }

    private byte[] apply(Command command) {
        if (slow && command.data()[0] == SLOW[0]) {
            inBacklog.countDown();
            try {
                var _ = hosts.unblocked.await(20, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                throw new AssertionError("a shared thread was interrupted", e);
            }
        }
        return FAST;
    }
}
