package io.balsa.raft.runtime.health;

import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.cluster.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The states of a store in which its node serves, but the cluster tolerates one failure fewer.
 *
 * @param wiped the members known to have lost their disks, and not to vote again yet
 * @param corruption what no snapshot has replaced yet
 * @param receiveFailure why the leader's snapshot cannot be stored
 */
public record StoreChecks(
        boolean underRepair, List<NodeId> wiped, Optional<String> corruption, Optional<String> receiveFailure) {

    private static final String ADVICE = "; do not stop another server";

    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        if (underRepair) {
            problems.add(new Problem(
                    Kind.CANNOT_VOTE,
                    "this server lost log entries and cannot vote until a leader has replaced them" + ADVICE));
        }
        for (NodeId id : wiped) {
            problems.add(new Problem(
                    Kind.CANNOT_VOTE, id + " lost its disk and cannot vote until it has caught up" + ADVICE));
        }
        corruption.ifPresent(finding -> problems.add(
                new Problem(Kind.STORE_CORRUPT, "the store is corrupt until a new snapshot is taken: " + finding)));
        receiveFailure.ifPresent(failure -> problems.add(new Problem(Kind.BEHIND, failure)));
        return problems;
    }
}
