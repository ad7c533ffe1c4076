package io.balsa.raft.testkit.throwing;

import io.balsa.raft.internal.shared.access.Diagnosis;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.OpenEntry;
import io.balsa.raft.internal.shared.access.SkipOutcome;
import java.util.List;

/** Follows the manual: restarts a stuck node with a corrected build, and decides a group that waits for a former leader. Never forces. */
final class Operator {

    private final ThrowingRun run;

    Operator(ThrowingRun run) {
        this.run = run;
    }

    void start() {
        long meanNanos = run.draws.logUniform(ThrowingRun.ELECTION_NANOS, 8 * ThrowingRun.ELECTION_NANOS);
        scheduleRound(meanNanos);
    }

    private void scheduleRound(long meanNanos) {
        run.world.in(run.draws.between(0, 2 * meanNanos), () -> {
            run.groups.forEach(group -> group.replicas().forEach(this::attend));
            scheduleRound(run.network.isFaultFree() ? ThrowingRun.ELECTION_NANOS : meanNanos);
        });
    }

    private void attend(Replica replica) {
        NodeAccess.of(replica.node).diagnosis().flatMap(Diagnosis::openEntry).ifPresent(entry -> {
            if (entry.isStuck()) {
                replica.log("is stuck at " + entry.index());
                run.count(Sighting.STUCK_NODE);
                correct(replica.server);
            } else if (!entry.unvouchedTerms().isEmpty()) {
                decide(replica, entry);
            }
        });
    }

    private void decide(Replica leader, OpenEntry entry) {
        VerdictOracle oracle = leader.group.oracle;
        List<Replica> running = entry.unvouchedTerms().stream()
                .flatMap(term -> oracle.runningLeaderOf(term).stream())
                .toList();
        if (!running.isEmpty()) {
            // A member vouches once it can be reached. A removed leader is never asked, and could still answer.
            running.stream()
                    .map(former -> former.server)
                    .filter(server -> !leader.node.status().membership().contains(server.id()))
                    .forEach(server -> server.restart(0));
        } else if (oracle.mayBeAnswered(entry.index())) {
            leader.log("needs the previous build for " + entry);
            run.count(Sighting.PREVIOUS_BUILD);
            correct(leader.server);
        } else {
            leader.log("is asked to skip " + entry);
            var _ = NodeAccess.of(leader.node)
                    .skip(entry.index(), /* isForced= */ false)
                    .thenAccept(outcome -> {
                        if (outcome == SkipOutcome.FAILED) {
                            run.count(Sighting.SKIP);
                        }
                    });
        }
    }

    private static void correct(Server server) {
        server.correct();
        server.restart(0);
    }
}
