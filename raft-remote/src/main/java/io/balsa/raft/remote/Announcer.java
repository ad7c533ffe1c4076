package io.balsa.raft.remote;

import io.balsa.raft.ClientAddresses;
import io.balsa.raft.cluster.NodeId;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Announces an endpoint's address on a thread of its own, and reports the endpoint's problems to health. Thread-safe. */
final class Announcer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RaftEndpoint.class);
    private static final long INTERVAL_MILLIS = 500;

    private final NodeId self;
    private final ClientAddresses addresses;
    private final String address;
    private final Supplier<Optional<String>> renewalFailure;
    private final WatchRefusals refusals;
    private final ScheduledExecutorService timer;
    private boolean lastFailed; // used by one round at a time

    Announcer(
            NodeId self,
            ClientAddresses addresses,
            URI uri,
            Supplier<Optional<String>> renewalFailure,
            WatchRefusals refusals) {
        this.self = self;
        this.addresses = addresses;
        this.address = uri.toString();
        this.renewalFailure = renewalFailure;
        this.refusals = refusals;
        timer = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "raft-" + self.value() + "-endpoint-announcer");
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Makes the first announcement before it returns. */
    void start() {
        round();
        var _ = timer.scheduleWithFixedDelay(this::round, INTERVAL_MILLIS, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void round() {
        List<String> failing = new ArrayList<>();
        try {
            addresses.announce(address);
            renewalFailure.get().ifPresent(failing::add);
            lastFailed = false;
        } catch (RuntimeException e) { // an uncaught exception would cancel all later rounds
            if (lastFailed) {
                failing.add("cannot announce the client address " + address
                        + ", so other nodes may not redirect to it: " + e);
            } else {
                LOG.warn("node={} cannot announce {}; retrying", self.value(), address, e);
            }
            lastFailed = true;
        }
        report(failing, refusals.sentences(System.nanoTime()));
    }

    private synchronized void report(List<String> failing, List<String> overload) {
        addresses.reportFailingTasks(address, isClosed() ? List.of() : failing);
        addresses.reportOverload(address, isClosed() ? List.of() : overload);
    }

    boolean isClosed() {
        return timer.isShutdown();
    }

    @Override
    public void close() {
        if (!isClosed()) { // a later endpoint may have the same address
            timer.shutdown(); // an interrupt could close a peer connection
            report(List.of(), List.of());
        }
    }
}
