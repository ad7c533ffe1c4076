package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.SilentTransport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("BundlerTest: A bundler with several stripes")
final class BundlerTest {

    private static final NodeId PEER = NodeId.of(2);
    private static final int STRIPES = 3;
    private static final int GROUPS = 8;
    private static final int FRAMES = 500;

    private final Link link = new Link();
    private final Bundler bundler = new Bundler(link, 64 << 20, Integer.MAX_VALUE, STRIPES);

    @Test
    void keepsTheOrderOfEachGroupsFramesAndSignals() {
        inAThreadPerGroup((group, number, size) -> {
            if (number % 3 == 0) {
                bundler.sendRecord(PEER, Bundler.SIGNAL, group, body(number, Integer.BYTES));
            } else {
                bundler.send(PEER, group, frame(number % 3 == 1 ? Lane.URGENT : Lane.HEARTBEAT, number, size));
            }
        });

        bundler.flush();

        assertAllArrivedInOrder();
    }

    @Test
    void keepsTheOrderOfEachGroupsEntriesOnACongestedLink() {
        link.capacity = 5;
        inAThreadPerGroup((group, number, size) -> bundler.send(PEER, group, frame(Lane.ENTRIES, number, size)));
        assertThat(link.received.values().stream().mapToInt(List::size).sum()).isLessThan(GROUPS * FRAMES);

        link.capacity = Integer.MAX_VALUE;
        bundler.flush();

        assertAllArrivedInOrder();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, STRIPES - 1})
    void letsEachStripeRefillACongestedLinkInTurn(int flushesWithoutCapacity) {
        link.capacity = 0;
        for (int number = 0; number < 10 * STRIPES; number++) {
            bundler.send(PEER, number % STRIPES, frame(Lane.ENTRIES, number, bundler.maxRecordBytes() + 1));
        }

        for (int i = 0; i < STRIPES; i++) {
            link.capacity = 1;
            bundler.flush();
            link.capacity = 0;
            IntStream.range(0, flushesWithoutCapacity).forEach(_ -> bundler.flush());
        }

        assertThat(link.received).isEqualTo(Map.of(0, List.of(0), 1, List.of(1), 2, List.of(2)));
    }

    private interface Send {
        void send(int group, int number, int size);
    }

    /** Some frames are too large for a bundle, and each thread also flushes the other threads' stripes. */
    private void inAThreadPerGroup(Send action) {
        IntStream.range(0, GROUPS)
                .mapToObj(group ->
                        CompletableFuture.runAsync(() -> sendAll(group, action), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void sendAll(int group, Send action) {
        SplittableRandom random = new SplittableRandom(group);
        for (int number = 0; number < FRAMES; number++) {
            action.send(group, number, random.nextInt(20) == 0 ? bundler.maxRecordBytes() + 1 : Integer.BYTES);
            if (random.nextInt(10) == 0) {
                bundler.flush();
            }
        }
    }

    private void assertAllArrivedInOrder() {
        List<Integer> numbers = IntStream.range(0, FRAMES).boxed().toList();
        assertThat(link.received.values()).hasSize(GROUPS).allMatch(numbers::equals);
        assertThat(link.unflushed).isFalse();
    }

    private static Frame frame(Lane lane, int number, int size) {
        return new Frame(0, lane, List.of(body(number, size)));
    }

    private static ByteBuffer body(int number, int size) {
        return ByteBuffer.allocate(size).putInt(0, number);
    }

    /** Unpacks what is sent, and reports congestion once it has taken {@code capacity} frames. */
    private static final class Link extends SilentTransport {

        private final Map<Integer, List<Integer>> received = new TreeMap<>();
        private int capacity = Integer.MAX_VALUE;
        private boolean unflushed;

        @Override
        public synchronized void send(NodeId to, Frame frame) {
            capacity--;
            unflushed = true;
            if (frame.group() == Bundler.GROUP) {
                Bundler.read(frame.joined(), (type, group, body) -> receive(group, body));
            } else {
                receive(frame.group(), frame.joined());
            }
        }

        private void receive(int group, ByteBuffer body) {
            received.computeIfAbsent(group, any -> new ArrayList<>()).add(body.getInt());
        }

        @Override
        public synchronized long queuedBytes(NodeId to, Lane lane) {
            return capacity > 0 ? 0 : Long.MAX_VALUE;
        }

        @Override
        public synchronized void flush() {
            unflushed = false;
        }
    }
}
