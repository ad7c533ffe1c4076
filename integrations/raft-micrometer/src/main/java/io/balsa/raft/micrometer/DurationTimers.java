package io.balsa.raft.micrometer;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.shared.access.Durations;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.Profile;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latency histograms of a node or a host in one registry. The agents only queue their durations, and a {@link DurationRecorder} records
 * them, because a registry may block or throw (ADR 168). Thread-safe.
 */
final class DurationTimers implements Durations.Listener {

    /** A node's or a host's durations, and the start of their names. Another implementation of either interface has none. */
    record Origin(String prefix, Optional<Durations> durations) {

        static Origin of(RaftNode node) {
            return new Origin("raft_", NodeAccess.of(node).profile().map(Profile::durations));
        }

        static Origin of(RaftHost host) {
            return new Origin("raft_host_", Profile.of(host).map(Profile::durations));
        }
    }

    private static final Duration[] BUCKETS = DoubleStream.of(
                    0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000, 60_000)
            .mapToObj(millis -> Duration.ofNanos(Math.round(millis * 1e6)))
            .toArray(Duration[]::new);

    private static final Logger LOG = LoggerFactory.getLogger(DurationTimers.class);

    private final Origin origin;
    private final MeterRegistry registry;
    private volatile Map<Durations.Kind, Timer> timers = Map.of();
    private volatile @Nullable DurationRecorder recorder; // null unless there are timers to record into

    DurationTimers(Origin origin, MeterRegistry registry) {
        this.origin = origin;
        this.registry = registry;
    }

    /** Registers the timers, and starts to record. Called once. */
    void open(Tags tags) {
        origin.durations().ifPresent(durations -> {
            Map<Durations.Kind, Timer> own = register(tags);
            synchronized (durations) {
                for (Durations.Listener listener : durations.listeners()) {
                    if (listener instanceof DurationTimers other) { // another binder may have got the same timers
                        own.values().removeIf(other::recordsInto);
                    }
                }
                timers = own;
                if (!own.isEmpty()) {
                    recorder = DurationRecorder.acquire(registry);
                    durations.add(this);
                }
            }
        });
    }

    private Map<Durations.Kind, Timer> register(Tags tags) {
        List<Meter.Id> existing = new ArrayList<>();
        registry.forEachMeter(meter -> {
            if (meter.getId().getName().contains("duration")) {
                existing.add(meter.getId());
            }
        });
        Map<Durations.Kind, Timer> registered = new EnumMap<>(Durations.Kind.class);
        for (Durations.Kind kind : Durations.Kind.values()) {
            String name =
                    origin.prefix() + kind.name().toLowerCase(Locale.ROOT) + "_duration"; // a registry adds its unit
            Optional<Meter.Id> foreign = existing.stream()
                    .filter(id -> !helpOf(kind).equals(id.getDescription()) && collides(id.getName(), name))
                    .findFirst();
            if (foreign.isPresent()) {
                LOG.warn(
                        "Not publishing the histogram {}, because the registry already has a meter {}; rename that meter",
                        name,
                        foreign.get().getName());
            } else {
                registered.put(
                        kind,
                        Timer.builder(name)
                                .description(helpOf(kind))
                                .tags(tags)
                                .serviceLevelObjectives(BUCKETS)
                                .register(registry));
            }
        }
        return registered;
    }

    /** Whether Prometheus gives both the same name. */
    private static boolean collides(String other, String name) {
        String exported = other.replace('.', '_').replace('-', '_');
        return exported.equals(name) || exported.equals(name + "_seconds");
    }

    @SuppressWarnings("ReferenceEquality") // timers with one id are equal, even in different registries
    private boolean recordsInto(Timer timer) {
        return timers.values().stream().anyMatch(own -> own == timer);
    }

    private static String helpOf(Durations.Kind kind) {
        return switch (kind) {
            case COMMIT -> "Time from append to commit, for each batch";
            case APPLY -> "Time from append to apply, for each batch";
            case SYNC -> "Time until a log write is durable";
            case READ -> "Time until a linearizable or lease read is served or fails";
            case SNAPSHOT -> "Time to take a snapshot";
        };
    }

    @Override
    public void onDuration(Durations.Kind kind, long nanos) {
        Timer timer = timers.get(kind);
        DurationRecorder current = recorder;
        if (timer != null && current != null) {
            current.offer(timer, nanos);
        }
    }

    /** Records the queued durations on this thread. */
    void flush() {
        DurationRecorder current = recorder;
        if (current != null) {
            current.flush();
        }
    }

    /** Stops recording, and removes the timers. Does not wait for the thread, which the registry may be blocking. */
    void close() {
        origin.durations().ifPresent(durations -> durations.remove(this));
        DurationRecorder current = recorder;
        if (current != null) {
            recorder = null;
            current.release();
        }
        timers.values().forEach(registry::remove);
    }
}
