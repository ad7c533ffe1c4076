package io.balsa.raft.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.typed.FollowUp;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LinkBatchingTest {

    private final Link link = new Link(URI.create("http://node.invalid"));

    @Test
    void tenThousandGroupsShareTenBatchesAndLeaveNoState() {
        IntStream.range(0, 10_000).forEach(group -> enqueue(group, 1));

        List<Link.Flight> flights = Stream.generate(link::nextBatch).limit(10).toList();

        assertThat(flights.stream().mapToInt(flight -> flight.end().size()).sum())
                .isEqualTo(10_000);
        assertThat(link.isIdle()).isTrue();
    }

    @Test
    void aSmallBatchWaitsOnlyForItsOwnGroup() {
        enqueue(0, 10);
        Link.Flight large = link.nextBatch();

        enqueue(0, 1);
        enqueue(1, 1);

        assertThat(link.nextBatch().items).extracting(Item::group).containsExactly(1);
        large.end();
        assertThat(link.nextBatch().items).extracting(Item::group).containsExactly(0);
    }

    @Test
    void aLightFlowGetsASpareBatchWhileStalledFlowsHoldTheOthers() {
        for (int group = 1; group <= Link.MAX_BATCHES; group++) {
            enqueue(group, 1);
            link.nextBatch();
        }

        enqueue(1, 1);
        enqueue(99, 1000);
        enqueue(0, 1);

        assertThat(link.canSend()).isFalse();
        assertThat(link.nextSpareBatch(0)).isEmpty();
        assertThat(link.nextSpareBatch(1_000_000_000).orElseThrow().items)
                .extracting(Item::group)
                .containsExactly(0);
    }

    @Test
    void largeAnswersMakeBatchesSmallUntilTheAnswersShrink() {
        Target target = newTarget();
        enqueue(target, new Item(Item.Kind.LINEARIZABLE_READ, 0, 0, new byte[1]), 1000);

        IntStream.range(0, 100).forEach(i -> target.onAnswer(3 << 20));
        assertThat(link.nextBatch().items).hasSize(2);
        IntStream.range(0, 100).forEach(i -> target.onAnswer(8));
        assertThat(link.nextBatch().items).hasSize(998);
    }

    @Test
    void slowReadsWithLargeAnswersGetNoFurtherBatches() {
        Target target = newTarget();
        IntStream.range(0, 100).forEach(i -> target.onAnswer(3 << 20));
        enqueue(target, new Item(Item.Kind.LINEARIZABLE_READ, 0, 0, new byte[1]), 1000);

        assertThat(sendWhileNothingIsAnswered(() -> {})).isEqualTo(3);
    }

    @Test
    void slowReadsLeaveTheCommandsOfASlowGroupTheirFurtherBatches() {
        Item read = new Item(Item.Kind.LINEARIZABLE_READ, 0, 0, new byte[1]);

        assertThat(sendWhileNothingIsAnswered(() -> enqueue(newTarget(), read, 1)))
                .isEqualTo(8);
        assertThat(sendWhileNothingIsAnswered(() -> enqueue(0, 1))).isEqualTo(5);
    }

    /** Returns how many batches leave in a hundred ticks, each of which begins with the arrivals. */
    private int sendWhileNothingIsAnswered(Runnable arrivals) {
        int sent = 0;
        for (int tick = 0; tick < 100; tick++) {
            arrivals.run();
            link.ageFlows(1_000_000_000);
            for (; link.canSend(); sent++) {
                link.nextBatch();
            }
        }
        return sent;
    }

    @Test
    void loneCommandsWithFollowUpsHoldBackNoOtherCommandAndOnlyFourWait() {
        List<FollowUp> followUps = Stream.generate(this::newFollowUp).limit(5).toList();
        List<Link.Flight> flights = followUps.stream().map(this::send).toList();

        enqueue(0, 1);

        assertThat(link.canSend()).isTrue();
        assertThat(flights).extracting(flight -> flight.items.size()).containsExactly(2, 2, 2, 2, 1);
        assertThat(followUps.get(4).answer()).isCompletedWithValue(Optional.empty());
        link.nextBatch().end();
        assertThat(flights).allMatch(flight -> flight.end().size() == 1);
        assertThat(link.isIdle()).isTrue();
    }

    @Test
    void aFollowUpEndsWithoutAnAnswerIfItIsRefusedOrItsBatchEndsOrTheEndpointIsSilent() {
        List<FollowUp> followUps = Stream.generate(this::newFollowUp).limit(3).toList();
        List<Link.Flight> flights = followUps.stream().map(this::send).toList();

        flights.get(0).onFollowUpReply(Reply.of(1, Reply.Status.INVALID, "unknown session request version 0"));
        flights.get(1).end();
        link.endLateFollowUps(499_000_000);

        assertThat(followUps).extracting(each -> each.answer().isDone()).containsExactly(true, true, false);
        link.endLateFollowUps(500_000_000);
        assertThat(followUps).allSatisfy(each -> assertThat(each.answer()).isCompletedWithValue(Optional.empty()));
    }

    private FollowUp newFollowUp() {
        return new FollowUp(new byte[1], new byte[1]);
    }

    private Link.Flight send(FollowUp followUp) {
        Operation operation = new Operation(
                Item.session(0, new byte[8]), newTarget(), 0, new CompletableFuture<>(), result -> {}, failure -> {});
        operation.followUp = followUp;
        link.enqueue(operation);
        assertThat(link.canSend()).isTrue();
        Link.Flight flight = link.nextBatch();
        flight.addFollowUps();
        return flight;
    }

    private void enqueue(int group, int count) {
        enqueue(newTarget(), Item.session(group, new byte[8]), count);
    }

    private Target newTarget() {
        return new Target(link, new ClientSettings("shop", List.of(link.address), 1, 1, 1, 1, 1));
    }

    private void enqueue(Target target, Item item, int count) {
        for (int i = 0; i < count; i++) {
            link.enqueue(new Operation(item, target, 0, new CompletableFuture<>(), result -> {}, failure -> {}));
        }
    }
}
