package io.balsa.raft.internal.feature.history;

import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.Evidence;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.identity.IdentityRules;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reports why a node at the start of its log, or after a forced membership, has no leader (ADRs 25 and 226). Also reports the empty seats
 * of a log that an earlier release began. Runs on the consensus thread; any thread may call {@link #problem}.
 */
public final class BootstrapHealth {

    /**
     * A problem is logged only after it has lasted this many election timeouts. A node that starts late in a new group
     * also has a problem, but only until the leader reaches it.
     */
    private static final int QUIET_TIMEOUTS = 2;

    private static final String QUORUM_LOSS =
            "follow 'Quorum loss' in docs/operating/recovery.md if a majority lost their disks";

    private final RaftCore core;
    private final IdentityRules rules;
    private final boolean selfManaged;
    private final NodeLog log;

    private final long quietNanos;
    private @Nullable Membership complete; // the latest membership that was found to name every voter's store
    private long sinceNanos;
    private boolean logged;
    private volatile @Nullable Problem problem;

    /** @param selfManaged whether the node's survey reports which members a bootstrap waits for */
    public BootstrapHealth(
            RaftCore core, IdentityRules rules, boolean selfManaged, NodeLog log, long timeoutNanos, long nowNanos) {
        this.core = core;
        this.rules = rules;
        this.selfManaged = selfManaged;
        this.log = log;
        quietNanos = QUIET_TIMEOUTS * timeoutNanos;
        update(nowNanos);
    }

    public Optional<Problem> problem() {
        return Optional.ofNullable(problem);
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged membership is the same object
    void update(long nowNanos) {
        if (core.membership() == complete) {
            return;
        }
        Problem before = problem;
        Problem now = find();
        problem = now;
        complete = now == null && core.membershipIndex() > 0 && emptySeats().isEmpty() ? core.membership() : null;
        if (now != null && !now.equals(before)) {
            sinceNanos = nowNanos;
            logged = false;
        } else if (now != null && !logged && nowNanos - sinceNanos >= quietNanos) {
            logged = true;
            log.warn("term={} {}", core.currentTerm(), now.sentence());
        }
    }

    private @Nullable Problem find() {
        if (core.lastIndex() == 0) {
            if (core.leader().isPresent() || core.isUnderRepair()) {
                return null;
            }
            return rules.election().holdsBack() ? whileEmpty() : beforeFirstElection();
        }
        boolean isStoreUnconfirmed = core.seats().isUnconfirmed()
                || (core.membershipIndex() == 0 && core.seats().hasLostStore());
        if (isStoreUnconfirmed && core.leader().isEmpty()) {
            return new Problem(
                    Kind.CANNOT_VOTE,
                    "this server's log does not name its store, and may be only the start of the group's log, so it waits"
                            + " for a leader; make sure that " + votersToRun()
                            + (core.initialStores().isEmpty() ? " this release" : "") + ", or " + QUORUM_LOSS);
        }
        if (core.needsEveryVoter()) {
            return afterForcedMembership();
        }
        List<NodeId> emptySeats = emptySeats();
        return emptySeats.isEmpty()
                ? null
                : new Problem(
                        Kind.BOOTSTRAP_INCOMPLETE,
                        "this server has not learned the store of " + NodeLog.named(emptySeats)
                                + ", so it could not tell that a disk there was lost; start every voter once");
    }

    /** The voters whose store this node's log does not name. */
    private List<NodeId> emptySeats() {
        List<NodeId> empty = new ArrayList<>(0);
        for (NodeId voter : core.membership().voters()) {
            if (core.storeOf(voter) == 0) {
                empty.add(voter);
            }
        }
        return empty;
    }

    /** A voter with the explicit bootstrap ignores an empty candidate, which cannot tell that from a voter that does not run. */
    private @Nullable Problem beforeFirstElection() {
        if (selfManaged || core.missingVoters().isEmpty()) {
            return null;
        }
        List<NodeId> missing = core.missingVoters().stream()
                .filter(voter -> !rules.election().holdsVoteOf(voter))
                .toList();
        return missing.isEmpty()
                ? null
                : new Problem(
                        Kind.AWAITS_MEMBERS,
                        "this server is empty, and the first election needs every initial voter; it waits for "
                                + NodeLog.named(missing) + ". Start every voter, and check the network. A running voter"
                                + " may wait for an explicit bootstrap: if the cluster is new, run 'bootstrap' once. Only"
                                + " if the cluster has never run may you leave a voter out of the initial members, because"
                                + " a missing voter may hold the data");
    }

    private @Nullable Problem afterForcedMembership() {
        List<NodeId> missing = core.missingVoters();
        return missing.isEmpty()
                ? null
                : new Problem(
                        Kind.AWAITS_MEMBERS,
                        "the first election after a forced membership needs every voter that it lists; it waits for "
                                + NodeLog.named(missing) + ". Start every voter, and check the network, or see"
                                + " 'Quorum loss' in docs/operating/recovery.md");
    }

    private Problem whileEmpty() {
        if (rules.evidence().exists()) {
            return new Problem(
                    Kind.CANNOT_VOTE,
                    "this server is empty, but " + describe(rules.evidence())
                            + ", so it does not bootstrap again; start the other voters" + otherVoters() + ", or "
                            + QUORUM_LOSS);
        }
        return new Problem(
                Kind.AWAITS_BOOTSTRAP,
                "this server is empty, and waits for a leader; if the cluster is new, start all initial members and"
                        + " bootstrap it once. If it ever had data, start the nodes that hold that data instead. With"
                        + " automaticBootstrap(), or the setting automatic-bootstrap, empty servers start a cluster unasked");
    }

    static String describe(Evidence evidence) {
        return evidence.survivor()
                        .map(id -> "node " + id.value() + " has the group's data")
                        .orElse("it has heard that the group exists")
                + ", with history " + History.of(evidence.historyId());
    }

    private String votersToRun() {
        List<NodeId> blockers = rules.seatProbes().blockers();
        return blockers.isEmpty()
                ? "the other voters" + otherVoters() + " run"
                : NodeLog.named(blockers) + ", for which the election waits, "
                        + (blockers.size() == 1 ? "runs" : "run");
    }

    private String otherVoters() {
        List<NodeId> others = core.membership().voters().stream()
                .filter(id -> !id.equals(core.self()))
                .toList();
        return others.isEmpty() ? "" : " (" + NodeLog.named(others) + ")";
    }
}
