package io.balsa.raft.transport.http.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.concurrency.Race;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.wire.FrameReader;
import io.balsa.raft.transport.http.wire.WireFrame;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A frame is identified by the size of its payload. */
@Tag("long")
class FrameRaceTest {
    static {
        // Lincheck simulates monitors, so the queue's assertion of Thread.holdsLock would always fail.
        FrameQueue.class.getClassLoader().setClassAssertionStatus(FrameQueue.class.getName(), false);
    }

    @Test
    void eachFrameIsPolledOnceAndInItsProducersOrder() {
        Race.explore(() -> {
            Link link = new Link(1000);

            return Race.of(link.offer(Lane.ENTRIES, 1, 2), link.offer(Lane.ENTRIES, 3), link::poll)
                    .then(() -> assertThat(link.pollRest())
                            .containsExactlyInAnyOrder(1, 2, 3)
                            .containsSubsequence(1, 2));
        });
    }

    @Test
    void aLaneThatIsClearedKeepsItsBoundAndAccountsForEachFrame() {
        Race.explore(() -> {
            Link link = new Link(WireFrame.OVERHEAD_BYTES + 3);
            Runnable clear = () -> link.dropped.addAndGet(link.queue.clear());

            return Race.of(link.offer(Lane.ENTRIES, 1, 2), link.offer(Lane.ENTRIES, 3), clear)
                    .then(() -> assertThat(link.pollRest()).hasSizeLessThan(2).hasSize(3 - link.dropped.get()));
        });
    }

    @Test
    void theNewestHeartbeatIsNeverLost() {
        Race.explore(() -> {
            Link link = new Link(1000);

            return Race.of(link.offer(Lane.HEARTBEAT, 1, 2), link::poll)
                    .then(() ->
                            assertThat(link.pollRest()).doesNotHaveDuplicates().endsWith(2));
        });
    }

    @Test
    void aFlushedFrameIsPublishedOnceThereIsDemand() {
        Race.explore(() -> {
            Link link = new Link(1000);

            return Race.of(link.send(1), link.send(2), () -> link.publisher.request(3))
                    .then(() -> assertThat(link.published()).containsExactlyInAnyOrder(1, 2));
        });
    }

    @Test
    void aStreamEndsOnceAndLeavesUnsentFramesToTheNext() {
        Race.explore(() -> {
            Link link = new Link(1000);
            link.publisher.request(2);

            return Race.of(link.send(1), link.publisher::endAfterCurrentFrame).then(() -> {
                assertThat(link.ends).isOne();
                assertThat(Stream.concat(link.published().stream(), link.pollRest().stream()))
                        .containsExactly(1);
            });
        });
    }

    /** A queue and its publisher, with this class in place of the HTTP client. */
    private static final class Link implements Flow.Subscriber<ByteBuffer>, FramePublisher.Listener {
        final FrameQueue queue;
        final FramePublisher publisher;
        final AtomicInteger dropped = new AtomicInteger();
        private final List<Frame> polled = new ArrayList<>();
        private final List<ByteBuffer> buffers = new ArrayList<>();
        int ends;

        Link(int maxBytes) {
            queue = new FrameQueue(Map.of(Lane.HEARTBEAT, maxBytes, Lane.ENTRIES, maxBytes));
            publisher = new FramePublisher(queue, new SendBuffers(true), new LinkCounters(), Runnable::run, this);
            publisher.subscribe(this);
        }

        Runnable offer(Lane lane, int... sizes) {
            Frame[] frames = IntStream.of(sizes)
                    .mapToObj(size -> new Frame(0, lane, List.of(ByteBuffer.allocate(size))))
                    .toArray(Frame[]::new);
            return () -> {
                for (Frame frame : frames) {
                    if (!queue.offer(frame)) {
                        dropped.incrementAndGet();
                    }
                }
            };
        }

        Runnable send(int size) {
            Runnable offer = offer(Lane.ENTRIES, size);
            return () -> {
                offer.run();
                publisher.flush();
            };
        }

        boolean poll() {
            synchronized (queue) {
                Frame frame = queue.poll();
                return frame != null && polled.add(frame);
            }
        }

        /** Empties the queue, and returns all frames that were ever polled. */
        List<Integer> pollRest() {
            while (queue.bytes() != 0) {
                assertThat(poll()).as("a frame for the queued bytes").isTrue();
            }
            assertThat(poll()).as("a frame that was not counted").isFalse();
            return polled.stream().map(Frame::sizeBytes).toList();
        }

        List<Integer> published() {
            ByteArrayOutputStream wire = new ByteArrayOutputStream();
            buffers.forEach(buffer -> wire.write(buffer.array(), buffer.arrayOffset(), buffer.limit()));
            FrameReader reader = new FrameReader(new ByteArrayInputStream(wire.toByteArray()), 1000);
            List<Integer> sizes = new ArrayList<>();
            try {
                for (WireFrame next = reader.next(); next != null; next = reader.next()) {
                    sizes.add(next.payload().length);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return sizes;
        }

        @Override
        public void onNext(ByteBuffer buffer) {
            assert ends == 0 : "no buffer follows the end of the stream";
            buffers.add(buffer);
        }

        @Override
        public void onComplete() {
            ends++;
        }

        @Override
        public void onError(Throwable error) {
            throw new AssertionError(error);
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {}

        @Override
        public void onOpen() {}

        @Override
        public void onClosed() {}
    }
}
