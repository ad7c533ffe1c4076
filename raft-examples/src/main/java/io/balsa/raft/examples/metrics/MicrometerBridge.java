package io.balsa.raft.examples.metrics;

import io.balsa.raft.RaftNode;
import io.balsa.raft.micrometer.RaftMeterBinder;
import io.micrometer.core.instrument.MeterRegistry;

/**
 * Publishes a node's metrics to a registry.
 *
 * @deprecated use {@link RaftMeterBinder}
 */
@Deprecated
public final class MicrometerBridge {

    private final RaftMeterBinder binder;

    /** Registers the node's meters. */
    public MicrometerBridge(RaftNode node, MeterRegistry registry) {
        binder = new RaftMeterBinder(node);
        binder.bindTo(registry);
    }

    /** Samples the node and registers new meters. */
    public void refresh() {
        binder.refresh();
    }
}
