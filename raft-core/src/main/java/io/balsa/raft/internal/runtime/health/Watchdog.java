package io.balsa.raft.internal.runtime.health;

import io.balsa.raft.event.ProblemEvent;
import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.pacing.LagLimits;
import io.balsa.raft.transport.TransportException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Detects agents that make no progress and a transport that has died (ADR 50). The core watches the disk.
 *
 * <p>The consensus agent calls {@link #poll} about once per heartbeat interval, and {@link #expectCycleBy} before it
 * sleeps; it counts as stalled itself when it is overdue. The other methods are for any thread.
 */
public final class Watchdog {

    private record Sample(long position, long nanos) {
        static final Sample IDLE = new Sample(0, 0);
    }

    private static final int MAX_WAITERS = 4; // in one report

    private final NodeParts parts;
    private final Clock clock;
    private final long thresholdNanos;
    private final Watched apply;
    private final Watched load;
    private final List<Watched> reported;
    private final BooleanSupplier restoring;
    private final BooleanSupplier rebuilding;
    private final BooleanSupplier undoing;
    private final LongSupplier queriesBlockedNanos;
    private volatile long cycleDueNanos;
    private volatile boolean restoreIsSlow;
    private boolean wasRestoring;
    private long restoreSeenNanos;

    public Watchdog(
            NodeParts parts,
            Clock clock,
            AbstractAgent apply,
            AbstractAgent load,
            AbstractAgent snapshots,
            BooleanSupplier restoring,
            BooleanSupplier rebuilding,
            BooleanSupplier undoing,
            Supplier<Optional<String>> applyLocation,
            Supplier<Map<Thread, String>> applyWaiters,
            LongSupplier queriesBlockedNanos) {
        this.queriesBlockedNanos = queriesBlockedNanos;
        this.rebuilding = rebuilding;
        this.undoing = undoing;
        this.restoring = restoring;
        this.parts = parts;
        this.clock = clock;
        thresholdNanos = Math.max(
                parts.config().silenceThreshold().toNanos(),
                parts.config().electionTimeout().toNanos());
        long applyNanos = LagLimits.of(parts.config()).stallNanos();
        this.apply =
                new Watched(apply, "the state machine, a query or a callback", applyNanos, applyLocation, applyWaiters);
        this.load = new Watched(load, "a read from the storage", thresholdNanos, Optional::empty, Map::of);
        reported = List.of(
                this.apply,
                this.load,
                new Watched(
                        snapshots,
                        "a snapshot writer, the trial of a migration, an export or the storage",
                        thresholdNanos,
                        Optional::empty,
                        Map::of));
        cycleDueNanos = clock.nanoTime();
    }

    /**
     * Samples the agents and reports changes.
     *
     * @throws TransportException if the transport has failed, which stops the node
     */
    public void poll(long nowNanos) {
        Optional<String> failure = parts.transport().failure();
        if (failure.isPresent()) {
            throw new TransportException("the transport has failed: " + failure.get());
        }
        cycleDueNanos = nowNanos; // a busy agent never sleeps
        for (Watched watched : reported) {
            watched.sample(nowNanos);
            watched.report(nowNanos);
        }
        sampleRestore(nowNanos);
    }

    /** A restore that makes progress, or waits for a host's thread, still keeps the node from serving. */
    private void sampleRestore(long nowNanos) {
        boolean pending = restoring.getAsBoolean();
        if (!pending || !wasRestoring) {
            restoreSeenNanos = nowNanos;
        }
        wasRestoring = pending;
        restoreIsSlow = nowNanos - restoreSeenNanos >= thresholdNanos;
    }

    /** How long the node may be stalled, slow or behind before that has consequences. Its state machine has {@link LagLimits}. */
    public long thresholdNanos() {
        return thresholdNanos;
    }

    /** The consensus agent will run again by this time. */
    public void expectCycleBy(long deadlineNanos) {
        cycleDueNanos = deadlineNanos;
    }

    /** Reads no clock, so that it can be asked for every proposal. */
    public boolean isApplyStalled() {
        return apply.stalled || restoreIsSlow;
    }

    /**
     * Whether a restore runs or waits for a thread, or the state is being rebuilt. The undo of a failed entry counts only once it is slow, or a
     * client could make all nodes unready.
     */
    public boolean isRestoring() {
        return restoring.getAsBoolean() && (restoreIsSlow || !undoing.getAsBoolean());
    }

    public boolean restoresForLong() {
        return restoreIsSlow && isRestoring();
    }

    /** Whether a corrupt database is being rebuilt. */
    public boolean isRebuilding() {
        return rebuilding.getAsBoolean();
    }

    public boolean isConsensusStalled() {
        return clock.nanoTime() - cycleDueNanos >= thresholdNanos;
    }

    public boolean isApplyThreadStalled() {
        return apply.isStalled(clock.nanoTime());
    }

    /** For how long the apply thread has made no progress; 0 while that is no stall. */
    public long applyStallNanos() {
        long nanos = apply.busyNanos(clock.nanoTime());
        return nanos >= apply.limitNanos ? nanos : 0;
    }

    public boolean isLoadThreadStalled() {
        return load.isStalled(clock.nanoTime());
    }

    /** One sentence for each stalled thread. */
    List<String> stalls() {
        long nowNanos = clock.nanoTime();
        List<String> stalls = new ArrayList<>();
        long overdueNanos = nowNanos - cycleDueNanos;
        if (overdueNanos >= thresholdNanos) {
            stalls.add(describe("consensus", overdueNanos, "the transport or a log appender"));
        }
        reported.stream()
                .filter(watched -> watched.isStalled(nowNanos))
                .forEach(watched -> stalls.add(watched.sentence(nowNanos)));
        long blockedNanos = queriesBlockedNanos.getAsLong();
        if (blockedNanos >= apply.limitNanos) {
            stalls.add("queries have waited for a thread for " + TimeUnit.NANOSECONDS.toMillis(blockedNanos)
                    + " ms: other queries or their callbacks are blocked or slow; take a thread dump");
        }
        return stalls;
    }

    private static String describe(String agent, long nanos, String suspects) {
        return "the " + agent + " thread has made no progress for " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms: "
                + suspects + " is blocked or slow; take a thread dump";
    }

    private static String stackOf(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .map(frame -> System.lineSeparator() + "\tat " + frame)
                .collect(Collectors.joining("", ". The stack of " + thread.getName() + ":", ""));
    }

    private final class Watched {
        private final AbstractAgent agent;
        private final String suspects;
        private final long limitNanos;
        private final Supplier<Optional<String>> location;
        private final Supplier<Map<Thread, String>> waiters;
        private volatile Sample first = Sample.IDLE; // at the busy agent's current position
        private volatile boolean stalled; // at the last look

        Watched(
                AbstractAgent agent,
                String suspects,
                long limitNanos,
                Supplier<Optional<String>> location,
                Supplier<Map<Thread, String>> waiters) {
            this.waiters = waiters;
            this.agent = agent;
            this.location = location;
            this.suspects = suspects;
            this.limitNanos = limitNanos;
        }

        void sample(long nowNanos) {
            long position = agent.progress();
            if (position != first.position) {
                first = agent.isBusyAt(position) ? new Sample(position, nowNanos) : Sample.IDLE;
            }
        }

        long busyNanos(long nowNanos) {
            Sample sample = first;
            return agent.isBusyAt(sample.position) ? nowNanos - sample.nanos : 0;
        }

        boolean isStalled(long nowNanos) {
            return busyNanos(nowNanos) >= limitNanos;
        }

        String sentence(long nowNanos) {
            return describe(agent.name(), busyNanos(nowNanos), suspects)
                    + location.get().map(clause -> "; " + clause).orElse("")
                    + firstWaiters().map(this::describeWaiter).collect(Collectors.joining());
        }

        private Stream<Map.Entry<Thread, String>> firstWaiters() {
            return waiters.get().entrySet().stream()
                    .sorted(Map.Entry.comparingByKey(Comparator.comparing(Thread::getName)))
                    .limit(MAX_WAITERS);
        }

        private String describeWaiter(Map.Entry<Thread, String> waiter) {
            return "; thread \"" + waiter.getKey().getName() + "\" waits for thread \""
                    + agent.thread().map(Thread::getName).orElse(agent.name())
                    + "\", which must not wait for it in turn (" + waiter.getValue() + ")";
        }

        void report(long nowNanos) {
            boolean before = stalled;
            stalled = isStalled(nowNanos);
            if (stalled && !before) {
                String sentence = sentence(nowNanos);
                parts.log()
                        .warn(
                                "{}{}",
                                sentence,
                                Stream.concat(
                                                agent.thread().stream(),
                                                firstWaiters().map(Map.Entry::getKey))
                                        .map(Watchdog::stackOf)
                                        .collect(Collectors.joining()));
                parts.events()
                        .emit(new ProblemEvent.Warning(parts.events().origin(), agent.name(), sentence, Map.of()));
            } else if (before && !stalled) {
                parts.log().info("the {} thread makes progress again", agent.name());
            }
        }
    }
}
