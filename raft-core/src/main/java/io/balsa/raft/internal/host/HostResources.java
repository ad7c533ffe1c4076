package io.balsa.raft.internal.host;

import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.internal.shared.access.Durations;
import io.balsa.raft.internal.shared.support.SessionQueues;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/** What the groups of a host share. */
record HostResources(
        HostParts parts,
        NodeEnvironment environment,
        Workers workers,
        Multiplexer network,
        Hosting.Budgets budgets,
        ElectionThrottle elections,
        TransferSlots transfers,
        AtomicBoolean draining,
        Totals totals,
        Inbox<Runnable> commitRecords) {

    /** What all groups have applied, measured and queued, including the groups that have left. */
    record Totals(LongAdder applied, Durations durations, SessionQueues sessionQueues) {}

    static HostResources of(HostParts parts, NodeEnvironment environment) {
        long timeoutNanos = parts.config().electionTimeout().toNanos();
        // A transfer asks about a lost chunk after one election timeout. The chunk's slot expires a little earlier, so
        // that it is free for the chunk that is sent again.
        long slotPatienceNanos = timeoutNanos * 3 / 4;
        Bundler bundler = new Bundler(
                parts.transport(),
                parts.config().maxPendingBytes(),
                Oversize.threshold(parts.config()),
                parts.limits().consensusThreads());
        Workers workers = new Workers(parts, environment, bundler::flush);
        return new HostResources(
                parts,
                environment,
                workers,
                new Multiplexer(parts, environment, bundler, workers.consensus),
                Hosting.Budgets.ofHost(parts.config()),
                new ElectionThrottle(parts.limits().elections(), timeoutNanos, environment.clock()),
                new TransferSlots(
                        parts.limits().transfersPerPeer(),
                        parts.config().snapshots().chunkBytes(),
                        slotPatienceNanos,
                        environment.clock()),
                new AtomicBoolean(),
                new Totals(
                        new LongAdder(),
                        new Durations(),
                        new SessionQueues(parts.config().maxQueueDelay(), environment.clock()::nanoTime)),
                new Inbox<>());
    }
}
