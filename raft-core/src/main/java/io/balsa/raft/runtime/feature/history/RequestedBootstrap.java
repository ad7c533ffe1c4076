package io.balsa.raft.runtime.feature.history;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.identity.History;
import io.balsa.raft.identity.Report;
import io.balsa.raft.runtime.agent.NodeLog;
import io.balsa.raft.runtime.consensus.Stamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An operator's request to bootstrap (ADR 25). It surveys the initial members once per election timeout, and starts an election if all
 * of them are empty. The request succeeds when this node has a committed history. Runs on the consensus thread.
 */
public final class RequestedBootstrap {

    /** Members that have just started may need a few election timeouts to connect. */
    private static final int MAX_SURVEYS = 5;

    private static final int MAX_LISTED = 20;

    private final RaftCore core;
    private final BootstrapGuard guard;
    private final long despite;
    private int surveys;
    private boolean campaigned; // whether the current survey has led to an election
    private boolean everCampaigned;

    /** @param despite the id of a history that the operator has given up; 0 if there is none */
    public RequestedBootstrap(RaftCore core, BootstrapGuard guard, long despite) {
        this.core = core;
        this.guard = guard;
        this.despite = despite;
    }

    /** The input that starts the election, if the survey has just shown that all members are empty. */
    public Optional<Input> start(LevelSurvey survey) {
        if (campaigned
                || !survey.isComplete()
                || !guard.isActive()
                || guard.isInRequestedElection()
                || existingCluster(survey).isPresent()
                || !withFirstEntry(survey).isEmpty()
                || byMemberList(survey).size() > 1) {
            return Optional.empty();
        }
        campaigned = true;
        everCampaigned = true;
        Map<NodeId, Long> stores = new TreeMap<>();
        survey.replies().forEach((id, stamp) -> stores.put(id, stamp.storeId()));
        return Optional.of(guard.request(stores, despite));
    }

    /**
     * Whether the request is fulfilled when this node has the given committed history. Any history counts, except the
     * one that the operator has given up.
     */
    public boolean isDoneBy(History own) {
        return own.id() != despite;
    }

    /** Why this node, which is not {@linkplain #isDoneBy done}, can never serve the request. */
    public Optional<RaftException> refusal(boolean hasHistory) {
        if (hasHistory || core.membershipIndex() > 0) {
            return refused(ChangeRefusal.HISTORY_EXISTS, "node " + core.self().value() + " has the cluster's data");
        }
        return core.membership().isVoter(core.self())
                ? Optional.empty()
                : refused(ChangeRefusal.NOT_A_VOTER, "node " + core.self().value() + " is not an initial voter");
    }

    /** Ends an expired survey. Returns the failure of the request, or nothing if another survey should follow. */
    public Optional<RaftException> afterSurvey(LevelSurvey survey) {
        campaigned = false;
        boolean isLast = ++surveys == MAX_SURVEYS;
        Optional<String> existing = existingCluster(survey);
        if (existing.isPresent() && !everCampaigned && (isLast || core.leader().isEmpty())) {
            return refused(ChangeRefusal.HISTORY_EXISTS, existing.get());
        }
        List<List<NodeId>> lists = byMemberList(survey);
        if (lists.size() > 1 && !everCampaigned && core.lastIndex() == 0) {
            return refused(ChangeRefusal.MEMBERSHIP_HAS_CHANGED, describeDifference(lists));
        }
        if (!isLast) {
            return Optional.empty();
        }
        if (!survey.isComplete() && !everCampaigned && core.lastIndex() == 0) {
            return refused(
                    ChangeRefusal.MEMBER_SILENT,
                    NodeLog.named(survey.silent())
                            + " did not reply; start all initial members, and check their addresses and credentials");
        }
        List<NodeId> begun = withFirstEntry(survey);
        if (!everCampaigned && !begun.isEmpty()) {
            return refused(
                    ChangeRefusal.HISTORY_EXISTS,
                    "an earlier bootstrap has not finished, and its first entry is on " + NodeLog.named(begun)
                            + "; start the members that took part in it or, if their disks are lost, empty the"
                            + " directories that hold this entry");
        }
        return Optional.of(new OutcomeUnknownException(
                "the bootstrap did not finish in time; check the health of the initial members, and repeat it"));
    }

    private static List<NodeId> withFirstEntry(LevelSurvey survey) {
        return survey.replies().entrySet().stream()
                .filter(reply -> reply.getValue().history().exists())
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Groups the nodes by their list of initial members, with the largest group first. Nodes with different lists could
     * form two majorities, and this node's addresses would replace the addresses in the other lists. Earlier releases
     * do not report their list.
     */
    private List<List<NodeId>> byMemberList(LevelSurvey survey) {
        Map<Report.EmptyMember, List<NodeId>> nodes = new LinkedHashMap<>();
        nodes.put(Report.EmptyMember.of(core.membership()), new ArrayList<>(List.of(core.self())));
        survey.replies().forEach((id, stamp) -> {
            if (stamp.report() instanceof Report.EmptyMember member) {
                nodes.computeIfAbsent(member, list -> new ArrayList<>()).add(id);
            }
        });
        return nodes.values().stream()
                .sorted(Comparator.comparingInt(same -> -same.size()))
                .toList();
    }

    private String describeDifference(List<List<NodeId>> lists) {
        List<NodeId> differing =
                lists.stream().skip(1).flatMap(List::stream).sorted().toList();
        List<String> own = core.membership().members().values().stream()
                .limit(MAX_LISTED)
                .map(member -> member.id().value() + "=" + member.address())
                .toList();
        return "the initial members of " + NodeLog.named(differing) + " differ from those of "
                + NodeLog.named(lists.get(0))
                + "; node " + core.self().value() + " lists " + own
                + ". Restart the nodes with the same voters, learners"
                + " and addresses; a node that reaches a member at another address needs an address override";
    }

    private Optional<String> existingCluster(LevelSurvey survey) {
        for (Map.Entry<NodeId, Stamp> reply : survey.replies().entrySet()) {
            if (reply.getValue().established()) {
                return Optional.of("node " + reply.getKey().value() + " has the data of history "
                        + reply.getValue().history());
            }
        }
        for (Map.Entry<NodeId, Stamp> reply : survey.replies().entrySet()) {
            NodeId id = reply.getKey();
            long heardOf =
                    id.equals(core.self()) ? guard.heardOf() : reply.getValue().heardOf();
            if (heardOf != 0 && heardOf != despite) {
                return Optional.of("node " + id.value() + " has heard of a cluster with history " + History.of(heardOf)
                        + "; start the nodes that have its data or, if that data is lost or unwanted, bootstrap despite"
                        + " this history");
            }
        }
        return Optional.empty();
    }

    private static Optional<RaftException> refused(ChangeRefusal reason, String cause) {
        return Optional.of(new ChangeRefusedException(reason, "cannot bootstrap: " + cause));
    }
}
