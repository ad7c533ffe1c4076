package io.balsa.raft.coordination;

import io.balsa.raft.RaftHealth;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The state of a coordinator's background work, for {@link Coordinator#health}. Thread-safe. */
final class ClientHealth {

    private static final int MAX_PROBLEMS = 16; // of each kind

    private final Set<Registration> registrations = new LinkedHashSet<>(); // bounded by Connection.MAX_PENDING
    private final Map<String, String> failedWatches = new LinkedHashMap<>(); // their causes, by subject
    private long lostLeases;
    private long unreplacedLeases;

    synchronized void add(Registration registration) {
        registrations.add(registration);
    }

    synchronized void remove(Registration registration) {
        registrations.remove(registration);
    }

    synchronized void onWatchFailed(String subject, Throwable failure) {
        failedWatches.put(subject, failure.toString());
        if (failedWatches.size() > MAX_PROBLEMS) {
            failedWatches.remove(failedWatches.keySet().iterator().next());
        }
    }

    synchronized void onWatchStarted(String subject) {
        failedWatches.remove(subject);
    }

    synchronized void onLeaseLost() {
        lostLeases++;
    }

    /** Reports a lease that the application took itself, from its loss until the application takes another. */
    synchronized void track(Lease lease) {
        unreplacedLeases = Math.max(0, unreplacedLeases - 1);
        Futures.whenDone(lease.ended(), (_, _) -> onEnded(lease));
    }

    private synchronized void onEnded(Lease lease) {
        unreplacedLeases += lease.isRevoking() ? 0 : 1;
    }

    synchronized long lostLeases() {
        return lostLeases;
    }

    synchronized RaftHealth report() {
        List<String> sentences = new ArrayList<>();
        registrations.stream()
                .filter(registration -> !registration.isActive())
                .limit(MAX_PROBLEMS)
                .forEach(registration -> sentences.add(registration.problem()));
        boolean ready = sentences.isEmpty();
        failedWatches.forEach((subject, cause) -> sentences.add("the " + subject + " has ended: " + cause));
        if (unreplacedLeases > 0) {
            sentences.add("leases that were lost and not replaced: " + unreplacedLeases);
        }
        return new RaftHealth(
                true,
                ready,
                sentences.stream()
                        .map(sentence -> new RaftHealth.Problem(RaftHealth.Kind.TASK_FAILING, sentence))
                        .toList());
    }
}
