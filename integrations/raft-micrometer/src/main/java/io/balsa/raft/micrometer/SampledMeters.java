package io.balsa.raft.micrometer;

import io.balsa.raft.micrometer.Sample.Series;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** Meters that share one sample, which a read renews when it is too old. Thread-safe. */
final class SampledMeters {

    private final Supplier<Sample> source;
    private final long maxAgeNanos;
    private final Tags tags;
    private final ReentrantLock lock = new ReentrantLock();
    // Guarded by lock.
    private final IdentityHashMap<MeterRegistry, Map<Series, Meter>> meters = new IdentityHashMap<>();
    private volatile Sample sample;

    SampledMeters(Supplier<Sample> source, Duration maxAge, Iterable<Tag> tags) {
        this.source = source;
        this.maxAgeNanos = maxAge.toNanos();
        this.tags = Tags.of(tags);
        this.sample = source.get();
    }

    void bindTo(MeterRegistry registry) {
        lock.lock();
        try {
            meters.putIfAbsent(Objects.requireNonNull(registry, "registry"), new HashMap<>());
            refresh();
        } finally {
            lock.unlock();
        }
    }

    void refresh() {
        lock.lock();
        try {
            sample = source.get();
            meters.forEach((registry, known) -> {
                known.keySet().stream()
                        .filter(sample::isOfRemovedPeer)
                        .toList()
                        .forEach(series -> registry.remove(Objects.requireNonNull(known.remove(series))));
                for (Series series : sample.series()) {
                    known.computeIfAbsent(series, added -> register(added, registry));
                }
            });
        } finally {
            lock.unlock();
        }
    }

    void close() {
        lock.lock();
        try {
            meters.forEach((registry, known) -> known.values().forEach(registry::remove));
            meters.clear();
        } finally {
            lock.unlock();
        }
    }

    private Meter register(Series series, MeterRegistry registry) {
        Tags all = tags;
        for (Map.Entry<String, String> label : series.labels().entrySet()) {
            all = all.and(label.getKey(), label.getValue());
        }
        // A meter holds its series weakly but its function strongly, and through it this binder and the series.
        return switch (series.kind()) {
            case COUNTER ->
                FunctionCounter.builder(series.name(), series, this::value)
                        .description(series.help())
                        .tags(all)
                        .register(registry);
            case GAUGE ->
                Gauge.builder(series.name(), series, this::value)
                        .description(series.help())
                        .tags(all)
                        .register(registry);
        };
    }

    /** Never waits or recurses: a registry may read a meter while it registers one, under its own lock. */
    private double value(Series series) {
        if (sample.ageNanos() > maxAgeNanos && !lock.isHeldByCurrentThread() && lock.tryLock()) {
            try {
                refresh();
            } finally {
                lock.unlock();
            }
        }
        return sample.value(series);
    }
}
