package io.balsa.raft.coordination;

import io.balsa.raft.testkit.ClientProcess;
import io.balsa.raft.testkit.ClientRun;
import io.balsa.raft.testkit.linearizability.History;
import io.balsa.raft.testkit.linearizability.LinearizabilityChecker;
import io.balsa.raft.testkit.linearizability.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Checks the clients of one simulated run from outside, on true time. It reads the clock of a paused or killed process too, since
 * the cluster cannot tell those from a slow one.
 *
 * <ul>
 *   <li>C1: two holds of a lock are never valid at once, and a holder that runs hears of its loss first.
 *   <li>C2: tokens increase.
 *   <li>C3: a loss is final.
 *   <li>C4: the key of a valid lease exists.
 *   <li>C5: reads and writes are linearizable, no write is applied twice, and watches never go back.
 *   <li>C6, in {@link CoordinationRun}: dead clients' keys and locks end, abandoned requests leave, and watches catch up.
 *   <li>C7, there too: after the faults, every living client is registered and healthy, and one of them leads.
 * </ul>
 */
final class Observer {

    /** What the runs must reach for their checks to mean something. */
    enum Seen {
        HOLD,
        HANDOVER_AFTER_LOSS,
        GRANT_BY_FOLLOW_UP,
        LEASE_LOST,
        LOCK_CANCELLED,
        WAIT_PASSED,
        ELECTED_AGAIN,
        REGISTERED_AGAIN,
        LIST_BURST,
        REVOKED_WHILE_HOLDING,
        CLIENT_KILLED,
        CLIENT_CLOSED,
        WRITE,
        WRITE_UNKNOWN,
        WATCH_SIGNAL,
        HISTORY_CHECKED,
        HISTORY_TOO_HARD,
        CLEANED_UP
    }

    /** A lease, and the key that its owner writes with it. */
    static final class Registration {
        final String key;
        final Lease lease;
        boolean isWritten;
        private boolean wasInvalid;

        Registration(String key, Lease lease) {
            this.key = key;
            this.lease = lease;
        }
    }

    /** A hold, and the process that has it. */
    record Held(
            String owner,
            Hold hold,
            BooleanSupplier hasLostLease,
            CompletableFuture<Void> lost,
            ClientProcess process) {}

    private static final long SEARCH_STEPS = 1_000_000;

    private final ClientRun run;
    private final Map<Seen, LongAdder> totals;
    private final Map<String, Held> lastHolds = new HashMap<>();
    private final Map<String, Long> revisionsByValue = new HashMap<>();
    private final List<Registration> registrations = new ArrayList<>();
    final History<KeyModel.Call, String> history = new History<>();

    Observer(ClientRun run, Map<Seen, LongAdder> totals) {
        this.run = run;
        this.totals = totals;
    }

    void count(Seen seen) {
        totals.get(seen).increment();
    }

    void require(boolean condition, String problem) {
        if (!condition) {
            run.fail(problem);
        }
    }

    /** Validity only ever ends (C3), so it is enough to compare holds at the moment when one begins. */
    void onHold(String name, Held next) {
        if (!next.hold.isValid()) {
            return; // the process paused before the callback ran
        }
        run.log(next.owner + " holds " + name + " with token " + next.hold.token());
        count(Seen.HOLD);
        Held last = lastHolds.put(name, next);
        if (last == null) {
            return;
        }
        require(!last.hold.isValid(), "C1: " + last.owner + " and " + next.owner + " both hold " + name);
        require(
                next.hold.token() > last.hold.token(),
                "C2: token " + next.hold.token() + " of " + name + " follows " + last.hold.token());
        if (last.hasLostLease.getAsBoolean()) {
            count(Seen.HANDOVER_AFTER_LOSS);
        }
        // A task runs only once its process is awake. The callback that is already on its way needs up to half a
        // millisecond.
        afterWaking(
                last.process,
                3,
                () -> require(last.lost.isDone(), "C1: " + last.owner + " has not heard that it lost " + name));
    }

    private static void afterWaking(ClientProcess process, int ticks, Runnable check) {
        process.schedule(Duration.ofNanos(600_000), ticks == 1 ? check : () -> afterWaking(process, ticks - 1, check));
    }

    Registration onLease(String key, Lease lease) {
        Registration registration = new Registration(key, lease);
        registrations.add(registration);
        pollValidity(registration, 0);
        return registration;
    }

    /** Polls until the last reply that could revive the lease has arrived. */
    private void pollValidity(Registration registration, int pollsSinceLoss) {
        boolean isValid = registration.lease.isValid();
        require(!(isValid && registration.wasInvalid), "C3: the lease of " + registration.key + " is valid again");
        registration.wasInvalid |= !isValid;
        if (pollsSinceLoss < 60) {
            run.schedule(Duration.ofMillis(100), () -> pollValidity(registration, pollsSinceLoss + (isValid ? 0 : 1)));
        }
    }

    /** The keys that have been written with a lease that is valid now. */
    List<Registration> written() {
        return registrations.stream()
                .filter(known -> known.isWritten && known.lease.isValid())
                .toList();
    }

    boolean hasValidLease(String key) {
        return registrations.stream().anyMatch(known -> known.key.equals(key) && known.lease.isValid());
    }

    void onMembers(List<Registration> writtenBefore, List<KeyValue> members) {
        for (Registration known : writtenBefore) {
            require(
                    !known.lease.isValid()
                            || members.stream().anyMatch(member -> member.key().equals(known.key)),
                    "C4: " + known.key + " is gone, but its lease is valid");
        }
    }

    void onRevision(String value, long revision) {
        long first = revisionsByValue.computeIfAbsent(value, unseen -> revision);
        require(first == revision, "C5: " + value + " was written at both " + first + " and " + revision);
    }

    void checkHistory() {
        Verdict verdict = LinearizabilityChecker.check(history, new KeyModel(), SEARCH_STEPS);
        require(!(verdict instanceof Verdict.NotLinearizable), "C5: " + verdict.explanation());
        count(verdict instanceof Verdict.Inconclusive ? Seen.HISTORY_TOO_HARD : Seen.HISTORY_CHECKED);
    }
}
