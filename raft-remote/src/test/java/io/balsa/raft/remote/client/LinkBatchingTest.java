package io.balsa.raft.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.protocol.Item;
import java.net.URI;
import java.util.List;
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

    private void enqueue(int group, int count) {
        Target target = new Target(link, new ClientSettings("shop", List.of(link.address), 1, 1, 1, 1, 1));
        for (int i = 0; i < count; i++) {
            link.enqueue(new Operation(
                    Item.session(group, new byte[8]),
                    target,
                    0,
                    new CompletableFuture<>(),
                    result -> {},
                    failure -> {}));
        }
    }
}
