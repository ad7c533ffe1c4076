package io.balsa.raft.remote.client;

import static io.balsa.raft.remote.client.SlowGroup.PER_SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.Outcome;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.shared.access.Completion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of a group that cannot keep up, on virtual time. */
class OverloadTest {

    private final SlowGroup group = new SlowGroup();
    private final List<Integer> acknowledged = new ArrayList<>();
    private final List<Integer> notApplied = new ArrayList<>();
    private int proposed;

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"1, 120", "1, 200", "1, 1000", "4, 200", "4, 1000", "32, 200", "32, 1000"})
    void mostOfTheCapacityIsAcknowledgedInTime(int clients, int perSecond) {
        offer(connect(clients, 3000), perSecond, 30);
        group.time.pass(20_000);
        acknowledged.clear();

        group.time.pass(10_000);

        assertThat(acknowledged.size()).isGreaterThan(9 * PER_SECOND);
    }

    @Test
    void latencyIsNormalFiveSecondsAfterABurst() {
        List<ClientCore> clients = connect(4, 3000);
        offer(clients, 10 * PER_SECOND, 10);
        group.time.pass(15_000);

        CompletableFuture<Applied> next = propose(clients.get(0));
        group.time.pass(20);

        assertThat(next).isCompleted();
    }

    @Test
    void outcomesAreTruthful() {
        offer(connect(4, 3000), 2 * PER_SECOND, 6);

        group.time.pass(12_000);

        assertThat(group.applied)
                .doesNotHaveDuplicates()
                .containsAll(acknowledged)
                .doesNotContainAnyElementsOf(notApplied);
    }

    @Test
    void aBulkLoadThatFitsItsTimeoutSucceedsWithFewRefusals() {
        ClientCore client = group.client(30_000);

        load(client, 29 * PER_SECOND);
        group.time.pass(30_000);

        assertThat(acknowledged.size()).isEqualTo(proposed);
        assertThat(group.refusals).isLessThan(2 * proposed);
    }

    @Test
    @Tag("long")
    void aLightClientIsServedBesideHeavyOnes() {
        offer(connect(4, 3000), 10 * PER_SECOND, 20);
        ClientCore light = group.client(3000);

        while (group.time.nowMillis() < 20_000) {
            CompletableFuture<Applied> command = propose(light);
            group.time.finish(command);

            assertThat(command).isCompleted();
        }
    }

    @Test
    void aCommandThatIsAlwaysRefusedTimesOutWithTheReason() {
        group.maxQueued = 0;

        CompletableFuture<Throwable> failure = propose(group.client(3000)).handle((applied, cause) -> cause);
        group.time.finish(failure);

        assertThat(failure.join())
                .isInstanceOf(ProposalRefusedException.class)
                .hasMessageContaining("the group is overloaded");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 75, Integer.MAX_VALUE})
    void aRenewalOvertakesTheClientsBacklog(int maxQueued) {
        group.maxQueued = maxQueued;
        ClientCore client = group.client(30_000);

        for (int more : List.of(50, 2000, 15_000)) {
            load(client, more);
            group.time.pass(100);
            CompletableFuture<Applied> renewal = client.proposeRenewal(0, encode(-1), Completion.ON_EXECUTOR);
            group.time.pass(10);

            assertThat(renewal).isCompleted();
        }
    }

    private List<ClientCore> connect(int clients, int timeoutMillis) {
        return Stream.generate(() -> group.client(timeoutMillis)).limit(clients).toList();
    }

    private void offer(List<ClientCore> clients, int perSecond, int seconds) {
        Random random = new Random(1);
        for (int i = 0; i < perSecond * seconds; i++) {
            group.time.in(random.nextInt(seconds * 1000), () -> load(clients.get(random.nextInt(clients.size())), 1));
        }
    }

    private void load(ClientCore client, int commands) {
        for (int i = 0; i < commands; i++) {
            var _ = propose(client);
        }
    }

    private CompletableFuture<Applied> propose(ClientCore client) {
        int number = proposed++;
        CompletableFuture<Applied> result = client.propose(0, encode(number), Completion.ON_EXECUTOR);
        var _ = result.handle((applied, failure) -> failure == null
                ? acknowledged.add(number)
                : ((RaftException) failure).outcome() == Outcome.NOT_APPLIED && notApplied.add(number));
        return result;
    }

    private static byte[] encode(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
