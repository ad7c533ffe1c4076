package io.balsa.raft.internal.host;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.storage.HostStorage;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Collects, scrubs and checks the shared storage, and syncs the commit records, once for all groups, and snapshots the groups that hold it back. */
final class StorageMaintenance {

    private static final int MAX_COMPACTIONS = 64;
    private static final long RECORD_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The heartbeat intervals before a group is compacted again, by the number of its consecutive failures. The first retries come soon,
     * because many causes pass quickly, such as a database that is being rebuilt, and the shared log grows meanwhile.
     */
    private static final int[] PAUSE_INTERVALS = {2, 5, 10, 25, 60, 100};

    /** After this many consecutive failures, health reports the group. */
    private static final int LASTING_FAILURES = PAUSE_INTERVALS.length - 1;

    private final HostStorage storage;
    private final GroupRegistry groups;
    private final Clock clock;
    private final long intervalNanos;
    private final List<PooledAgent> agents;
    private final Set<Integer> compacting = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Long> pausedUntilNanos = new ConcurrentHashMap<>();
    private final Map<Integer, FailedCompaction> failed = new ConcurrentHashMap<>();

    private record FailedCompaction(Throwable cause, int count) {}

    StorageMaintenance(HostResources host, GroupRegistry groups, PooledAgent.Owner owner) {
        this.groups = groups;
        storage = host.parts().storage();
        clock = host.environment().clock();
        intervalNanos = host.parts().config().heartbeatInterval().toNanos();
        agents = List.of(
                host.workers()
                        .log
                        .add(new PeriodicAgent("collect", clock, () -> storage.collect() ? 0 : intervalNanos), owner),
                host.workers().load.add(new PeriodicAgent("scrub", clock, storage::scrub), owner),
                host.workers().load.add(new PeriodicAgent("record", clock, () -> record(host.commitRecords())), owner),
                host.workers().load.add(new PeriodicAgent("check", clock, this::check), owner));
    }

    void start() {
        agents.forEach(PooledAgent::wake);
    }

    void stop() {
        agents.forEach(PooledAgent::stop);
    }

    /** Each replica queues at most one write. */
    private long record(Inbox<Runnable> writes) {
        writes.takeAll().forEach(Runnable::run);
        storage.syncCommitRecords();
        return RECORD_INTERVAL_NANOS;
    }

    private long check() {
        storage.checkIntact();
        storage.corruptGroups().forEach(id -> groups.running(id).ifPresent(group -> group.node.scrub()));
        pausedUntilNanos.values().removeIf(nanos -> clock.nanoTime() - nanos >= 0);
        Collection<Integer> due = storage.groupsToCompact();
        if (!failed.isEmpty()) {
            failed.keySet().retainAll(Set.copyOf(due));
        }
        for (int id : due) {
            if (compacting.size() < MAX_COMPACTIONS && !pausedUntilNanos.containsKey(id) && !compacting.contains(id)) {
                groups.running(id).ifPresent(this::compact);
            }
        }
        return compacting.isEmpty() ? 5 * intervalNanos : intervalNanos;
    }

    private void compact(HostedGroup group) {
        compacting.add(group.id);
        var _ = group.node.compact().whenComplete((_, failure) -> {
            int failures = 0;
            if (failure == null) {
                failed.remove(group.id);
            } else {
                FailedCompaction previous = failed.get(group.id);
                Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                        ? failure.getCause()
                        : failure;
                // Refusals, as before the group's first election, must not use up the early retries.
                failures = previous == null || (isFailedSnapshot(cause) && !isFailedSnapshot(previous.cause))
                        ? 1
                        : Math.min(previous.count + 1, LASTING_FAILURES);
                failed.put(group.id, new FailedCompaction(cause, failures));
            }
            pausedUntilNanos.put(group.id, clock.nanoTime() + PAUSE_INTERVALS[failures] * intervalNanos);
            compacting.remove(group.id);
        });
    }

    private static boolean isFailedSnapshot(Throwable cause) {
        return cause instanceof ChangeRefusedException refused && refused.reason() == ChangeRefusal.SNAPSHOT_FAILED;
    }

    /** By group, why the snapshots that would free the shared log keep failing. Called by any thread. */
    Map<Integer, String> failures() {
        Map<Integer, String> sentences = new HashMap<>();
        failed.forEach((id, last) -> {
            if (last.count == LASTING_FAILURES && isFailedSnapshot(last.cause)) {
                sentences.put(
                        id,
                        "snapshots keep failing, so the shared log cannot be collected: " + last.cause.getMessage());
            }
        });
        return sentences;
    }
}
