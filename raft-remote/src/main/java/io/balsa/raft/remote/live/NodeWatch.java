package io.balsa.raft.remote.live;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.ElectionEvent;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.RaftEvent;
import io.balsa.raft.event.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Publishes a node's events, and its status ten times a second. Per-entry and per-message events are costly, so they
 * are enabled only while a browser is connected, and briefly after that and after startup.
 */
public final class NodeWatch implements AutoCloseable {

    private static final Duration LOOK_EVERY = Duration.ofMillis(100);
    private static final Duration DETAILS_GO_ON = Duration.ofSeconds(20);
    private static final int ROOM_FOR_EVENTS = 1000;
    private static final int ROOM_FOR_DETAILS = 20_000;

    private final RaftNode node;
    private final LiveStream stream;
    private final String name;
    private final Subscription events;
    private final ScheduledExecutorService timer;
    private Optional<Details> details = Optional.empty(); // this field and the next: timer thread only
    private long watchedNanos = System.nanoTime();

    private record Details(Traffic traffic, Subscription subscription) {}

    private NodeWatch(RaftNode node, LiveStream stream) {
        this.node = node;
        this.stream = stream;
        this.name = nameOf(node.identity().node());
        this.events = node.events().subscribe(EventLevel.INFO, ROOM_FOR_EVENTS, this::tell);
        this.timer = Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "raft-live-node"));
    }

    /** Begins to watch this node, which need not have started yet. */
    public static NodeWatch start(RaftNode node, LiveStream stream) {
        NodeWatch watch = new NodeWatch(node, stream);
        // All servers sample at the same wall-clock times, so that the page can compare their logs.
        long period = LOOK_EVERY.toMillis();
        long delay = period - System.currentTimeMillis() % period;
        var _ = watch.timer.scheduleAtFixedRate(watch::look, delay, period, TimeUnit.MILLISECONDS);
        return watch;
    }

    /** The name of this node's state in the stream. */
    public static String nameOf(NodeId node) {
        return "node " + node.value();
    }

    /** The time as the page gets it: milliseconds since 1970, with fractions. */
    public static double millis(Instant time) {
        return time.getEpochSecond() * 1e3 + time.getNano() / 1e6;
    }

    private void look() {
        if (stream.isWatched()) {
            watchedNanos = System.nanoTime();
        } else {
            stream.forget(name);
        }
        boolean isDue = System.nanoTime() - watchedNanos < DETAILS_GO_ON.toNanos();
        if (isDue && details.isEmpty()) {
            details = Optional.of(beginDetails());
        } else if (!isDue) {
            endDetails();
        }
        if (stream.isWatched()) {
            details.ifPresent(now -> stream.show(name, state(now.traffic())));
        }
    }

    private Details beginDetails() {
        Traffic traffic = new Traffic();
        Subscription subscription = node.events().subscribe(EventLevel.DEBUG, ROOM_FOR_DETAILS, event -> {
            traffic.accept(event);
            if (event instanceof ElectionEvent && event.level() == EventLevel.DEBUG) {
                tell(event); // votes, which are rare enough
            }
        });
        return new Details(traffic, subscription);
    }

    private Map<String, Object> state(Traffic traffic) {
        RaftStatus status = node.status();
        RaftHealth health = node.health();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("type", "node");
        json.put("id", status.identity().node().value());
        json.put("source", "self");
        json.put("live", health.live());
        json.put("time", millis(Instant.now()));
        json.put("role", status.role().name().toLowerCase(Locale.ROOT));
        json.put("term", status.term());
        json.put("leader", status.leader().map(leader -> leader.id().value()).orElse(0L));
        json.put("commit", status.commitIndex());
        json.put("applied", status.appliedIndex());
        json.put("last", status.lastIndex());
        json.put(
                "members",
                status.membership().members().keySet().stream()
                        .map(NodeId::value)
                        .toList());
        json.put(
                "problems",
                health.problems().stream().map(problem -> problem.sentence()).toList());
        json.putAll(traffic.take());
        return json;
    }

    private void tell(RaftEvent event) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("type", "event");
        json.put("node", event.nodeId().value());
        json.put("name", event.name());
        json.put("level", event.level().name().toLowerCase(Locale.ROOT));
        json.put("time", millis(event.timestamp()));
        json.put("fields", event.fields());
        stream.tell(json);
    }

    private void endDetails() {
        details.ifPresent(old -> old.subscription().close());
        details = Optional.empty();
    }

    /** Ends before the node does. */
    @Override
    public void close() {
        timer.shutdownNow();
        try {
            if (timer.awaitTermination(1, TimeUnit.SECONDS)) {
                endDetails();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        events.close();
    }
}
