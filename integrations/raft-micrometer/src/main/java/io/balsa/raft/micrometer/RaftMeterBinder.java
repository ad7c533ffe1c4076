package io.balsa.raft.micrometer;

import io.balsa.raft.RaftNode;
import io.balsa.raft.micrometer.Sample.Series;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Publishes a node's {@linkplain RaftNode#metrics metrics}, role, term, commit index, and whether it knows a leader or is
 * quarantined.
 *
 * <pre>{@code new RaftMeterBinder(node).bindTo(registry);}</pre>
 *
 * <p>Thread-safe, and has no thread of its own: reading a meter samples the node, at most every 100 ms. Sampling also
 * registers the gauges of new peers, so they can appear one scrape late.
 */
public final class RaftMeterBinder implements MeterBinder, AutoCloseable {

    private static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RaftNode node;
    private final Tags tags;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<MeterRegistry, Map<Series, Meter>> meters = new IdentityHashMap<>(); // guarded by lock
    private volatile Sample sample;

    /** A binder for this node, which need not be started yet. */
    public RaftMeterBinder(RaftNode node) {
        this(node, Tags.empty());
    }

    /** A binder that adds tags to every meter. Nodes that share a registry need the same keys and different values. */
    public RaftMeterBinder(RaftNode node, Iterable<Tag> tags) {
        this.node = Objects.requireNonNull(node, "node");
        this.tags = Tags.of(tags);
        this.sample = new Sample(node);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        lock.lock();
        try {
            meters.putIfAbsent(Objects.requireNonNull(registry, "registry"), new HashMap<>());
            refresh();
        } finally {
            lock.unlock();
        }
    }

    /** Samples the node now. Optional: call it before a scrape that must show the latest values and peers. */
    public void refresh() {
        lock.lock();
        try {
            sample = new Sample(node);
            meters.forEach((registry, known) -> {
                for (Series series : sample.series()) {
                    known.computeIfAbsent(series, added -> register(added, registry));
                }
            });
        } finally {
            lock.unlock();
        }
    }

    /** Removes the meters from their registries, so that another node can use the names. Does not close the node. */
    @Override
    public void close() {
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
        if (sample.ageNanos() > MAX_AGE_NANOS && !lock.isHeldByCurrentThread() && lock.tryLock()) {
            try {
                refresh();
            } finally {
                lock.unlock();
            }
        }
        return sample.value(series);
    }
}
