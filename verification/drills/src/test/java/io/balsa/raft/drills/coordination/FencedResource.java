package io.balsa.raft.drills.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.coordination.Fence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The resource that the contenders' lock protects, and the record of their holds. Thread-safe.
 *
 * <p>It checks the tokens against the order in which the holds were granted. The times come from {@link System#nanoTime} of
 * different processes, which on Linux read the same clock.
 */
final class FencedResource {

    /** One hold, as its process saw it. */
    record Grant(long pid, long token, long grantedNanos) {}

    private final Fence fence = new Fence();
    private final Map<Grant, Long> lastValidNanos = new HashMap<>();
    private final Map<Long, Integer> refusalsByPid = new TreeMap<>();

    /** The holds whose writes were accepted, in that order and without consecutive repeats. */
    private final List<Grant> writers = new ArrayList<>();

    private long accepted;
    private int handovers;

    synchronized void write(Grant grant, long validNanos) {
        lastValidNanos.put(grant, validNanos);
        if (!fence.write(grant.token(), () -> accept(grant))) {
            refusalsByPid.merge(grant.pid(), 1, Integer::sum);
        }
    }

    private void accept(Grant grant) {
        accepted++;
        Grant previous = writers.isEmpty() ? null : writers.get(writers.size() - 1);
        if (!grant.equals(previous)) {
            writers.add(grant);
            handovers += previous != null && previous.pid() != grant.pid() ? 1 : 0;
        }
    }

    /** How often the accepted writes passed from one process to another. */
    synchronized int handovers() {
        return handovers;
    }

    synchronized int refusalsOf(long pid) {
        return refusalsByPid.getOrDefault(pid, 0);
    }

    synchronized void verify() {
        List<Grant> holds = new ArrayList<>(lastValidNanos.keySet());
        holds.sort((one, other) -> Long.signum(one.grantedNanos() - other.grantedNanos()));
        for (int i = 1; i < holds.size(); i++) {
            Grant earlier = holds.get(i - 1);
            Grant later = holds.get(i);
            assertThat(later.grantedNanos() - lastValidNanos.get(earlier))
                    .as("nanoseconds from the last valid check of %s to %s", earlier, later)
                    .isPositive();
            assertThat(later.token())
                    .as("the token of %s, after %s", later, earlier)
                    .isGreaterThan(earlier.token());
        }
        for (int i = 1; i < writers.size(); i++) {
            assertThat(writers.get(i).grantedNanos() - writers.get(i - 1).grantedNanos())
                    .as("the resource accepted %s after %s", writers.get(i), writers.get(i - 1))
                    .isPositive();
        }
    }

    @Override
    public synchronized String toString() {
        int refused =
                refusalsByPid.values().stream().mapToInt(Integer::intValue).sum();
        return "%d holds, %d handovers, %d writes accepted, %d refused"
                .formatted(lastValidNanos.size(), handovers, accepted, refused);
    }
}
