package io.balsa.raft.internal.host;

import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.AgentScheduler;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.TurnLength;
import io.balsa.raft.internal.runtime.pacing.LagLimits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A host's thread pools, one for each kind of agent, so that blocking work never delays consensus. */
final class Workers {

    /** A backlog counts for this many samples, three election timeouts, because the peers' replies lag behind it. */
    private static final int OVERLOAD_SAMPLES = 30;

    /** Larger snapshots are written and restored on pools of their own, so that smaller ones never wait for them. */
    static final long SMALL_SNAPSHOT_BYTES = 16 << 20;

    final AtomicInteger awakeReplicas = new AtomicInteger();
    final TurnLength applyTurns = new TurnLength();
    final AgentPool consensus;
    final AgentPool log;
    final AgentPool load;
    final List<AgentPool> dedicated = new CopyOnWriteArrayList<>();
    private final AgentPool snapshot;
    private final AgentPool largeSnapshot;
    private final AgentPool apply;
    private final AgentPool restore;
    private final AgentPool largeRestore;
    private final List<SpareWorkers> spares;
    private final long thresholdNanos;
    private final long applyStallNanos;
    private final long maxSyncNanos;
    private final int crowdedThreshold;
    private volatile Optional<String> stall = Optional.empty();
    private volatile boolean diskStalled;
    private volatile boolean overloaded;
    private int overloadSamples;

    Workers(HostParts parts, NodeEnvironment environment, Runnable flush) {
        Clock clock = environment.clock();
        HostParts.Limits limits = parts.limits();
        consensus = new AgentPool("consensus", limits.consensusThreads(), clock);
        log = new AgentPool("log", 1, clock);
        load = new AgentPool("load", 2, clock);
        snapshot = new AgentPool("snapshot", limits.snapshots(), clock);
        largeSnapshot = new AgentPool("snapshot-large", limits.snapshots(), clock);
        apply = new AgentPool("apply", limits.applyThreads(), clock);
        restore = new AgentPool("restore", limits.snapshots(), clock);
        largeRestore = new AgentPool("restore-large", limits.snapshots(), clock);
        spares = List.of(new SpareWorkers(snapshot, environment), new SpareWorkers(restore, environment));
        thresholdNanos = Math.max(
                parts.config().silenceThreshold().toNanos(),
                parts.config().electionTimeout().toNanos());
        applyStallNanos = LagLimits.of(parts.config()).stallNanos();
        maxSyncNanos = parts.config().maxSyncDelay().toNanos();
        crowdedThreshold = limits.crowdedThreshold();
        connectPools(flush);
    }

    private void connectPools(Runnable flush) {
        consensus.borrowThreads();
        apply.runLongCyclesOn(restore, 0);
        restore.runLongCyclesOn(largeRestore, SMALL_SNAPSHOT_BYTES);
        snapshot.runLongCyclesOn(largeSnapshot, SMALL_SNAPSHOT_BYTES);
        log.prepareJointly();
        log.aroundPass(pass -> consensus.batch(
                () -> {
                    pass.run();
                    flush.run();
                },
                true));
        consensus.aroundPass(pass -> apply.batch(
                () -> {
                    log.batch(pass, false);
                    flush.run();
                },
                false));
    }

    AgentPool poolOf(Agent agent) {
        return switch (agent.name()) {
            case "consensus" -> consensus;
            case "log" -> log;
            case "load" -> load;
            case "snapshot" -> snapshot;
            case "apply" -> apply;
            default -> throw new IllegalArgumentException("no pool runs the agent " + agent.name());
        };
    }

    /** The workers, in the order in which they are stopped. */
    List<AbstractAgent> agents() {
        return Stream.of(consensus, log, load, snapshot, largeSnapshot, apply, restore, largeRestore)
                .flatMap(pool -> pool.workers().stream())
                .toList();
    }

    /** Stops the spare threads, and returns those that missed the deadline. Sampling must have ended. */
    List<AbstractAgent> stopSpares(long deadlineNanos) {
        return spares.stream()
                .flatMap(spare -> spare.stop(deadlineNanos).stream())
                .toList();
    }

    /** Samples the workers, and returns whether the host can take part in consensus. For one thread. */
    boolean sample(long nowNanos, AgentScheduler.FailureHandler onFailure) {
        overloadSamples = consensus.sampleBacklog(nowNanos, crowdedThreshold)
                ? OVERLOAD_SAMPLES
                : Math.max(0, overloadSamples - 1);
        overloaded = overloadSamples > 0;
        Stream.concat(Stream.of(load, largeSnapshot), dedicated.stream()).forEach(pool -> pool.sampleStall(nowNanos));
        spares.forEach(spare -> spare.sample(nowNanos, onFailure));
        if (largeRestore.sampleStall(nowNanos) > 0) {
            largeRestore.reportQueued(); // an awake leader can transfer its leadership
        }
        boolean consensusStalled = consensus.sampleStall(nowNanos) >= thresholdNanos;
        boolean applyStalled = apply.sampleStall(nowNanos) >= applyStallNanos;
        diskStalled = log.sampleStall(nowNanos) >= maxSyncNanos;
        stall = consensusStalled || applyStalled
                ? Optional.of("all " + (consensusStalled ? "consensus" : "apply")
                        + " threads of the host are blocked; take a thread dump")
                : Optional.empty();
        return !consensusStalled && !diskStalled;
    }

    Optional<String> stall() {
        return stall;
    }

    boolean isCrowded() {
        return awakeReplicas.get() > crowdedThreshold;
    }

    boolean isOverloaded() {
        return overloaded;
    }

    boolean isDiskStalled() {
        return diskStalled;
    }
}
