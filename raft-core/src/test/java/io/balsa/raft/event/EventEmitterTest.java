package io.balsa.raft.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.balsa.raft.cluster.NodeId;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("EventEmitterTest: An event listener")
@Timeout(60)
class EventEmitterTest {

    @AutoClose
    private final EventEmitter emitter = new EventEmitter(NodeId.of(1));

    private final List<RaftEvent> heard = new CopyOnWriteArrayList<>();

    private RaftEvent debug(long index) {
        return new EntryEvent.Committed(emitter.origin(), index, 1);
    }

    private RaftEvent leader(long id) {
        return new RoleEvent.LeaderChanged(emitter.origin(), Optional.empty(), Optional.of(NodeId.of(id)));
    }

    @Test
    @DisplayName("receives the events of its level, in order, until it unsubscribes")
    void hears() {
        Subscription subscription = emitter.subscribe(EventLevel.INFO, 10_000, heard::add);
        List<RaftEvent> told =
                IntStream.rangeClosed(1, 1000).mapToObj(this::leader).toList();

        told.forEach(event -> {
            emitter.emit(event);
            emitter.emit(debug(1));
        });
        subscription.close();
        emitter.emit(leader(7));

        assertThat(heard).isEqualTo(told);
        assertThat(subscription.dropped()).isZero();
        assertThat(emitter.emits(EventLevel.ERROR)).isFalse();
    }

    @Test
    @DisplayName("that is slow or fails does not affect other listeners")
    void isIsolated() {
        CountDownLatch stuck = new CountDownLatch(1);
        emitter.subscribe(EventLevel.INFO, 10, event -> {
            try {
                stuck.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        emitter.subscribe(EventLevel.INFO, 10, event -> {
            throw new IllegalStateException("broken");
        });
        emitter.subscribe(EventLevel.INFO, 10_000, heard::add);

        IntStream.rangeClosed(1, 1000).forEach(i -> emitter.emit(leader(i)));

        await().until(() -> heard.size() == 1000);
        stuck.countDown();
    }

    @Test
    @DisplayName("that is slow loses other events before any leadership event")
    void hearsWhoLeads() {
        CountDownLatch stuck = new CountDownLatch(1);
        Subscription subscription = emitter.subscribe(EventLevel.DEBUG, 100, event -> {
            try {
                stuck.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            heard.add(event);
        });
        List<RaftEvent> leaders = new ArrayList<>();

        for (int i = 1; i <= 90; i++) {
            RaftEvent event = leader(i);
            leaders.add(event);
            emitter.emit(event);
            IntStream.range(0, 10).forEach(entry -> emitter.emit(debug(entry)));
        }
        stuck.countDown();
        subscription.close();

        assertThat(heard.stream().filter(RoleEvent.class::isInstance)).isEqualTo(leaders);
        assertThat(subscription.dropped()).isGreaterThan(700);
    }

    @Test
    @DisplayName("causes no allocation for events below its level")
    void costsNothingIfUnwanted() {
        emitter.subscribe(EventLevel.WARN, 10, heard::add);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long self = Thread.currentThread().threadId();
        long least = Long.MAX_VALUE;

        for (int round = 0; round < 20; round++) {
            long before = threads.getThreadAllocatedBytes(self);
            for (int i = 0; i < 10_000; i++) {
                if (emitter.emits(EventType.LOG_ENTRY_COMMITTED)) {
                    emitter.emit(debug(i));
                }
            }
            least = Math.min(least, threads.getThreadAllocatedBytes(self) - before);
        }

        assertThat(least).isZero();
    }

    @Test
    @DisplayName("can change its level while events are emitted")
    void wantsAnotherLevel() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        LeveledLogger logger = EventLoggers.lines(EventLevel.INFO, EventFormat.text(), out);
        emitter.add(logger);
        assertThat(emitter.emits(EventLevel.DEBUG)).isFalse();

        logger.level(EventLevel.DEBUG);
        await().until(() -> emitter.emits(EventLevel.DEBUG));
        emitter.emit(debug(7));
        await().until(() -> out.toString(StandardCharsets.UTF_8).contains("index=7"));

        logger.level(EventLevel.OFF);
        emitter.emit(leader(7));
        await().until(() -> !emitter.emits(EventLevel.ERROR));
        emitter.close();
        assertThat(out.toString(StandardCharsets.UTF_8).lines()).hasSize(1);
    }

    @Test
    @DisplayName("skips already queued events as soon as its level is raised")
    void wantsLessAtOnce() {
        CountDownLatch stuck = new CountDownLatch(1);
        LeveledLogger logger = EventLoggers.multi(new EventLogger() {
            @Override
            public EventLevel level() {
                return EventLevel.DEBUG;
            }

            @Override
            public void log(RaftEvent event) {
                try {
                    stuck.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
                heard.add(event);
            }
        });
        emitter.add(logger);
        IntStream.range(0, 1000).forEach(i -> emitter.emit(debug(i)));
        RaftEvent leader = leader(7);
        emitter.emit(leader);

        logger.level(EventLevel.INFO);
        stuck.countDown();

        await().until(() -> heard.contains(leader));
        assertThat(heard).hasSizeLessThanOrEqualTo(2); // one may have been on its way
    }

    @Test
    @DisplayName("can log the source line that emitted an event")
    void learnsTheSource() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        emitter.add(new LineLogger(EventLevel.INFO, EventFormat.text(), new StreamLines(out), true));

        emitter.emitCustom("deployed", Map.of("version", 7L));
        emitter.close();

        assertThat(out.toString(StandardCharsets.UTF_8)).contains("deployed version=7 source=EventEmitterTest.java:");
    }

    @Test
    @DisplayName("is refused after the emitter has closed, or with a capacity of 0")
    void comesTooLate() {
        emitter.close();

        assertThatThrownBy(() -> emitter.subscribe(EventLevel.INFO, 1, heard::add))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> new EventEmitter(NodeId.of(1)).subscribe(EventLevel.INFO, 0, heard::add))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    @DisplayName("receives leadership events with the largest possible capacity")
    void largestCapacity() {
        List<RaftEvent> received = new CopyOnWriteArrayList<>();
        emitter.subscribe(EventLevel.INFO, Integer.MAX_VALUE, received::add);
        RaftEvent event = leader(2);

        emitter.emit(event);

        await().untilAsserted(() -> assertThat(received).containsExactly(event));
    }
}
