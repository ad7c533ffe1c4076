package io.balsa.raft.micrometer;

import io.balsa.raft.RaftNode;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Objects;

/**
 * Publishes a node's {@linkplain RaftNode#metrics metrics}, role, term, commit index, health and latency histograms. The histograms
 * count from {@link #bindTo} on. A daemon thread for each registry records into them, so the node's threads never run the registry's code.
 *
 * <pre>{@code new RaftMeterBinder(node).bindTo(registry);}</pre>
 *
 * <p>Thread-safe. Reading a meter samples the node, at most every 100 ms. Sampling also
 * registers the gauges of new peers and removes those that have ended, so either can show one scrape late.
 *
 * <p>If the registry blocks or throws, samples are lost with a warning. If it already has a meter with a histogram's name, such as
 * {@code raft.commit.duration}, the binder warns and leaves that histogram out; a meter that is registered later replaces the
 * histogram in Prometheus. A table's size can include the writes of a running command. Behind a wrapper, tables appear with the
 * first command or restore, and tables of the same name count as one.
 */
public final class RaftMeterBinder implements MeterBinder, AutoCloseable {

    private final SampledMeters meters;

    /** A binder for this node, which need not be started yet. */
    public RaftMeterBinder(RaftNode node) {
        this(node, Tags.empty());
    }

    /** A binder that adds tags to every meter. Nodes that share a registry need the same keys and different values. */
    public RaftMeterBinder(RaftNode node, Iterable<Tag> tags) {
        Objects.requireNonNull(node, "node");
        meters =
                new SampledMeters(() -> new Sample(node), DurationTimers.Origin.of(node), Duration.ofMillis(100), tags);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        meters.bindTo(registry);
    }

    /** Samples the node now, and records the queued durations. Optional: call it before a scrape that must show the latest values and peers. */
    public void refresh() {
        meters.refresh();
    }

    /** Removes the meters from their registries, so that another node can use the names. Ends the binder's threads, but does not close the node. */
    @Override
    public void close() {
        meters.close();
    }
}
