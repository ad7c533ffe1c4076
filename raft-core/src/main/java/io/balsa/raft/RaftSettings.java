package io.balsa.raft;

import static io.balsa.raft.internal.shared.support.SettingChecks.range;

import io.balsa.raft.internal.shared.support.MemoryShares;
import io.balsa.raft.internal.shared.support.SettingChecks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The values behind {@link RaftConfig}, which explains them: changed by its builder only, and never once they are built. */
final class RaftSettings implements Cloneable {

    private static final Duration MIN_HEARTBEAT = Duration.ofMillis(1);
    private static final Duration DEFAULT_HEARTBEAT = Duration.ofMillis(100);
    private static final Duration MIN_WINDOW = Duration.ofMillis(1);
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(10);
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration MAX_PATIENCE = Duration.ofDays(1);
    private static final double MAX_DRIFT = 0.5;
    private static final int TIMEOUTS_OF_PATIENCE = 5;
    private static final int WINDOWS_PER_TIMEOUT = 4;
    private static final int DERIVED = Integer.MIN_VALUE; // not set: a part of the memory budget
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;

    Duration electionTimeout = Duration.ofSeconds(1);

    @Nullable
    Duration heartbeatInterval;

    Duration closeTimeout = Duration.ofSeconds(5);
    boolean preVote = true;
    boolean checkQuorum = true;
    int maxCommandBytes = MIB;
    int maxBatchBytes = DERIVED;
    BatchConfig batching = BatchConfig.defaults();
    PipelineConfig pipelining = PipelineConfig.defaults();
    long maxInflightBytes = DERIVED;
    long maxPendingBytes = DERIVED;
    Duration maxQueueDelay = Duration.ZERO;

    @Nullable
    Duration applyWindow;

    int maxPendingReads = 65536;
    long maxInboxBytes = DERIVED;
    long logCacheBytes = DERIVED;
    long memoryBudget = DERIVED;
    private long leastBudget;
    IdleStrategy idleStrategy = IdleStrategy.PARK;
    SnapshotConfig snapshots = SnapshotConfig.defaults();
    boolean leaseReads;
    double maxClockDrift = 0.1;

    @Nullable
    Duration maxSyncDelay;

    @Nullable
    Duration silenceThreshold;

    Duration catchUpTimeout = Duration.ofMinutes(5);
    boolean transferOnClose;
    boolean transferWhenSlow = true;
    boolean transferToPreferred;
    boolean forwardProposals;
    boolean viewsBehindWrappers;
    int divergenceInterval = 1024;
    int resultsVersion;

    /** Returns an independent copy: every field holds an immutable value. */
    RaftSettings copy() {
        try {
            return (RaftSettings) super.clone();
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    /** Five election timeouts, if not set. */
    Duration maxSyncDelay() {
        return maxSyncDelay == null ? patience() : maxSyncDelay;
    }

    /** Five election timeouts, if not set. */
    Duration silenceThreshold() {
        return silenceThreshold == null ? patience() : silenceThreshold;
    }

    /** A quarter of the election timeout, if not set. */
    Duration applyWindow() {
        return applyWindow == null ? Duration.ofNanos(electionTimeout.toNanos() / WINDOWS_PER_TIMEOUT) : applyWindow;
    }

    Duration heartbeatInterval() {
        if (heartbeatInterval != null) {
            return heartbeatInterval;
        }
        return electionTimeout.minus(DEFAULT_HEARTBEAT).compareTo(DEFAULT_HEARTBEAT) >= 0
                ? DEFAULT_HEARTBEAT
                : longest(electionTimeout, MIN_TIMEOUT).dividedBy(10);
    }

    private Duration patience() {
        // Duration.multipliedBy computes with BigDecimal, and each replica of a host asks several times.
        Duration timeout = longest(electionTimeout, MIN_TIMEOUT);
        return Duration.ofSeconds(
                Math.multiplyExact(timeout.getSeconds(), TIMEOUTS_OF_PATIENCE),
                (long) timeout.getNano() * TIMEOUTS_OF_PATIENCE);
    }

    /** Derives the memory budget and the sizes within it, except for those that were set explicitly. */
    void derive(long heapBytes) {
        boolean batches = maxBatchBytes == DERIVED;
        boolean chunks = !snapshots.hasChunkBytes();
        MemoryShares.Given given = new MemoryShares.Given(
                maxCommandBytes, batches ? 0 : maxBatchBytes, chunks ? 0 : snapshots.chunkBytes());
        leastBudget = given.least();
        if (memoryBudget == DERIVED) {
            memoryBudget = given.budgetOfHeap(heapBytes);
        }
        MemoryShares shares = MemoryShares.of(Math.max(leastBudget, memoryBudget), given);
        maxBatchBytes = batches ? shares.batchBytes() : maxBatchBytes;
        snapshots = chunks ? snapshots.withChunkBytes(shares.chunkBytes()) : snapshots;
        maxInflightBytes = setOr(maxInflightBytes, shares.windowBytes());
        maxPendingBytes = setOr(maxPendingBytes, shares.pendingBytes());
        maxInboxBytes = setOr(maxInboxBytes, shares.inboxBytes());
        logCacheBytes = setOr(logCacheBytes, shares.cacheBytes());
    }

    private static long setOr(long value, long derived) {
        return value == DERIVED ? derived : value;
    }

    /** Oversized commands do not count. */
    private long longestMessage() {
        long command = Math.min(Math.min(maxCommandBytes, MemoryShares.MAX_MESSAGE_BYTES), maxPendingBytes);
        return Math.max(KIB, Math.max(command, maxBatchBytes));
    }

    /**
     * All together.
     *
     * @throws IllegalArgumentException if some are wrong
     */
    void check() {
        List<String> problems = new ArrayList<>();
        range(problems, "electionTimeout", electionTimeout, MIN_TIMEOUT, MAX_TIMEOUT);
        range(problems, "heartbeatInterval", heartbeatInterval(), MIN_HEARTBEAT, longestHeartbeat());
        range(problems, "closeTimeout", closeTimeout, Duration.ZERO, MAX_TIMEOUT);
        range(problems, "maxCommandBytes", maxCommandBytes, 1, 128 * MIB);
        range(problems, "maxBatchBytes", maxBatchBytes, KIB, 4 * MIB);
        range(problems, "maxInflightBytes", maxInflightBytes, Math.max(KIB, maxBatchBytes), Long.MAX_VALUE);
        range(problems, "maxPendingBytes", maxPendingBytes, Math.clamp(maxCommandBytes, 1, KIB), Long.MAX_VALUE);
        range(problems, "maxQueueDelay", maxQueueDelay, Duration.ZERO, MAX_PATIENCE);
        if (applyWindow != null) { // the default is wrong only if the election timeout is
            range(problems, "applyWindow", applyWindow, MIN_WINDOW, MAX_TIMEOUT);
        }
        range(problems, "maxPendingReads", maxPendingReads, 1, Integer.MAX_VALUE);
        range(problems, "maxInboxBytes", maxInboxBytes, 2L * longestMessage(), Long.MAX_VALUE);
        range(problems, "logCacheBytes", logCacheBytes, Math.max(KIB, maxBatchBytes), Long.MAX_VALUE);
        range(problems, "memoryBudget", memoryBudget, leastBudget, Long.MAX_VALUE);
        range(problems, "maxClockDrift", maxClockDrift, 0, MAX_DRIFT);
        if (leaseReads && !checkQuorum) {
            problems.add("leaseReads is true but needs checkQuorum, which is false");
        }
        Duration leastDelay = shortest(longest(electionTimeout, MIN_TIMEOUT), MAX_TIMEOUT);
        range(problems, "maxSyncDelay", maxSyncDelay(), leastDelay, MAX_PATIENCE);
        Duration leastSilence = shortest(longest(heartbeatInterval(), MIN_HEARTBEAT), MAX_TIMEOUT);
        range(problems, "silenceThreshold", silenceThreshold(), leastSilence, MAX_PATIENCE);
        range(problems, "catchUpTimeout", catchUpTimeout, MIN_TIMEOUT, MAX_PATIENCE);
        range(problems, "divergenceInterval", divergenceInterval, 0, 65536);
        range(problems, "resultsVersion", resultsVersion, 0, Integer.MAX_VALUE);
        Duration leastTimeout = longest(electionTimeout, MIN_TIMEOUT);
        range(problems, "batching.maxDelay", batching.maxDelay(), Duration.ZERO, leastTimeout);
        SettingChecks.refuse("invalid settings", problems);
    }

    /** Half the election timeout, or half the shortest there may be: a range that says something either way. */
    private Duration longestHeartbeat() {
        return longest(electionTimeout, MIN_TIMEOUT).dividedBy(2);
    }

    private static Duration longest(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? other : one;
    }

    private static Duration shortest(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    Map<String, String> toMap() {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("electionTimeout", electionTimeout);
        values.put("heartbeatInterval", heartbeatInterval());
        values.put("closeTimeout", closeTimeout);
        values.put("preVote", preVote);
        values.put("checkQuorum", checkQuorum);
        values.put("maxCommandBytes", maxCommandBytes);
        values.put("maxBatchBytes", maxBatchBytes);
        values.put("batching", batching);
        values.put("pipelining", pipelining);
        values.put("maxInflightBytes", maxInflightBytes);
        values.put("maxPendingBytes", maxPendingBytes);
        values.put("maxQueueDelay", maxQueueDelay);
        values.put("applyWindow", applyWindow());
        values.put("maxPendingReads", maxPendingReads);
        values.put("maxInboxBytes", maxInboxBytes);
        values.put("logCacheBytes", logCacheBytes);
        values.put("memoryBudget", memoryBudget);
        values.put("idleStrategy", idleStrategy);
        values.put("snapshots", snapshots);
        values.put("leaseReads", leaseReads);
        values.put("maxClockDrift", maxClockDrift);
        values.put("maxSyncDelay", maxSyncDelay());
        values.put("silenceThreshold", silenceThreshold());
        values.put("catchUpTimeout", catchUpTimeout);
        values.put("transferOnClose", transferOnClose);
        values.put("transferWhenSlow", transferWhenSlow);
        values.put("transferToPreferred", transferToPreferred);
        values.put("forwardProposals", forwardProposals);
        values.put("viewsBehindWrappers", viewsBehindWrappers);
        values.put("divergenceInterval", divergenceInterval);
        values.put("resultsVersion", resultsVersion);
        Map<String, String> texts = new LinkedHashMap<>();
        values.forEach((name, value) -> texts.put(name, value.toString()));
        return Collections.unmodifiableMap(texts);
    }

    @Override
    public String toString() {
        Map<String, String> logged = new LinkedHashMap<>(toMap());
        logged.put("snapshots", snapshots.toLogString());
        return logged.entrySet().stream().map(Object::toString).collect(Collectors.joining(", ", "RaftConfig[", "]"));
    }
}
