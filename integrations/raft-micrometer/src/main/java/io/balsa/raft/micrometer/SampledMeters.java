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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** The meters of a node or a host. Its counters and gauges share one sample, which a read renews when it is too old. Thread-safe. */
final class SampledMeters {

    /** The meters in one registry. */
    private record Binding(DurationTimers timers, Map<Series, Meter> sampled) {}

    private final Supplier<Sample> source;
    private final DurationTimers.Origin durations;
    private final long maxAgeNanos;
    private final Tags tags;
    private final ReentrantLock lock = new ReentrantLock();
    private final IdentityHashMap<MeterRegistry, Binding> bindings = new IdentityHashMap<>(); // guarded by lock
    private volatile Sample sample;

    SampledMeters(Supplier<Sample> source, DurationTimers.Origin durations, Duration maxAge, Iterable<Tag> tags) {
        this.source = source;
        this.durations = durations;
        this.maxAgeNanos = maxAge.toNanos();
        this.tags = Tags.of(tags);
        this.sample = source.get();
    }

    void bindTo(MeterRegistry registry) {
        lock.lock();
        try {
            if (!bindings.containsKey(Objects.requireNonNull(registry, "registry"))) {
                Binding binding = new Binding(new DurationTimers(durations, registry), new HashMap<>());
                bindings.put(registry, binding);
                binding.timers().open(tags);
            }
            resample();
        } finally {
            lock.unlock();
        }
    }

    /** Also records the queued durations, but outside the lock, because the registry may block. */
    void refresh() {
        List<Binding> current;
        lock.lock();
        try {
            resample();
            current = List.copyOf(bindings.values());
        } finally {
            lock.unlock();
        }
        current.forEach(binding -> binding.timers().flush());
    }

    /** The caller holds the lock. */
    private void resample() {
        sample = source.get();
        bindings.forEach((registry, binding) -> {
            Map<Series, Meter> known = binding.sampled();
            known.keySet().stream()
                    .filter(series -> !sample.series().contains(series))
                    .toList()
                    .forEach(series -> registry.remove(Objects.requireNonNull(known.remove(series))));
            for (Series series : sample.series()) {
                known.computeIfAbsent(series, added -> register(added, registry));
            }
        });
    }

    void close() {
        lock.lock();
        try {
            bindings.forEach((registry, binding) -> {
                binding.timers().close();
                binding.sampled().values().forEach(registry::remove);
            });
            bindings.clear();
        } finally {
            lock.unlock();
        }
    }

    private Meter register(Series series, MeterRegistry registry) {
        Tags all = tags;
        for (Map.Entry<String, String> label : series.labels().entrySet()) {
            all = all.and(label.getKey(), label.getValue());
        }
        // A meter holds its object weakly but its function strongly, and through it the reading and this binder.
        Reading reading = new Reading(series);
        return switch (series.kind()) {
            case COUNTER ->
                FunctionCounter.builder(series.name(), reading, _ -> reading.value())
                        .description(series.help())
                        .tags(all)
                        .register(registry);
            case GAUGE ->
                Gauge.builder(series.name(), reading, _ -> reading.value())
                        .description(series.help())
                        .tags(all)
                        .register(registry);
        };
    }

    /** Never waits or recurses: a registry may read a meter while it registers one, under its own lock. */
    private Sample recentSample() {
        if (sample.ageNanos() > maxAgeNanos && !lock.isHeldByCurrentThread() && lock.tryLock()) {
            try {
                resample();
            } finally {
                lock.unlock();
            }
        }
        return sample;
    }

    /** The value of a series. The scrape that finds the series ended may still read its meter, and then gets the last value. */
    private final class Reading {
        private final Series series;
        private volatile double last;

        Reading(Series series) {
            this.series = series;
            last = sample.valueOr(series, 0);
        }

        double value() {
            double value = recentSample().valueOr(series, last);
            last = value;
            return value;
        }
    }
}
