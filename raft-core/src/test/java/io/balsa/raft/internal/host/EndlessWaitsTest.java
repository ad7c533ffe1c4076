package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.RaftHost;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.storage.MemoryHostStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Groups that wait for each other on a host's three apply threads. */
@Timeout(60)
final class EndlessWaitsTest {

    @AutoClose
    private final LocalNetwork network = new LocalNetwork(1);

    private RaftHost host;
    private final CompletableFuture<Void> mayCreateFourth = new CompletableFuture<>();
    private final List<Member> members = List.of(Member.of(1, "n1"));

    @BeforeEach
    void start() {
        host = RaftHost.builder()
                .cluster("c")
                .id(1)
                .applyThreads(3)
                .storage(new MemoryHostStorage())
                .transport(network.transport())
                .stateMachines(group -> {
                    if (group == 4) {
                        mayCreateFourth.join();
                    }
                    return Command::data;
                })
                .build();
        host.start();
        IntStream.rangeClosed(0, 3).forEach(group -> host.create(group, members).join());
    }

    @AfterEach
    void close() {
        host.close();
    }

    /** Once all parties are inside a query, the group's query waits for one of the target. */
    private CompletableFuture<String> waitFor(int group, int target, Phaser parties) {
        return host.group(group).read(ReadPolicy.LOCAL, () -> {
            parties.arriveAndAwaitAdvance();
            try {
                return host.group(target)
                        .read(ReadPolicy.LOCAL, () -> "answered")
                        .join();
            } catch (IllegalStateException e) {
                return "refused";
            }
        });
    }

    @Test
    void aGroupMayWaitForAnotherWhileAThreadIsFree() throws Exception {
        assertThat(waitFor(1, 2, new Phaser(1)).get()).isEqualTo("answered");
    }

    @Test
    void theLastFreeThreadMayNotWait() {
        Phaser all = new Phaser(3);
        var waits = List.of(waitFor(1, 0, all), waitFor(2, 0, all), waitFor(3, 0, all));
        assertThat(waits).extracting(wait -> wait.get()).containsExactlyInAnyOrder("answered", "answered", "refused");
    }

    @Test
    void twoGroupsMayNotWaitForEachOther() throws Exception {
        Phaser both = new Phaser(2);
        var first = waitFor(1, 2, both);
        var second = waitFor(2, 1, both);
        assertThat(List.of(first.get(), second.get())).containsExactlyInAnyOrder("answered", "refused");
    }

    /** Once all parties are inside a query, the group's query waits for the first answer of two targets. */
    private CompletableFuture<String> waitForEither(int group, int first, int second, Phaser parties) {
        return host.group(group).read(ReadPolicy.LOCAL, () -> {
            parties.arriveAndAwaitAdvance();
            try {
                return answerOf(first)
                        .applyToEither(answerOf(second), answer -> answer)
                        .join();
            } catch (IllegalStateException e) {
                return "refused";
            }
        });
    }

    private CompletableFuture<String> answerOf(int group) {
        return host.group(group).read(ReadPolicy.LOCAL, () -> "answered");
    }

    @Test
    void aGroupMayWaitForItselfOrAnother() throws Exception {
        assertThat(waitForEither(1, 1, 2, new Phaser(1)).get()).isEqualTo("answered");
        assertThat(waitForEither(1, 2, 1, new Phaser(1)).get()).isEqualTo("answered");
        assertThat(waitForEither(1, 1, 1, new Phaser(1)).get()).isEqualTo("refused");
    }

    @Test
    void aCycleThroughTheOnlyLiveSourceIsRefused() throws Exception {
        Phaser both = new Phaser(2);
        var first = waitForEither(1, 1, 2, both);
        var second = waitForEither(2, 1, 2, both);
        assertThat(List.of(first.get(), second.get())).containsExactlyInAnyOrder("answered", "refused");
    }

    @Test
    void aGroupMayWaitForOneThatHasAnotherSource() throws Exception {
        Phaser both = new Phaser(2);
        var first = waitForEither(1, 2, 3, both);
        var second = waitFor(2, 1, both);
        assertThat(List.of(first.get(), second.get())).containsOnly("answered");
    }

    @Test
    void aCreationsCallbackMayNotWaitForAnotherCreation() {
        var both = host.create(4, members)
                .thenApply(fourth -> host.create(5, members).join());
        mayCreateFourth.complete(null);
        assertThatThrownBy(both::get).hasMessageContaining("thenCompose");
    }
}
