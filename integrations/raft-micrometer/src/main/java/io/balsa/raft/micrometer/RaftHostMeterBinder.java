package io.balsa.raft.micrometer;

import io.balsa.raft.RaftHost;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Objects;

/**
 * Publishes a host's {@linkplain RaftHost#status totals}, {@linkplain RaftHost#health health} and latency histograms. The series are
 * the same for any number of groups, and the histograms keep the samples of a group that has left. For details of selected groups,
 * add a {@link RaftMeterBinder} with a tag for each.
 *
 * <p>Thread-safe. Reading a meter samples the host, at most once a second. That wakes no group. A daemon thread for each registry
 * records into the histograms, so the host's threads never run the registry's code.
 *
 * <p>The coordination metrics and the count of thrown entries are sums over the groups, and drop when a group is restarted or deleted.
 */
public final class RaftHostMeterBinder implements MeterBinder, AutoCloseable {

    private final SampledMeters meters;

    /** A binder for this host, which need not be started yet. */
    public RaftHostMeterBinder(RaftHost host) {
        this(host, Tags.empty());
    }

    /** A binder that adds tags to every meter. Hosts that share a registry need the same keys and different values. */
    public RaftHostMeterBinder(RaftHost host, Iterable<Tag> tags) {
        Objects.requireNonNull(host, "host");
        long boundNanos = System.nanoTime();
        meters = new SampledMeters(
                () -> new Sample(host, boundNanos), DurationTimers.Origin.of(host), Duration.ofSeconds(1), tags);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        meters.bindTo(registry);
    }

    /** Samples the host now, and records the queued durations. Optional: call it before a scrape that must show the latest values. */
    public void refresh() {
        meters.refresh();
    }

    /** Removes the meters from their registries, so that another host can use the names. Ends the binder's threads, but does not close the host. */
    @Override
    public void close() {
        meters.close();
    }
}
